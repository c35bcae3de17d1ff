import { formatBytes } from "@holdfast/base";
import { ChevronDown, ChevronUp, Pause, Play, RotateCcw, X } from "lucide-react";
import { useEffect, useMemo, useRef, useState, type ReactNode } from "react";
import { formatCount, formatDuration, formatItems, formatRate } from "../../lib/format.ts";
import { after } from "../../lib/time.ts";
import type { UploadOffer } from "../../lib/upload-port.ts";
import { IconButton } from "../../ui/button.tsx";
import { useVisibleLines } from "../../ui/use-visible-lines.ts";
import { ConflictTable } from "./conflict-table.tsx";
import { InterruptedUploads } from "./interrupted-uploads.tsx";
import { timeLeftMs } from "./model/rate.ts";
import { inPanelOrder, type UploadSummary } from "./model/upload-summary.ts";
import { changeUploads, takeOffer, uploadQueue, useUploads } from "./upload-engine.ts";
import styles from "./upload-panel.module.css";
import { UploadRow } from "./upload-row.tsx";

interface UploadPanelProps {
  readonly offers: readonly UploadOffer[];
  readonly onTaken: (count: number) => void;
  readonly account: string;
  readonly partSizeBytes: number;
}

const collapseAfterMs = 5000;
const rowPx = 52;

/** Uploads offered files and shows their progress at the bottom right. */
export function UploadPanel({ offers, onTaken, account, partSizeBytes }: UploadPanelProps): ReactNode {
  useEffect(() => {
    if (offers.length === 0) return;
    for (const offer of offers) void takeOffer(offer, { account, partSizeBytes });
    onTaken(offers.length);
  }, [offers, onTaken, account, partSizeBytes]);
  const isEmpty = useUploads((view) => view.summary.total === 0 && view.preparing === undefined);
  return (
    <div className={styles["corner"]}>
      <InterruptedUploads account={account} partSizeBytes={partSizeBytes} />
      {!isEmpty && <Panel />}
    </div>
  );
}

function Panel(): ReactNode {
  const summary = useUploads((view) => view.summary);
  const preparing = useUploads((view) => view.preparing);
  const [isOpen, setOpen] = useState(true);
  const isAllDone = preparing === undefined && summary.done === summary.total;
  useEffect(() => {
    if (!isAllDone) return setOpen(true);
    return after(collapseAfterMs, () => setOpen(false));
  }, [isAllDone]);
  const headline = headlineOf(summary, preparing);
  const close = () => changeUploads((queue) => queue.clearFinished());
  return (
    <section className={`${styles["panel"]} ${summary.asking > 0 ? styles["wide"] : ""}`} aria-label="Uploads">
      <header className={styles["head"]}>
        <div className={styles["headline"]}>
          <p role="status">{headline}</p>
          {summary.moving > 0 && <Pace summary={summary} />}
        </div>
        {summary.moving > 0 && (
          <IconButton label="Pause all" onClick={() => changeAll("pause")}>
            <Pause size={16} />
          </IconButton>
        )}
        {summary.paused > 0 && summary.moving === 0 && (
          <IconButton label="Resume all" onClick={() => changeAll("resume")}>
            <Play size={16} />
          </IconButton>
        )}
        {summary.failed > 0 && (
          <IconButton label="Try the failed ones again" onClick={() => changeAll("retry")}>
            <RotateCcw size={16} />
          </IconButton>
        )}
        <IconButton
          label={isOpen ? "Minimise" : "Show the files"}
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        >
          {isOpen ? <ChevronDown size={18} /> : <ChevronUp size={18} />}
        </IconButton>
        {isAllDone && (
          <IconButton label="Close" onClick={close}>
            <X size={18} />
          </IconButton>
        )}
      </header>
      {!isAllDone && <TotalBar summary={summary} />}
      {isOpen && <Rows />}
      {isOpen && summary.failed > 0 && <FirstProblem />}
      {summary.asking > 0 && <ConflictTable />}
    </section>
  );
}

/** Shows size, speed and remaining time. */
function Pace({ summary }: { readonly summary: UploadSummary }): ReactNode {
  const rate = useUploads((view) => view.rate);
  const leftMs = timeLeftMs(rate, summary.totalBytes - summary.sentBytes);
  const info = [`${formatBytes(summary.sentBytes)} of ${formatBytes(summary.totalBytes)}`];
  if (leftMs !== undefined) info.push(formatRate(rate.bytesPerSecond), `${formatDuration(leftMs)} left`);
  return <p className={styles["pace"]}>{info.join(" · ")}</p>;
}

function TotalBar({ summary }: { readonly summary: UploadSummary }): ReactNode {
  const percent = summary.totalBytes === 0 ? 0 : (summary.sentBytes / summary.totalBytes) * 100;
  return (
    <div
      className={styles["total"]}
      role="progressbar"
      aria-label="All uploads"
      aria-valuenow={Math.round(percent)}
      aria-valuemin={0}
      aria-valuemax={100}
    >
      <div style={{ width: `${percent}%` }} />
    </div>
  );
}

/** Renders only the visible rows. */
function Rows(): ReactNode {
  const tick = useUploads((view) => view.tick);
  const ids = useMemo(() => inPanelOrder(uploadQueue().items.values()), [tick]);
  const scroller = useRef<HTMLDivElement>(null);
  const { drawn } = useVisibleLines(scroller, { count: ids.length, lineHeightPx: rowPx, spare: 4 });
  return (
    <div
      ref={scroller}
      className={styles["rows"]}
      style={{ height: Math.min(5, ids.length) * rowPx }}
      tabIndex={0}
      role="group"
      aria-label="Files being uploaded"
    >
      <ul className={styles["canvas"]} style={{ height: ids.length * rowPx }}>
        {drawn.map((row) => {
          const item = uploadQueue().items.get(ids[row] ?? 0);
          return item === undefined ? null : <UploadRow key={item.id} item={item} top={row * rowPx} />;
        })}
      </ul>
    </div>
  );
}

/** The reason of the first failure in full: a row has room for its first words only. */
function FirstProblem(): ReactNode {
  useUploads((view) => view.tick);
  for (const { status, name, problem } of uploadQueue().items.values())
    if (status === "failed") return <p className={styles["reason"]}>{`${name}: ${problem}`}</p>;
  return null;
}

function headlineOf(summary: UploadSummary, preparing: number | undefined): string {
  const needed = summary.failed + summary.asking;
  if (preparing !== undefined && summary.moving === 0) return `Preparing ${formatItems(preparing, "file")}…`;
  if (summary.moving > 0) return `Uploading ${formatCount(summary.done + 1)} of ${formatItems(summary.total, "file")}`;
  if (needed > 0) return `${formatItems(summary.done, "file")} uploaded · ${needed} need${needed === 1 ? "s" : ""} you`;
  if (summary.paused > 0) return `Paused · ${formatItems(summary.paused, "file")} left`;
  return `${formatItems(summary.done, "file")} uploaded`;
}

function changeAll(how: "pause" | "resume" | "retry"): void {
  changeUploads((queue) => {
    for (const item of queue.items.values()) {
      if (how === "pause") queue.pause(item.id);
      else if (item.status === (how === "resume" ? "paused" : "failed")) queue.resume(item.id);
    }
  });
}
