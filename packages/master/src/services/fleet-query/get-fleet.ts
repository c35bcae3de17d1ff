import { create } from "@bufbuild/protobuf";
import { dayMs } from "@holdfast/base";
import {
  joinTokenState,
  listDrills,
  listJoinTokens,
  readRetentionLimitDays,
  readTrashRetention,
  readTuning,
  tokenReplacesTable,
  type DrillRow,
  type JoinTokenRow,
} from "@holdfast/domain/cluster";
import { readHousekeeping } from "@holdfast/domain/kernel";
import type { TableReader } from "@holdfast/domain/store";
import {
  BalanceStatusSchema,
  DrillSchema,
  GetFleetResponseSchema,
  JoinTokenSchema,
  TuningSchema,
  type Drill,
  type GetFleetResponse,
  type JoinToken,
} from "@holdfast/proto/fleet/v1/fleet";
import { messageOf } from "@holdfast/proto/plain";
import type { FleetProgress } from "../../controllers/fleet-progress.ts";
import { drillKindToWire } from "../fleet/drill-kind.ts";
import type { FleetRead } from "./fleet-read.ts";
import { nodeTasks } from "./node-tasks.ts";

/** Returns the nodes' tasks, the state of balancing, the drills, the join tokens and the cluster's settings. */
export function getFleet({ tables, index, nowMs, preset }: FleetRead, progress: FleetProgress): GetFleetResponse {
  const { isBalancePaused, isRepairPaused } = readHousekeeping(tables);
  const isShown = (token: JoinTokenRow): boolean =>
    token.state === joinTokenState.out || (token.state === joinTokenState.used && nowMs - token.endedAtMs < dayMs);
  const { name, isChosen, repair, liveness, trashRetentionMs, untuned } = preset();
  return create(GetFleetResponseSchema, {
    tasks: [...nodeTasks(tables, progress)],
    balance: create(BalanceStatusSchema, { ...progress.balance(), isPaused: isBalancePaused }),
    drills: listDrills(tables).map((drill) => drillToWire(drill)),
    joinTokens: listJoinTokens(tables)
      .filter(isShown)
      .map((token) => tokenToWire(token, tables)),
    isRepairPaused,
    preset: name,
    isPresetChosen: isChosen,
    repairDelayMs: BigInt(repair.delayMs),
    trashRetentionMs: BigInt(trashRetentionMs),
    trashDays: readTrashRetention(tables, nowMs).days,
    retentionLimitDays: readRetentionLimitDays(tables),
    tuning: messageOf(TuningSchema, readTuning(tables)),
    presetTuning: messageOf(TuningSchema, untuned),
    suspectAfterMs: BigInt(liveness.suspectAfterMs),
    deadAfterMs: BigInt(liveness.deadAfterMs),
    index: BigInt(index),
  });
}

function drillToWire({ drillId, nodeId, drillKind, startedAtMs, endsAtMs, delayMs, actor }: DrillRow): Drill {
  return create(DrillSchema, {
    drillId: BigInt(drillId),
    nodeId,
    delayMs,
    actor,
    kind: drillKindToWire(drillKind),
    startedAtMs: BigInt(startedAtMs),
    endsAtMs: BigInt(endsAtMs),
  });
}

function tokenToWire(
  { joinTokenId, label, issuedAtMs, expiresAtMs, usedByNodeId, actor }: JoinTokenRow,
  tables: TableReader,
): JoinToken {
  return create(JoinTokenSchema, {
    joinTokenId,
    label,
    usedByNodeId,
    actor,
    replacesNodeId: tables.get(tokenReplacesTable, [joinTokenId])?.nodeId ?? 0,
    issuedAtMs: BigInt(issuedAtMs),
    expiresAtMs: BigInt(expiresAtMs),
  });
}
