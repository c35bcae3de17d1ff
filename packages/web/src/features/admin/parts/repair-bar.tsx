import { formatBytes } from "@holdfast/base";
import type { ReactNode } from "react";
import { formatDuration, formatRate } from "../../../lib/format.ts";
import { useAdmin } from "../use-admin.ts";
import { Actions } from "./admin-sheet.tsx";
import { LastRepair } from "./last-repair.tsx";
import styles from "./repair-bar.module.css";

/**
 * Shows the progress of the current repair, if there is one: the time left, the amount of data, the transfer rate and
 * the rate limit. Afterwards, it shows the result. Pass the repair's buttons as `children`.
 */
export function RepairBar({ children }: { readonly children?: ReactNode }): ReactNode {
  const { repair } = useAdmin().cluster;
  const { waitingChunks, activeChunks, leftBytes, doneBytes, bytesPerSecond, remainingMs, stoppedReason } = repair;
  if (waitingChunks + activeChunks === 0) return <LastRepair />;
  const totalBytes = doneBytes + leftBytes;
  const percent = Math.floor((100 * doneBytes) / Math.max(1, totalBytes));
  const isTimed = remainingMs > 0 && stoppedReason === "";
  const stateWord = stoppedReason !== "" ? "Repair stopped" : activeChunks > 0 ? "Repairing" : "Repair is waiting";
  return (
    <section className={styles.repair} aria-label="Repair" data-stopped={stoppedReason !== ""}>
      <b>{isTimed ? `Repairing, ${formatDuration(remainingMs)} left` : stateWord}</b>
      <div className={styles.progress}>
        <span role="progressbar" aria-label="Repair" aria-valuenow={percent}>
          <i style={{ width: `${percent}%` }} />
        </span>
        <p>
          {totalBytes > 0 && (
            <span>
              <b>{`${formatBytes(doneBytes)} of ${formatBytes(totalBytes)}`}</b> repaired
            </span>
          )}
          {isTimed && <span>{formatRate(bytesPerSecond)}</span>}

          <span className={styles.limit}>{stoppedReason || repair.limit}</span>
        </p>
      </div>
      <div className={styles.buttons}>
        <Actions>{children}</Actions>
      </div>
    </section>
  );
}
