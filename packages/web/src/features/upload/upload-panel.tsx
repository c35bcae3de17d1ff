import { Link } from "@tanstack/react-router";
import { ChevronDown, ChevronUp, Pause, Play, RotateCcw, X } from "lucide-react";
import { useEffect, useMemo, useRef, useState, type ReactNode } from "react";
import { isLinkPage } from "../../lib/base-path.ts";
import { formatDuration, formatRate, formatSize, translatedUnits } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { after } from "../../lib/time.ts";
import type { UploadOffer } from "../../lib/upload-port.ts";
import { IconButton } from "../../ui/button.tsx";
import { useVisibleLines } from "../../ui/hooks/use-visible-lines.ts";
import { takeOffer } from "./add-uploads.ts";
import { ConflictTable } from "./conflict-table.tsx";
import { InterruptedUploads } from "./interrupted-uploads.tsx";
import { timeLeftMs } from "./model/rate.ts";
import { headlineOf, panelRows, problemsOf, type UploadSummary } from "./model/upload-summary.ts";
import { changeItems, changeUploads, leaveUploads, uploadQueue } from "./upload-engine.ts";
import styles from "./upload-panel.module.css";
import { ProgressBar, UploadRow } from "./upload-row.tsx";
import { useUploads } from "./upload-view.ts";

interface UploadPanelProps {
  readonly offers: readonly UploadOffer[];
  readonly onTaken: (count: number) => void;
  readonly account: string;
  readonly partSizeBytes: number;
}

const collapseAfterMs = 5000;
const closeAfterMs = 20_000;
const rowPx = 56;
const problemsMax = 20;
/** The distance from the left edge of a wide window to the right edge of the toasts. */
const toastsReachPx = 700;

/** Uploads offered files and shows their progress at the bottom right. */
export function UploadPanel({ offers, onTaken, account, partSizeBytes }: UploadPanelProps): ReactNode {
  const isOfOtherAccount = useUploads((view) => view.account !== undefined && view.account !== account);
  useEffect(() => {
    if (isOfOtherAccount) return leaveUploads();
    if (offers.length === 0) return;
    for (const offer of offers) void takeOffer(offer, { account, partSizeBytes });
    onTaken(offers.length);
  }, [isOfOtherAccount, offers, onTaken, account, partSizeBytes]);
  const isEmpty = useUploads((view) => view.summary.total === 0 && view.preparing === undefined);
  if (isOfOtherAccount) return null;
  return (
    <div ref={keepToastsAbove} className={styles.corner}>
      <InterruptedUploads account={account} partSizeBytes={partSizeBytes} />
      {!isEmpty && <UploadProgress />}
    </div>
  );
}

/** Moves the toasts up whenever they would cover the upload panel. Returns a function that restores their position. */
function keepToastsAbove(corner: HTMLDivElement): () => void {
  const { style } = document.documentElement;
  const observer = new ResizeObserver(() => {
    const { left, top, height } = corner.getBoundingClientRect();
    style.setProperty("--toast-floor", `${height > 0 && left < toastsReachPx ? innerHeight - top + 8 : 0}px`);
  });
  observer.observe(corner);
  observer.observe(document.body);
  return () => {
    observer.disconnect();
    style.removeProperty("--toast-floor");
  };
}

const clearFinished = () => changeUploads((queue) => queue.clearFinished());

/** Closes an idle panel after a while, so that a later upload is counted on its own. */
function useAutoClose(isIdle: boolean): void {
  useEffect(() => (isIdle ? after(closeAfterMs, clearFinished) : undefined), [isIdle]);
}

