import { safeInteger } from "@holdfast/base";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/master";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";

export interface ClusterNode {
  readonly nodeId: number;
  readonly name: string;
  readonly liveness: "live" | "suspect" | "dead" | "unknown";
  readonly intent: "active" | "draining" | "drained" | "maintenance" | "removed" | "failed";
  readonly chunkCount: number;
  readonly usedBytes: number;
  /** Size of deleted copies that are still in the trash of its disks. */
  readonly waitingBytes: number;
  readonly capacityBytes: number;
  /** Equal for nodes on the same disk; 0 = unknown. */
  readonly diskGroup: number;
  readonly ip: string;
  readonly mac: string;
  readonly heartbeatAgeMs: number;
  readonly zone: string;
  readonly rack: string;
  /** Why the node is used as little as possible, for example because it is slow; can be empty. */
  readonly caution: string;
  readonly diskState: string;
  /** `fill`: 0 to 1, of the room that chunks may use. */
  readonly disks: readonly { readonly path: string; readonly fill: number }[];
  readonly writeP95Ms: number;
  readonly readP95Ms: number;
  readonly writeBytesPerSecond: number;
  readonly readBytesPerSecond: number;
  readonly hasDrill: boolean;
}

export interface Repair {
  readonly waitingCount: number;
  readonly activeCount: number;
  readonly bytesPerSecond: number;
  /** 0 = unknown, or nothing to do. */
  readonly remainingMs: number;
  /** Why repair is stopped although there is work; can be empty. */
  readonly stoppedReason: string;
}

export interface ClusterMaster {
  readonly name: string;
  readonly role: string;
  readonly term: number;
  readonly appliedIndex: number;
  readonly commitIndex: number;
  readonly address: string;
  /** A warning about this master; can be empty. */
  readonly caution: string;
}

export interface Cluster {
  readonly masters: readonly ClusterMaster[];
  readonly nodes: readonly ClusterNode[];
  readonly chunks: {
    readonly total: number;
    readonly healthy: number;
    readonly under: number;
    readonly over: number;
    readonly missing: number;
    readonly corrupt: number;
  };
  readonly files: { readonly total: number; readonly bytes: number };
  /** Of deleted small files that packs still contain, over all replicas; undefined = not counted yet. */
  readonly deadPackBytes?: number | undefined;
  readonly replication: number;
  readonly index: number;
  readonly repair: Repair;
  /** Warnings, the most urgent first. */
  readonly cautions: readonly string[];
}

const livenessWords: Readonly<Record<Liveness, ClusterNode["liveness"]>> = {
  [Liveness.UNSPECIFIED]: "unknown",
  [Liveness.LIVE]: "live",
  [Liveness.SUSPECT]: "suspect",
  [Liveness.DEAD]: "dead",
};

const intentWords: Readonly<Record<Intent, ClusterNode["intent"]>> = {
  [Intent.UNSPECIFIED]: "active",
  [Intent.ACTIVE]: "active",
  [Intent.DRAINING]: "draining",
  [Intent.DRAINED]: "drained",
  [Intent.MAINTENANCE]: "maintenance",
  [Intent.REMOVED]: "removed",
  [Intent.FAILED]: "failed",
};

/** Converts the status from its wire format. States that this page does not know become "unknown". */
export function clusterFromWire(wire: GetClusterStatusResponse): Cluster {
  const count = (value: bigint | undefined) => safeInteger(value ?? 0n);
  const { chunks, files } = wire;
  return {
    masters: wire.masters.map((master) => ({
      name: master.name,
      role: master.role,
      term: count(master.term),
      appliedIndex: count(master.appliedIndex),
      commitIndex: count(master.commitIndex),
      address: master.address,
      caution: master.caution,
    })),
    nodes: wire.nodes.map((node) => ({
      nodeId: node.nodeId,
      name: node.name,
      liveness: livenessWords[node.liveness] ?? "unknown",
      intent: intentWords[node.intent] ?? "active",
      chunkCount: count(node.chunkCount),
      usedBytes: count(node.usedBytes),
      waitingBytes: count(node.waitingBytes),
      capacityBytes: count(node.capacityBytes),
      diskGroup: node.diskGroup,
      ip: node.ip,
      mac: node.mac,
      heartbeatAgeMs: count(node.heartbeatAgeMs),
      zone: node.zone,
      rack: node.rack,
      caution: node.caution === "" && node.isGray ? "slow" : node.caution,
      diskState: node.diskState,
      disks: node.disks.map(({ path, capacityBytes, freeBytes }) => ({
        path,
        fill: count(capacityBytes - freeBytes) / Math.max(1, count(capacityBytes)),
      })),
      writeP95Ms: node.writeP95TenthMs / 10,
      readP95Ms: node.readP95TenthMs / 10,
      writeBytesPerSecond: count(node.writeBytesPerSecond),
      readBytesPerSecond: count(node.readBytesPerSecond),
      hasDrill: node.drillIds.length > 0,
    })),
    chunks: {
      total: count(chunks?.total),
      healthy: count(chunks?.healthy),
      under: count(chunks?.under),
      over: count(chunks?.over),
      missing: count(chunks?.missing),
      corrupt: count(chunks?.corrupt),
    },
    files: { total: count(files?.total), bytes: count(files?.bytes) },
    deadPackBytes: wire.deadPackBytes === undefined ? undefined : count(wire.deadPackBytes),
    replication: wire.replication,
    index: count(wire.index),
    repair: {
      waitingCount: count(wire.repair?.waitingChunks),
      activeCount: count(wire.repair?.activeChunks),
      bytesPerSecond: count(wire.repair?.bytesPerSecond),
      remainingMs: count(wire.repair?.remainingMs),
      stoppedReason: wire.repair?.stoppedReason ?? "",
    },
    cautions: wire.cautions,
  };
}
