import { create } from "@bufbuild/protobuf";
import { sumOf } from "@holdfast/base";
import {
  copySetsOfNode,
  copySetTable,
  countLosses,
  explainUnavailableDisks,
  explainWaitingRemoval,
  intentDetailsTable,
  listNodes,
  nodeIntent,
  readStandings,
  replacementTable,
  type NodeRow,
  type Standings,
} from "@holdfast/domain/cluster";
import type { TableReader } from "@holdfast/domain/store";
import { NodeTaskSchema, type NodeTask } from "@holdfast/proto/fleet/v1/fleet";
import type { DrainNumbers, FleetProgress } from "../../controllers/fleet-progress.ts";

type TaskKind = "drain" | "maintenance" | "failed";

interface TaskState {
  readonly kind: TaskKind;
  readonly standings: Standings;
  readonly drain: DrainNumbers | undefined;
}

const kinds = new Map<number, TaskKind>([
  [nodeIntent.draining, "drain"],
  [nodeIntent.drained, "drain"],
  [nodeIntent.maintenance, "maintenance"],
  [nodeIntent.failed, "failed"],
]);

const noDetails = { reason: "", sinceMs: 0, endsAtMs: 0, copiesTotal: 0, removalScope: undefined };

/**
 * Returns one task for each node that is being drained, is in maintenance or has failed. The cost depends on the number
 * of copy sets, but not on the number of chunks.
 */
export function nodeTasks(tables: TableReader, progress: FleetProgress): readonly NodeTask[] {
  const standings = readStandings(tables);
  return listNodes(tables).flatMap((row) => {
    const kind = kinds.get(row.intent);
    return kind === undefined ? [] : [taskOf(tables, row, { kind, standings, drain: progress.drain(row.nodeId) })];
  });
}

function taskOf(tables: TableReader, row: NodeRow, state: TaskState): NodeTask {
  const { nodeId } = row;
  const { kind, standings, drain } = state;
  const details = tables.get(intentDetailsTable, [nodeId]) ?? noDetails;
  const losses = countLosses(tables, nodeId, standings.stays);
  const isDrain = kind === "drain";
  const replacedByNodeId = tables.get(replacementTable, [nodeId])?.byNodeId ?? 0;
  const isRemovalScheduled = details.removalScope !== undefined;
  // An offline node cannot be drained, so the progress of its removal is measured by the replicas that are missing.
  const isLeavingWhileOffline = (replacedByNodeId !== 0 || isRemovalScheduled) && !standings.counts(nodeId);
  const replicasLeft = isLeavingWhileOffline ? losses.shortCount : losses.replicasCount;
  return create(NodeTaskSchema, {
    nodeId,
    kind,
    reason: details.reason,
    startedAtMs: BigInt(details.sinceMs),
    endsAtMs: BigInt(details.endsAtMs),
    copiesTotal: BigInt(details.copiesTotal),
    copiesLeft: BigInt(isDrain ? replicasLeft : 0),
    bytesLeft: BigInt(isDrain && replicasLeft > 0 ? heldBytes(tables, nodeId) : 0),
    remainingMs: BigInt(drain?.remainingMs ?? 0),
    blockedReasons: blockedReasonsOf(tables, row, state),
    isSafeToRemove: losses.shortCount === 0 && row.unavailableDisks === undefined,
    replacedByNodeId,
    isRemovalScheduled,
  });
}

function blockedReasonsOf(tables: TableReader, row: NodeRow, { kind, drain }: TaskState): string[] {
  const unreadable = kind === "drain" ? explainUnavailableDisks(row) : undefined;
  const reasons = [unreadable, ...(drain?.blockedReasons ?? []), explainWaitingRemoval(tables, row.nodeId)];
  return reasons.filter((reason) => reason !== undefined);
}

function heldBytes(tables: TableReader, nodeId: number): number {
  return sumOf(copySetsOfNode(tables, nodeId), ({ key }) => tables.get(copySetTable, [key])?.heldBytes ?? 0);
}
