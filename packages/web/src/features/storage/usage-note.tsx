import { Link } from "@tanstack/react-router";
import { formatBytes } from "@holdfast/base";
import type { ReactNode } from "react";
import styles from "./usage-note.module.css";
import { useUsage } from "./usage.ts";

/** Shows the used space at the bottom of the sidebar. */
export function UsageNote(): ReactNode {
  const usage = useUsage();
  if (usage === undefined || usage.totalBytes === 0) return null;
  const percent = Math.min(100, (usage.usedBytes / usage.totalBytes) * 100);
  return (
    <Link to="/storage" className={styles["note"]}>
      <span className={styles["bar"]}>
        <span className={percent > 90 ? styles["full"] : ""} style={{ width: `${percent}%` }} />
      </span>
      <b>{formatBytes(usage.usedBytes)}</b> of {formatBytes(usage.totalBytes)} used
    </Link>
  );
}
