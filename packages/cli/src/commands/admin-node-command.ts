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
  /** Completes "Really ... node-2?". */
  readonly verb: string;
  readonly commandFor: (nodeId: number) => AdminCommand;
}

/** Shows the predicted effect, asks for confirmation and makes the change. Returns the node and the open session. */
async function changeNode(
  given: { readonly node: string; readonly yes: boolean },
  { verb, commandFor }: NodeChange,
  context: CommandContext,
) {
  const session = await openSession();
  const status = await readStatus(session);
  const { name, nodeId } = findNode(status, given.node);
  const command = commandFor(nodeId);
  const consent = { question: askAbout(command), action: `${verb} ${name}`, isYes: given.yes };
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

const reasonOption = { value: anyText(), help: "a note that other administrators see" } as const;
const forceOption = { help: "go on although files would have no readable replica" } as const;

export const adminNodeDrain = defineCommand({
  name: "admin node drain",
  summary: "move a node's replicas away, so that it can be removed",
  arguments: { node: nodeArgument },
  options: {
    reason: reasonOption,
    wait: { help: "show the progress until it is drained" },
    timeout: { value: duration, default: "1h", help: "how long --wait waits" },
    yes: yesOption,
  },
  examples: ["holdfast admin node drain node-2 --wait"],
  async run({ reason = "", wait, timeout: timeoutMs, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({ case: "drainNode", value: { nodeId, reason } });
    const { session, ...node } = await changeNode(given, { verb: "drain", commandFor }, context);
    context.output.line(`${node.name} is draining. Follow it with: holdfast admin node show ${node.name}`);
    if (!wait) return;
    await waitForDrain(session, node, { context, timeoutMs });
    context.output.line(`${node.name} is drained and can be removed.`);
  },
});

export const adminNodeMaintenance = defineCommand({
  name: "admin node maintenance",
  summary: "let a node be away for a while, without repair",
  arguments: { node: nodeArgument },
  options: {
    for: { value: duration, isRequired: true, help: "how long it may be away, up to 24h" },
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
    const { name } = await changeNode(given, { verb: "allow the absence of", commandFor }, context);
    context.output.line(`${name} is in maintenance. End it early with: holdfast admin node undrain ${name}`);
  },
});

export const adminNodeFail = defineCommand({
  name: "admin node fail",
  summary: "declare a node dead, so that repair starts at once",
  arguments: { node: nodeArgument },
  options: { reason: reasonOption, force: forceOption, yes: yesOption },
  examples: ['holdfast admin node fail node-2 --reason "disk broke"'],
  async run({ reason = "", force: isForced, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({ case: "failNode", value: { nodeId, reason, isForced } });
    const { name } = await changeNode(given, { verb: "declare dead", commandFor }, context);
    context.output.line(`${name} counts as dead. Take it back with: holdfast admin node undrain ${name}`);
  },
});

export const adminNodeRemove = defineCommand({
  name: "admin node remove",
  summary: "remove a node permanently; drain it first",
  arguments: { node: nodeArgument },
  options: { force: { help: "also if it is not drained" }, yes: yesOption },
  examples: ["holdfast admin node remove node-2"],
  async run({ force: isForced, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({ case: "removeNode", value: { nodeId, isForced } });
    const { name } = await changeNode(given, { verb: "remove permanently", commandFor }, context);
    context.output.line(`${name} is no longer part of the cluster. Its directory cannot come back.`);
  },
});

export const adminNodeUndrain = defineCommand({
  name: "admin node undrain",
  summary: "end a drain, a maintenance or a declared failure",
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
  summary: "make a node fail for a while, as a drill",
  arguments: { node: nodeArgument },
  options: {
    kind: {
      value: { ...oneOf(...drillWords), name: "KIND" },
      isRequired: true,
      help: "stop (as if its process had ended), partition (its packets are lost), slow (its disk is slow) or corrupt (one bit of one replica is flipped)",
    },
    for: { value: duration, default: "60s", help: "how long the drill lasts, from 5s to 1h" },
    delay: { value: duration, default: "200ms", help: "with slow: the delay of each disk operation" },
    yes: yesOption,
  },
  examples: ["holdfast admin fault start node-2 --kind stop --for 2m"],
  async run({ kind, for: durationMs, delay: delayMs, ...given }, context) {
    const commandFor = (nodeId: number): AdminCommand => ({
      case: "startDrill",
      value: { nodeId, kind: drillKinds[kind], durationMs: BigInt(durationMs), delayMs },
    });
    const { name } = await changeNode(given, { verb: "let fail", commandFor }, context);
    context.output.line(`The drill on ${name} runs. Stop it with: holdfast admin fault stop ${name}`);
  },
});
