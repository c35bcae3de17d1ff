import { formatBytes, listFewWords } from "@holdfast/base";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import { formatItems, formatRate } from "../../../lib/format.ts";
import type { History, Sample } from "../charts/history.ts";
import type { Headline } from "../model/headline.ts";
import { fewestFailuresLeft } from "../model/protection.ts";

type NodeSample = Sample["nodes"][number];

/** The state that a lane shows for a node. "absent" means that the node was not a member of the cluster. */
export type LaneState = "live" | "fetching" | "suspect" | "dead" | "maintenance" | "draining" | "failed" | "absent";

const intentStates = new Map<number, LaneState>([
  [Intent.MAINTENANCE, "maintenance"],
  [Intent.DRAINING, "draining"],
  [Intent.DRAINED, "draining"],
  [Intent.FAILED, "failed"],
]);

function stateOf({ liveness, intent, isFetching }: NodeSample): LaneState {
  if (liveness === Number(Liveness.DEAD) && intent !== Number(Intent.MAINTENANCE)) return "dead";
  const state = intentStates.get(intent);
  if (state !== undefined) return state;
  if (liveness === Number(Liveness.SUSPECT)) return "suspect";
  return isFetching ? "fetching" : "live";
}

/**
 * Returns a node's state in a sample, or undefined if the sample does not reveal it. Set `isAsked` if the history
 * request named this node. A node that the request did not name appears in a sample only while it has a problem.
 */
export function nodeStateIn(sample: Sample, nodeId: number, isAsked: boolean): LaneState | undefined {
  const node = sample.nodes.find((each) => each.nodeId === nodeId);
  if (node !== undefined) return stateOf(node);
  if (isAsked && sample.hasAllNodes) return "absent";
  // If the sample lists every node that was not online, any unlisted node must have been online.
  const silentCount = sample.nodes.filter(({ liveness }) => liveness !== Number(Liveness.LIVE)).length;
  return silentCount === sample.nodesTotal - sample.nodesLive ? "live" : undefined;
}

/**
 * Returns a map from id to name for the nodes that had problems during a history. The node with the most recent problem
 * comes first.
 */
export function troubledIn({ samples }: History): ReadonlyMap<number, string> {
  // A sample stores the name of a node only while that node is in trouble.
  const troubled = samples.toReversed().flatMap(({ nodes }) => nodes.filter(({ name }) => name !== ""));
  return new Map(troubled.map(({ nodeId, name }) => [nodeId, name]));
}

/** Returns the headline that the overview would have shown for a sample, in the past tense. */
export function pastHeadlineOf(sample: Sample): Pick<Headline, "tone" | "text"> & { readonly basis: string } {
  const data = describeData(sample);
  const lead = describeSilence(sample);
  return {
    tone: data.tone === "ok" && lead !== "" ? "warn" : data.tone,
    text: `${lead} ${data.text}`.trim(),
    basis: describeTolerance(sample),
  };
}

function describeSilence({ nodes, nodesLive, nodesTotal, mastersLive, mastersTotal }: Sample): string {
  const namesOf = (wanted: number) => nodes.filter(({ liveness }) => liveness === wanted).map(({ name }) => name);
  const [dead, suspect] = [namesOf(Liveness.DEAD), namesOf(Liveness.SUSPECT)];
  const were = (names: readonly string[]) => `${listFewWords(names)} ${names.length === 1 ? "was" : "were"}`;
  if (dead.length + suspect.length < nodesTotal - nodesLive)
    return `${formatItems(nodesTotal - nodesLive, "node")} could not be reached.`;
  if (dead.length > 0) return `${were(dead)} offline.`;
  if (suspect.length > 0) return `${were(suspect)} not responding.`;
  return mastersLive < mastersTotal
    ? `${formatItems(mastersTotal - mastersLive, "master was", "masters were")} offline.`
    : "";
}

function describeData({
  fileCount,
  chunksMissing,
  chunksUnder,
  chunksByReplicas,
}: Sample): Pick<Headline, "tone" | "text"> {
  if (chunksMissing > 0) return { tone: "crit", text: "Some files could not be read." };
  // The sample's file count includes the trash, so showing it would contradict the overview.
  const readable = fileCount === 0 ? "" : "All files could be read. ";
  if (chunksUnder > 0)
    return { tone: "warn", text: `${readable}${formatItems(chunksUnder, "chunk")} had reduced protection.` };
  if (fileCount === 0) return { tone: "ok", text: "There were no files." };
  const failuresLeft = fewestFailuresLeft(chunksByReplicas) ?? 0;
  const survival = failuresLeft > 0 ? `, and could have survived ${formatItems(failuresLeft, "node failure")}` : "";
  return { tone: "ok", text: `All files could be read${survival}.` };
}

function describeTolerance({ mustStay, machinesTotal }: Sample): string {
  if (mustStay.length === 0) return "The cluster could have survived the loss of any one machine.";
  if (machinesTotal === 1) return `Everything depended on one machine, ${mustStay[0]}.`;
  return `${listFewWords(mustStay)} ${mustStay.length === 1 ? "was a single point" : "were single points"} of failure.`;
}

/** Describes the repair in a sample, such as "2.2 GB left, 200 MB/s". */
export function pastRepairOf({ repairWaiting, repairActive, repairLeftBytes, repairBytesPerSecond }: Sample): string {
  const rate = repairBytesPerSecond === 0 ? "waiting" : formatRate(repairBytesPerSecond);
  if (repairWaiting + repairActive > 0) return `${formatBytes(repairLeftBytes)} left, ${rate}`;
  return repairBytesPerSecond === 0 ? "nothing to repair" : "just finished";
}
