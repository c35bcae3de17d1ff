import { drillKinds, drillWords } from "@holdfast/proto/fleet-words";
import { askAbout, requireConsent, sendCommand, type AdminCommand } from "../admin/carry-out.ts";
import { waitForDrain } from "../admin/drain-wait.ts";
import { findNode } from "../admin/find-node.ts";
import { predictionDocument } from "../admin/prediction.ts";
import { readStatus } from "../admin/status-view.ts";
import { defineCommand, type CommandContext } from "../command.ts";
import { openSession } from "../session.ts";
import { anyText, duration, nodeArgument, oneOf, yesOption } from "../values.ts";

/** A change to one node that needs confirmation. */
interface NodeChange {
  /** Describes the change to the named node. The result completes the question "Do you want to ...?". */
  readonly describe: (name: string) => string;
  readonly commandFor: (nodeId: number) => AdminCommand;
}

/** Shows the predicted effect, asks for confirmation and makes the change. Returns the node and the open session. */
async function changeNode(
  given: { readonly node: string; readonly yes: boolean },
  { describe, commandFor }: NodeChange,
  context: CommandContext,
) {
  const session = await openSession();
  const status = await readStatus(session);
  const { name, nodeId } = findNode(status, given.node);
  const command = commandFor(nodeId);
  const consent = { question: askAbout(command), action: describe(name), isYes: given.yes };
  const prediction = await requireConsent(session, consent, { context, status });
  const { index, outcome } = await sendCommand(session, command, context);
  context.output.document({
    node: name,
    nodeId,
    order: command.case,
    index,
    drillId: command.case === "startDrill" ? outcome?.drillId : undefined,
    prediction: predictionDocument(prediction, status),
  });
  return { session, name, nodeId };
}

const reasonOption = { value: anyText(), help: "a note for other administrators" } as const;
const forceOption = { help: "continue even if some files would have no readable replica" } as const;

export const adminNodeDrain = defineCommand({
  name: "admin node drain",
  summary: "move all replicas off a node before you remove it",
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
    context.output.line(`${node.name} is draining. To see its progress, run: holdfast admin node show ${node.name}`);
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
      `${name} is in maintenance. To end maintenance early, run: holdfast admin node undrain ${name}`,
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
    context.output.line(`${name} is marked as failed. To undo this, run: holdfast admin node undrain ${name}`);
  },
});

export const adminNodeRemove = defineCommand({
  name: "admin node remove",
  summary: "permanently remove a node after draining it",
  arguments: { node: nodeArgument },
  options: { force: { help: "remove the node even if it is not drained" }, yes: yesOption },
  examples: ["holdfast admin node remove node-2"],
  async run({ force: isForced, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({ case: "removeNode", value: { nodeId, isForced } });
    const { name } = await changeNode(given, { describe: (node) => `permanently remove ${node}`, commandFor }, context);
    context.output.line(`${name} was removed from the cluster. Its data folder cannot rejoin.`);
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

export const adminFaultStart = defineCommand({
  name: "admin fault start",
  summary: "run a failure drill that makes a node fail temporarily",
  arguments: { node: nodeArgument },
  options: {
    kind: {
      value: { ...oneOf(...drillWords), name: "KIND" },
      isRequired: true,
      help: "the failure to simulate: stop (the process stops), partition (network packets are lost), slow (the disk is slow) or corrupt (one bit of one replica is flipped)",
    },
    for: { value: duration, default: "60s", help: "how long the drill lasts, from 5s to 1h" },
    delay: { value: duration, default: "200ms", help: "with --kind slow, the delay added to each disk operation" },
    yes: yesOption,
  },
  examples: ["holdfast admin fault start node-2 --kind stop --for 2m"],
  async run({ kind, for: durationMs, delay: delayMs, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({
      case: "startDrill",
      value: { nodeId, kind: drillKinds[kind], durationMs: BigInt(durationMs), delayMs },
    });
    const { name } = await changeNode(
      given,
      { describe: (node) => `run a failure drill on ${node}`, commandFor },
      context,
    );
    context.output.line(`The drill on ${name} has started. To stop it, run: holdfast admin fault stop ${name}`);
  },
});
