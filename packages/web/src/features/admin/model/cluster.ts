import { create } from "@bufbuild/protobuf";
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
import { Intent, Liveness, type Node } from "@holdfast/proto/model/v1/model";
import { plainOf, type PlainOf } from "@holdfast/proto/plain";

/** A node of the status, with words for its states. The protocol describes the other fields. */
export interface ClusterNode extends Omit<PlainOf<Node>, "liveness" | "intent"> {
  readonly liveness: "live" | "suspect" | "dead" | "unknown";
  readonly intent: "active" | "draining" | "drained" | "maintenance" | "removed" | "failed";
}

/** The status of the cluster; no part of it is missing. */
export interface Cluster extends Omit<PlainOf<GetClusterStatusResponse>, "nodes"> {
  readonly nodes: readonly ClusterNode[];
  readonly chunks: PlainOf<ChunkHealth>;
  readonly files: PlainOf<FileCounts>;
  readonly repair: PlainOf<RepairStatus>;
}

const livenessWords: Readonly<Record<number, ClusterNode["liveness"]>> = {
  [Liveness.LIVE]: "live",
  [Liveness.SUSPECT]: "suspect",
  [Liveness.DEAD]: "dead",
};

const intentWords: Readonly<Record<number, ClusterNode["intent"]>> = {
  [Intent.ACTIVE]: "active",
  [Intent.DRAINING]: "draining",
  [Intent.DRAINED]: "drained",
  [Intent.MAINTENANCE]: "maintenance",
  [Intent.REMOVED]: "removed",
  [Intent.FAILED]: "failed",
};

/** Converts the status from its wire format. States that this page does not know become "unknown". */
export function clusterFromWire(wire: GetClusterStatusResponse): Cluster {
  const status = plainOf(GetClusterStatusResponseSchema, wire);
  return {
    ...status,
    nodes: status.nodes.map((node) => ({
      ...node,
      liveness: livenessWords[node.liveness] ?? "unknown",
      // A node without a known liveness has not reported to this leader.
      isSilent: node.isSilent || node.liveness === Liveness.DEAD || node.liveness === Liveness.UNSPECIFIED,
      intent: intentWords[node.intent] ?? "active",
      caution: node.caution === "" && node.isGray ? "slow" : node.caution,
    })),
    chunks: plainOf(ChunkHealthSchema, create(ChunkHealthSchema, wire.chunks)),
    files: plainOf(FileCountsSchema, create(FileCountsSchema, wire.files)),
    repair: plainOf(RepairStatusSchema, create(RepairStatusSchema, wire.repair)),
  };
}