/** Shows the progress, errors and controls of this tab's uploads. */
export function UploadProgress(): ReactNode {
  const summary = useUploads((view) => view.summary);
  const preparing = useUploads((view) => view.preparing);
  const [isOpen, setOpen] = useState(true);
  const arrived = summary.done + summary.identical;
  const isAllDone = preparing === undefined && arrived === summary.total;
  const isAsking = summary.asking > 0;
  const hasFailed = summary.failed > 0;
  useEffect(() => {
    if (!isAllDone) return setOpen(true);
    // On a public link page the panel stays open, because it covers nothing and is the sender's only confirmation.
    return isLinkPage ? undefined : after(collapseAfterMs, () => setOpen(false));
  }, [isAllDone, isAsking, hasFailed]);
  useAutoClose(isAllDone && !isOpen && !isLinkPage);
  const changeAll = (how: Parameters<typeof changeItems>[1]) => changeItems(uploadQueue().items.values(), how);
  const close = () => {
    changeAll("cancel");
    clearFinished();
  };
  return (
    <section className={`${styles.panel} ${isAsking && isOpen ? styles.wide : ""}`} aria-label={t("Uploads")}>
      <header className={styles.head}>
        <div className={styles.headline}>
          <p role="status">{headlineOf(summary, preparing)}</p>
          <Pace summary={summary} />
        </div>
        {/* One button does both, so that it keeps the focus. */}
        {summary.moving + summary.paused > 0 && (
          <IconButton
            label={summary.moving > 0 ? t("Pause all") : t("Resume all")}
            onClick={() => changeAll(summary.moving > 0 ? "pause" : "resume")}
          >
            {summary.moving > 0 ? <Pause size={16} /> : <Play size={16} />}
          </IconButton>
        )}
        {hasFailed && (
          <IconButton label={t("Retry failed uploads")} onClick={() => changeAll("retry")}>
            <RotateCcw size={16} />
          </IconButton>
        )}
        <IconButton
          label={isOpen ? t("Minimise") : t("Show files")}
          aria-expanded={isOpen}
          onClick={() => setOpen(!isOpen)}
        >
          {isOpen ? <ChevronDown size={18} /> : <ChevronUp size={18} />}
        </IconButton>
        {preparing === undefined && arrived + summary.failed === summary.total && (
          <IconButton label={t("Close")} onClick={close}>
            <X size={18} />
          </IconButton>
        )}
      </header>
      {summary.moving + summary.paused > 0 && (
        <div className={styles.total}>
          <ProgressBar label={t("All uploads")} summary={summary} />
        </div>
      )}
      {isOpen && <Problems />}
      {isOpen && <Rows shownMax={isAsking ? 2 : 5} />}
      {isAsking && <ConflictTable isHidden={!isOpen} />}
    </section>
  );
}

/** Shows the size, speed and remaining time while uploading, and afterwards the number of identical files. */
function Pace({ summary }: { readonly summary: UploadSummary }): ReactNode {
  const rate = useUploads((view) => view.rate);
  const { moving, identical, totalBytes, sentBytes } = summary;
  if (moving === 0) {
    const note = t("{count, plural, one {# identical file already exists} other {# identical files already exist}}", {
      count: identical,
    });
    return identical > 0 && <p className={styles.pace}>{note}</p>;
  }
  const leftMs = timeLeftMs(rate, totalBytes - sentBytes);
  const info = [t("{done} of {total}", { done: formatSize(sentBytes), total: formatSize(totalBytes) })];
  if (leftMs !== undefined)
    info.push(
      formatRate(rate.bytesPerSecond),
      t("{duration} left", { duration: formatDuration(leftMs, translatedUnits) }),
    );
  return <p className={styles.pace}>{info.join(" · ")}</p>;
}

/** Renders only the visible rows. */
function Rows({ shownMax }: { readonly shownMax: number }): ReactNode {
  const tick = useUploads((view) => view.tick);
  const rows = useMemo(() => panelRows(uploadQueue().items.values()), [tick]);
  const scroller = useRef<HTMLDivElement>(null);
  const { drawn, heightPx, topOf } = useVisibleLines(scroller, { count: rows.length, lineHeightPx: rowPx, spare: 4 });
  return (
    <div
      ref={scroller}
      className={styles.rows}
      style={{ height: Math.min(shownMax, rows.length) * rowPx }}
      hidden={rows.length === 0}
      tabIndex={0}
      role="group"
      aria-label={t("Files being uploaded")}
    >
      <ul className={styles.canvas} style={{ height: heightPx }}>
        {drawn.map((line) => {
          const row = rows[line];
          return row === undefined ? null : <UploadRow key={row.key} row={row} top={topOf(line)} />;
        })}
      </ul>
    </div>
  );
}

/**
 * Shows each distinct failure once. It also shows the warning that the files may not fit, until the server refuses a
 * file for lack of space.
 */
function Problems(): ReactNode {
  const { tick, spaceWarning, summary } = useUploads();
  const problems = useMemo(() => problemsOf(uploadQueue().items.values()), [tick]);
  // The space warning is also hidden if some files turn out to be stored already, because the size in the warning
  // includes those files.
  const isWarningOver = summary.identical > 0 || problems.some(({ isOutOfSpace }) => isOutOfSpace);
  const warning = isWarningOver ? undefined : spaceWarning;
  if (problems.length === 0 && warning === undefined) return null;
  const storage = !isLinkPage && <Link to="/storage">{t("Manage storage")}</Link>;
  return (
    <div className={styles.problems} role="alert" tabIndex={0}>
      {warning !== undefined && (
        <p className={styles.warning}>
          {warning} {storage}
        </p>
      )}
      {problems.slice(0, problemsMax).map(({ subject, message, isOutOfSpace }) => (
        <p key={message} className={styles.reason}>
          <b>{subject}</b>
          {message} {isOutOfSpace && storage}
        </p>
      ))}
    </div>
  );
}
