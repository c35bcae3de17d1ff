import { formatBytes } from "@holdfast/base";
import { useEffect, useState, type ReactNode } from "react";
import { tryStorage } from "../../../lib/browser-storage.ts";
import { formatDuration } from "../../../lib/format.ts";
import { nowMs } from "../../../lib/time.ts";
import { hasLostProtection } from "../model/protection.ts";
import { momentText } from "../model/state-words.ts";
import { useAdmin } from "../use-admin.ts";
import parts from "./parts.module.css";
import styles from "./repair-bar.module.css";
import { Shape } from "./state-mark.tsx";

/** Shows the result of the last repair until it is dismissed. The browser stores it, because a new leader has none. */
export function LastRepair(): ReactNode {
  const { cluster, isStale } = useAdmin();
  const { lastResult } = cluster.repair;
  const key = `holdfast.repair.${cluster.clusterId}`;
  const read = (name: string) => tryStorage(() => localStorage.getItem(`${key}.${name}`)) ?? "";
  const write = (name: string, text: string) => tryStorage(() => localStorage.setItem(`${key}.${name}`, text));
  const result = lastResult ? [lastResult.doneBytes, lastResult.durationMs, lastResult.endedAtMs].join() : read("last");
  useEffect(() => write("last", result), [result]);
  const [dismissed, setDismissed] = useState(() => read("dismissed"));
  if (result === "" || result === dismissed || isStale || hasLostProtection(cluster)) return null;
  const [doneBytes = 0, durationMs = 0, endedAtMs = 0] = result.split(",").map(Number);
  const dismiss = () => {
    write("dismissed", result);
    setDismissed(result);
  };
  return (
    <section className={`${styles.repair} ${styles.result}`} aria-label="Result">
      <Shape tone="ok" size={16} label="Finished" />
      <b>
        Repaired {formatBytes(doneBytes)} in {formatDuration(durationMs)}
        <small>Finished at {momentText(endedAtMs, nowMs())}</small>
      </b>
      <button type="button" className={parts.textButton} aria-label="Dismiss the result" onClick={dismiss}>
        Dismiss
      </button>
    </section>
  );
}
