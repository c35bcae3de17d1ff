import { spanText } from "@holdfast/base";
import { drillWord } from "@holdfast/proto/fleet-words";
import type { GetFleetResponse } from "@holdfast/proto/fleet/v1/fleet";
import type { GetClusterStatusResponse } from "@holdfast/proto/master/v1/status";
import { formatTime } from "../output.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { nodeName } from "./find-node.ts";
import { taskDocument, taskSentence } from "./task-view.ts";

/** Requests the cluster's running tasks, drills and settings. Errors: `denied`, `unavailable`. */
export function readFleet(session: Session): Promise<GetFleetResponse> {
  return withRetries(() => session.fleet.getFleet({}));
}

/** Formats the running tasks, drills and pauses for `admin status --json`. */
export function fleetDocument(fleet: GetFleetResponse, status: GetClusterStatusResponse): Record<string, unknown> {
  return {
    preset: fleet.preset,
    isPresetChosen: fleet.isPresetChosen,
    repairDelayMs: Number(fleet.repairDelayMs),
    trashRetentionMs: Number(fleet.trashRetentionMs),
    isRepairPaused: fleet.isRepairPaused,
    isBalancePaused: fleet.balance?.isPaused ?? false,
    tasks: fleet.tasks.map((task) => ({ node: nodeName(status, task.nodeId), ...taskDocument(task) })),
    drills: fleet.drills.map((drill) => ({
      drillId: Number(drill.drillId),
      node: nodeName(status, drill.nodeId),
      kind: drillWord(drill.kind),
      endsAtMs: Number(drill.endsAtMs),
    })),
  };
}

/** Returns a line about the repair delay and the retention time, followed by a line for each task, drill or pause. */
export function fleetSentences(fleet: GetFleetResponse, status: GetClusterStatusResponse): readonly string[] {
  return [
    timesSentence(fleet),
    ...fleet.tasks.map((task) => `${nodeName(status, task.nodeId)}: ${taskSentence(task)}`),
    ...fleet.drills.map(
      (drill) =>
        `${nodeName(status, drill.nodeId)}: drill "${drillWord(drill.kind)}" until ${formatTime(drill.endsAtMs)}`,
    ),
    ...(fleet.isRepairPaused ? ["Repair is paused."] : []),
    ...(fleet.balance?.isPaused === true ? ["Balancing is paused."] : []),
  ];
}

function timesSentence({ preset, isPresetChosen, repairDelayMs, trashRetentionMs }: GetFleetResponse): string {
  const automaticReason = `chosen because the cluster has ${preset === "demo" ? "one machine" : "several machines"}`;
  return (
    `Preset: ${preset} (${isPresetChosen ? "set by --preset" : automaticReason}). ` +
    `Repair starts after a node has been offline for ${spanText(Number(repairDelayMs))}. Deleted replicas are kept for ${spanText(Number(trashRetentionMs))}.`
  );
}
