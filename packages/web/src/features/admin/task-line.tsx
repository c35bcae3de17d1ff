import { formatBytes } from "@holdfast/base";
import type { ReactNode } from "react";
import { formatClock, formatCount, formatDuration } from "../../lib/format.ts";
import { Button } from "../../ui/button.tsx";
import { openAdminDialog } from "./admin-store.ts";
import type { ClusterNode } from "./model/cluster.ts";
import type { FleetTask } from "./model/fleet.ts";
import styles from "./task-line.module.css";
import { useAdmin } from "./use-admin.ts";

/** Shows the progress of a node's task, the reasons why it is waiting, and a button to cancel it. */
export function TaskLine({ node, task }: { readonly node: ClusterNode; readonly task: FleetTask }): ReactNode {
  const { isStale } = useAdmin();
  const isDrain = task.kind === "drain";
  const share = task.copiesTotal === 0 ? 1 : (task.copiesTotal - task.copiesLeft) / task.copiesTotal;
  const percent = Math.floor(share * 100);
  return (
    <div className={styles.taskLine}>
      {isDrain && !task.isSafeToRemove && (
        <span
          className={styles.progress}
          role="progressbar"
          aria-label={`Drain of ${node.name}`}
          aria-valuenow={percent}
          aria-valuemin={0}
          aria-valuemax={100}
        >
          <span style={{ width: `${percent}%` }} />
        </span>
      )}
      <p>
        <b>{node.name}:</b> {taskText(task, percent)}
        {task.reason !== "" && <span className={styles.muted}> “{task.reason}”</span>}
        {task.blockedReasons.map((reason) => (
          <span key={reason} className={styles.blocked}>
            ◐ {reason}
          </span>
        ))}
      </p>
      <span className={styles.taskButtons} hidden={isStale}>
        {task.isSafeToRemove && !isLeaving(task) && (
          <Button onClick={() => openAdminDialog({ kind: "remove", node })}>Remove {node.name}…</Button>
        )}
        {task.replacedByNodeId === 0 && (
          <Button onClick={() => openAdminDialog({ kind: "activate", node })}>{undoLabel(task)}</Button>
        )}
      </span>
    </div>
  );
}

function taskText(task: FleetTask, percent: number): string {
  if (task.kind === "maintenance")
    return `In maintenance until ${formatClock(task.endsAtMs)}. Its replicas are not replaced if it goes offline.`;
  if (task.isSafeToRemove && isLeaving(task))
    return `No data depends on this node, ${task.blockedReasons.length === 0 ? "so it is being removed" : "but its removal has to wait"}.`;
  const removal = task.isRemovalScheduled ? " · It will be removed afterwards" : "";
  if (task.kind === "failed")
    return `This node’s replicas are treated as lost.${removal && " It will be removed when they have been replaced."}`;
  if (task.isSafeToRemove) return "Drained. You can now remove this node.";
  const left = `${formatCount(task.copiesLeft)} of ${formatCount(task.copiesTotal)} replicas left (${formatBytes(task.bytesLeft)})`;
  return `${percent} % drained · ${left}${task.remainingMs === 0 ? "" : ` · ${formatDuration(task.remainingMs)}`}${removal}`;
}

/** Whether the node is removed automatically when its task has finished. */
function isLeaving(task: FleetTask): boolean {
  return task.replacedByNodeId > 0 || task.isRemovalScheduled;
}

function undoLabel(task: FleetTask): string {
  if (task.kind === "maintenance") return "End maintenance…";
  if (task.isRemovalScheduled) return "Cancel removal…";
  return task.kind === "failed" || task.isSafeToRemove ? "Return to service…" : "Cancel drain…";
}
