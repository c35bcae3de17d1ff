import { create } from "@bufbuild/protobuf";
import { drillsOf, type NodeRow } from "@holdfast/domain/cluster";
import type { TableReader } from "@holdfast/domain/store";
import { DiskSchema, Liveness, NodeSchema, type Intent, type Node } from "@holdfast/proto/model/v1/model";
import { clockWarning } from "../clocks/plan.ts";
import type { ObservedLiveness } from "./liveness/plan.ts";
import type { FleetObserver } from "./fleet-observer.ts";

/** Maps each observed liveness to its protobuf value. */
export const wireLiveness = {
  unknown: Liveness.UNSPECIFIED,
  live: Liveness.LIVE,
  suspect: Liveness.SUSPECT,
  dead: Liveness.DEAD,
} as const satisfies Record<ObservedLiveness, Liveness>;

/**
 * Converts a node's row to the message used in the cluster status. The leader passes its observer, which supplies the
 * node's liveness, its load and the age of its last report. A follower knows only whether the log records the node as
 * down.
 */
export function nodeToWire(row: NodeRow, tables: TableReader, observer: FleetObserver | undefined): Node {
  const last = observer?.lastReport(row.nodeId);
  const load = last?.load;
  const warning = observer?.warningOf(row.nodeId);
  const heard = observer?.livenessOf(row) ?? (row.isDown ? "dead" : "unknown");
  // The node's replicas count until NodeDown is committed, so showing it as "dead" would contradict the chunk counts.
  const liveness = heard === "dead" && !row.isDown ? "suspect" : heard;
  const isSilent = load === undefined || liveness === "dead";
  const observed = observer?.observedNodes().get(row.nodeId);
  const room = isSilent ? undefined : observed;
  const latency = isSilent ? undefined : last?.details?.latency;
  // An object literal is used instead of `create`, because V8 turns an object into a slow dictionary when this many
  // fields are added one at a time.
  return {
    $typeName: NodeSchema.typeName,
    nodeId: row.nodeId,
    name: row.name,
    address: row.address,
    liveness: wireLiveness[liveness],
    // The cast is safe, because `nodeIntent` uses the same numbers as the protobuf enum.
    intent: row.intent as Intent,
    chunkCount: BigInt(load?.chunkCount ?? 0),
    usedBytes: BigInt(load?.usedBytes ?? 0),
    isSilent,
    deadSinceMs: BigInt(liveness === "dead" ? row.changedAtMs : 0),
    capacityBytes: BigInt(room?.capacityBytes ?? row.capacityBytes),
    freeBytes: BigInt(room?.freeBytes ?? 0),
    waitingBytes: BigInt(room?.waitingBytes ?? 0),
    diskGroup: observed?.diskGroup ?? 0,
    ip: row.ip,
    mac: row.mac,
    heartbeatAgeMs: BigInt(Math.max(0, Math.round(last?.ageMs ?? 0))),
    zone: row.zone,
    incarnation: last?.incarnation ?? "",
    rack: row.rack,
    disks: (last?.details?.disks ?? []).map((disk) =>
      create(DiskSchema, {
        path: disk.path,
        fileSystemId: disk.fileSystemId,
        state: disk.state,
        sizeBytes: BigInt(disk.sizeBytes),
        capacityBytes: BigInt(disk.capacityBytes),
        usedBytes: BigInt(disk.usedBytes),
        waitingBytes: BigInt(disk.waitingBytes),
        freeBytes: BigInt(disk.freeBytes),
      }),
    ),
    isGray: warning?.isGray ?? false,
    caution: [warning?.reason, clockWarning(last?.clockAheadMs ?? 0)].filter((part) => part !== undefined).join("; "),
    clockAheadMs: BigInt(last?.clockAheadMs ?? 0),
    writeP95TenthMs: latency?.writeP95TenthMs ?? 0,
    readP95TenthMs: latency?.readP95TenthMs ?? 0,
    writeBytesPerSecond: BigInt(latency?.writeBytesPerSecond ?? 0),
    readBytesPerSecond: BigInt(latency?.readBytesPerSecond ?? 0),
    drillIds: drillsOf(tables, row.nodeId).map(({ drillId }) => BigInt(drillId)),
    diskState: load?.diskState ?? "",
    scrub: last?.details?.scrub,
    wrongSha256: last?.details?.wrongSha256,
  };
}
