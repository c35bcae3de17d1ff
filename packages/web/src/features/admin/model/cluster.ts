import { create } from "@bufbuild/protobuf";
import { intentWord, livenessWord, type IntentWord, type LivenessWord } from "@holdfast/proto/fleet-words";
import {
  ChunkHealthSchema,
  FileCountsSchema,
  GetClusterStatusResponseSchema,
  RepairStatusSchema,
  type ChunkHealth,
  type FileCounts,
  type GetClusterStatusResponse,
  type RepairStatus,
} from "@holdfast/proto/master/v1/status";
import type { Node } from "@holdfast/proto/model/v1/model";
import { plainOf, type PlainOf } from "@holdfast/proto/plain";

/** A node in the cluster status, with its enums converted to strings. See `Node` for the other fields. */
export interface ClusterNode extends Omit<PlainOf<Node>, "liveness" | "intent"> {
  readonly liveness: LivenessWord;
  readonly intent: Exclude<IntentWord, "unknown">;
}

/** The cluster status, with defaults for any parts that the server omitted. */
export interface Cluster extends Omit<PlainOf<GetClusterStatusResponse>, "nodes"> {
  readonly nodes: readonly ClusterNode[];
  readonly chunks: PlainOf<ChunkHealth>;
  readonly files: PlainOf<FileCounts>;
  readonly repair: PlainOf<RepairStatus>;
}

/** Converts the status from its wire format. */
export function clusterFromWire(wire: GetClusterStatusResponse): Cluster {
  const status = plainOf(GetClusterStatusResponseSchema, wire);
  return {
    ...status,
    nodes: status.nodes.map(nodeOf),
    chunks: plainOf(ChunkHealthSchema, create(ChunkHealthSchema, wire.chunks)),
    files: plainOf(FileCountsSchema, create(FileCountsSchema, wire.files)),
    repair: plainOf(RepairStatusSchema, create(RepairStatusSchema, wire.repair)),
  };
}

function nodeOf(node: PlainOf<Node>): ClusterNode {
  const [liveness, intent] = [livenessWord(node.liveness), intentWord(node.intent)];
  return {
    ...node,
    liveness,
    // If a node's liveness is unknown, the node has not reported to the current leader yet.
    isSilent: node.isSilent || liveness === "dead" || liveness === "unknown",
    // If the node has an intent that was added in a newer version of Holdfast, the intent is treated as "active".
    intent: intent === "unknown" ? "active" : intent,
    caution: node.caution === "" && node.isGray ? "slow" : node.caution,
  };
}
