import { sendCommand, type AdminCommand } from "../../admin/carry-out.ts";
import { changeNode } from "../../admin/change-node.ts";
import { waitForDrain } from "../../admin/drain-wait.ts";
import { findNode } from "../../admin/find-node.ts";
import { readStatus } from "../../admin/status-view.ts";
import { defineCommand } from "../../command.ts";
import { withOwnCommands } from "../../output.ts";
import { openSession } from "../../session.ts";
import { anyText, duration, nodeArgument, yesOption } from "../../values.ts";

const reasonOption = { value: anyText(), help: "a note for other administrators" } as const;
const forceOption = { help: "continue even if some files would have no readable replica" } as const;

export const adminNodeDrain = defineCommand({
  name: "admin node drain",
  summary: "move all replicas off a node, but keep it in the cluster",
  arguments: { node: nodeArgument },
  options: {
    reason: reasonOption,
    wait: { help: "show progress until the node is drained" },
    timeout: { value: duration, default: "1h", help: "the maximum time to wait with --wait" },
    yes: yesOption,
  },
  examples: ["holdfast admin node drain node-2 --wait"],
  async run({ reason = "", wait, timeout: timeoutMs, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({ case: "drainNode", value: { nodeId, reason } });
    const { session, ...node } = await changeNode(given, { describe: (name) => `drain ${name}`, commandFor }, context);
    context.output.line(
      withOwnCommands(`${node.name} is draining. To see its progress, run: holdfast admin node show ${node.name}`),
    );
    if (!wait) return;
    await waitForDrain(session, node, { context, timeoutMs });
    context.output.line(`${node.name} is drained and can be removed.`);
  },
});

export const adminNodeMaintenance = defineCommand({
  name: "admin node maintenance",
  summary: "let a node go offline temporarily without triggering repair",
  arguments: { node: nodeArgument },
  options: {
    for: { value: duration, isRequired: true, help: "how long the node may be offline, up to 24h" },
    reason: reasonOption,
    force: forceOption,
    yes: yesOption,
  },
  examples: ['holdfast admin node maintenance node-2 --for 30m --reason "new fan"'],
  async run({ for: durationMs, reason = "", force: isForced, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({
      case: "startMaintenance",
      value: { nodeId, durationMs: BigInt(durationMs), reason, isForced },
    });
    const { name } = await changeNode(
      given,
      { describe: (node) => `put ${node} into maintenance`, commandFor },
      context,
    );
    context.output.line(
      withOwnCommands(`${name} is in maintenance. To end maintenance early, run: holdfast admin node undrain ${name}`),
    );
  },
});

export const adminNodeFail = defineCommand({
  name: "admin node fail",
  summary: "mark a node as failed, so that repair starts immediately",
  arguments: { node: nodeArgument },
  options: { reason: reasonOption, force: forceOption, yes: yesOption },
  examples: ['holdfast admin node fail node-2 --reason "disk broke"'],
  async run({ reason = "", force: isForced, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({ case: "failNode", value: { nodeId, reason, isForced } });
    const { name } = await changeNode(given, { describe: (node) => `mark ${node} as failed`, commandFor }, context);
    context.output.line(
      withOwnCommands(`${name} is marked as failed. To undo this, run: holdfast admin node undrain ${name}`),
    );
  },
});

export const adminNodeRm = defineCommand({
  name: "admin node rm",
  summary: "move all replicas off a node, and remove it permanently",
  arguments: { node: nodeArgument },
  options: {
    force: { help: "remove the node without draining it first" },
    timeout: { value: duration, default: "1h", help: "the maximum time to wait for the drain" },
    yes: yesOption,
  },
  examples: ["holdfast admin node rm node-2"],
  async run({ force: isForced, timeout: timeoutMs, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({
      case: "removeNode",
      value: { nodeId, isForced, drainsFirst: true },
    });
    const describe = (name: string): string => `permanently remove ${name}`;
    const { session, ...node } = await changeNode(given, { describe, commandFor }, context);
    await waitForDrain(session, node, { context, timeoutMs, isRemoval: true });
    context.output.line(`${node.name} was removed from the cluster. Its data folder cannot rejoin.`);
  },
});

export const adminNodeUndrain = defineCommand({
  name: "admin node undrain",
  summary: "return a draining, failed or maintenance node to service",
  arguments: { node: nodeArgument },
  examples: ["holdfast admin node undrain node-2"],
  async run(given, context) {
    const session = await openSession();
    const node = findNode(await readStatus(session), given.node);
    const command: AdminCommand = { case: "activateNode", value: { nodeId: node.nodeId } };
    const { index } = await sendCommand(session, command, context);
    context.output.document({ node: node.name, nodeId: node.nodeId, order: command.case, index });
    context.output.line(`${node.name} is active.`);
  },
});
