import { counted, listWords } from "@holdfast/base";
import type { WeakPoint } from "@holdfast/proto/fleet/v1/fleet";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { askAbout, replacementCommand, type AdminCommand } from "../../admin/carry-out.ts";
import { findNode, nodeName } from "../../admin/find-node.ts";
import { printPrediction } from "../../admin/prediction.ts";
import { readStatus } from "../../admin/status-view.ts";
import { defineCommand, type Given } from "../../command.ts";
import { UsageError } from "../../exit-code.ts";
import { openSession } from "../../session.ts";
import { withRetries } from "../../transfer/retry.ts";
import { anyText, commaList, duration, nodeArgument, oneOf, replicaCount, storageClassName } from "../../values.ts";

const whatIfArguments = {
  action: {
    value: oneOf("drain", "fail", "remove", "replace", "maintenance", "replication", "storage-class"),
    isOptional: true,
    help: "drain, fail, remove, replace, maintenance, replication or storage-class",
  },
  subject: {
    value: nodeArgument.value,
    isOptional: true,
    help: "the node, the number of replicas, or the storage class",
  },
} as const;
const whatIfOptions = {
  nodes: { value: anyText("A,B", "node"), help: "predict the loss of these nodes" },
  zone: { value: anyText("ZONE"), help: "predict the loss of this zone" },
  for: { value: duration, default: "30m", help: "how long the maintenance would last" },
} as const;
type WhatIf = Given<typeof whatIfArguments, typeof whatIfOptions>;
type Action = NonNullable<WhatIf["action"]>;

export const adminWhatIf = defineCommand({
  name: "admin what-if",
  summary: "predict the effect of a failure or an action",
  details: "This command does not change anything. Specify either an action with its subject, --nodes, or --zone.",
  arguments: whatIfArguments,
  options: whatIfOptions,
  examples: [
    "holdfast admin what-if --nodes node-1,node-2",
    "holdfast admin what-if drain node-2",
    "holdfast admin what-if replication 2",
    "holdfast admin what-if storage-class parity-1",
  ],
  async run(given, { output }) {
    const session = await openSession();
    const status = await readStatus(session);
    const question = questionOf(given, status);
    const prediction = await withRetries(() => session.fleet.predict({ question }));
    printPrediction(prediction, status, output);
  },
});

function questionOf({ action, subject, nodes, zone, for: durationMs }: WhatIf, status: GetClusterStatusResponse) {
  if ([nodes, zone, action].filter((given) => given !== undefined).length !== 1)
    throw new UsageError(
      "Specify exactly one of --nodes, --zone or an action. For details, run: holdfast help admin what-if",
    );
  if (nodes !== undefined) {
    const nodeIds = commaList(nodes).map((word) => findNode(status, word).nodeId);
    return { case: "lostNodes", value: { nodeIds } } as const;
  }
  if (zone !== undefined) return { case: "lostZone", value: zone } as const;
  if (action === undefined || subject === undefined)
    throw new UsageError("SUBJECT is missing. For details, run: holdfast help admin what-if");
  return askAbout(commandOf({ action, subject, durationMs }, status));
}

function commandOf(
  { action, subject, durationMs }: { readonly action: Action; readonly subject: string; readonly durationMs: number },
  status: GetClusterStatusResponse,
): AdminCommand {
  if (action === "replication") return { case: "setReplication", value: { replication: replicaCount.parse(subject) } };
  if (action === "storage-class")
    return { case: "setStorageClass", value: { storageClass: storageClassName.parse(subject) } };
  const { nodeId } = findNode(status, subject);
  if (action === "drain") return { case: "drainNode", value: { nodeId } };
  if (action === "fail") return { case: "failNode", value: { nodeId } };
  if (action === "remove") return { case: "removeNode", value: { nodeId, drainsFirst: true } };
  if (action === "replace") return replacementCommand(nodeId);
  return { case: "startMaintenance", value: { nodeId, durationMs: BigInt(durationMs) } };
}

export const adminWeakest = defineCommand({
  name: "admin weakest",
  summary: "show which disk, node, node pair and zone are most critical",
  examples: ["holdfast admin weakest"],
  async run(_given, { output }) {
    const session = await openSession();
    const status = await readStatus(session);
    const weakest = await withRetries(() => session.fleet.getWeakest({}));
    const { node, pair, zone, disk } = weakest;
    const documentOf = (point: WeakPoint | undefined) =>
      point && {
        nodes: point.nodeIds.map((nodeId) => nodeName(status, nodeId)),
        zone: point.zone === "" ? undefined : point.zone,
        chunksLost: Number(point.chunksLost),
        chunksAtOne: Number(point.chunksAtOne),
        filesLost: Number(point.filesLost),
      };
    output.document({
      disk: documentOf(disk),
      node: documentOf(node),
      pair: documentOf(pair),
      zone: documentOf(zone),
      index: Number(weakest.index),
    });
    for (const [kind, point] of Object.entries({ disk, node, pair, zone }))
      if (point !== undefined && (point.nodeIds.length > 0 || point.zone !== ""))
        output.line(`${kind.padEnd(5)} ${weakSentence(point, status)}`);
  },
});

function weakSentence(point: WeakPoint, status: GetClusterStatusResponse): string {
  const names = listWords(point.nodeIds.map((nodeId) => nodeName(status, nodeId)));
  const who = point.zone === "" ? names : `zone "${point.zone}"`;
  const hasStripes = status.protection?.hasStripes === true;
  const lost =
    point.chunksLost === 0n
      ? "all files would remain readable"
      : `${counted(Number(point.filesLost), "file")} and ${counted(Number(point.chunksLost), "chunk")} would ${hasStripes ? "be unreadable" : "have no readable replica"}`;
  return `${who}: ${lost}, and ${counted(Number(point.chunksAtOne), "chunk")} would have ${hasStripes ? "no redundancy" : "only one replica"} left.`;
}
