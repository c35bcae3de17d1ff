import { formatBytes, secondMs } from "@holdfast/base";
import type { NodeTask } from "@holdfast/proto/fleet/v1/fleet";
import { formatDuration, formatTime } from "../output.ts";

/** Formats a node's task, such as a drain, for `--json`. */
export function taskDocument(task: NodeTask): Record<string, unknown> {
  return {
    kind: task.kind,
    startedAtMs: Number(task.startedAtMs),
    endsAtMs: Number(task.endsAtMs),
    copiesTotal: Number(task.copiesTotal),
    copiesLeft: Number(task.copiesLeft),
    bytesLeft: Number(task.bytesLeft),
    remainingMs: Number(task.remainingMs),
    blockedReasons: task.blockedReasons,
    reason: task.reason,
    isSafeToRemove: task.isSafeToRemove,
    replacedByNodeId: task.replacedByNodeId === 0 ? undefined : task.replacedByNodeId,
    isRemovalScheduled: task.isRemovalScheduled || undefined,
  };
}

/** Describes a node's task in one line. */
export function taskSentence(task: NodeTask): string {
  const why = task.reason === "" ? "" : ` (${task.reason})`;
  const isLeaving = task.replacedByNodeId !== 0 || task.isRemovalScheduled;
  const end = isLeaving ? "will be removed shortly" : "safe to switch off permanently";
  const safe = task.isSafeToRemove ? `; ${end}` : task.isRemovalScheduled ? "; will be removed afterwards" : "";
  const blocked = task.blockedReasons.length === 0 ? "" : `; blocked: ${task.blockedReasons.join(" ")}`;
  if (task.kind !== "drain") {
    const until = task.endsAtMs === 0n ? "" : ` until ${formatTime(task.endsAtMs)}`;
    return `${task.kind}${until}${why}${safe}${blocked}`;
  }
  const done = task.copiesTotal - task.copiesLeft;
  const percent = task.copiesTotal === 0n ? 100 : Math.floor((Number(done) / Number(task.copiesTotal)) * 100);
  const time =
    task.remainingMs === 0n || task.copiesLeft === 0n
      ? ""
      : `, about ${formatDuration(Number(task.remainingMs) / secondMs)} left`;
  const left = `${task.copiesLeft} of ${task.copiesTotal} replicas (${formatBytes(Number(task.bytesLeft))}) left`;
  return `drain ${percent} % complete: ${left}${time}${why}${safe}${blocked}`;
}
