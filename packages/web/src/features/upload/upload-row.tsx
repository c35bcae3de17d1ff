import { useNavigate } from "@tanstack/react-router";
import { Check, CircleAlert, Pause, Play, RotateCcw, X } from "lucide-react";
import type { ReactNode } from "react";
import { isLinkPage } from "../../lib/base-path.ts";
import { formatSize } from "../../lib/format.ts";
import { t } from "../../lib/i18n.ts";
import { Button, IconButton } from "../../ui/button.tsx";
import { isOffline } from "../../ui/chrome-store.ts";
import { TypeTile } from "../../ui/type-tile.tsx";
import { LocalThumbnail } from "./local-thumbnail.tsx";
import { sentBytes, type UploadItem, type UploadStatus } from "./model/upload-item.ts";
import { summarize, type PanelRow, type UploadSummary } from "./model/upload-summary.ts";
import { changeItems, fileOf, uploadQueue } from "./upload-engine.ts";
import styles from "./upload-panel.module.css";

const words: Readonly<Record<Exclude<UploadStatus, "uploading" | "done">, string>> = {
  waiting: t("Waiting"),
  comparing: t("Comparing…"),
  finishing: t("Finishing…"),
  retrying: t("Retrying soon"),
  paused: t("Paused"),
  asking: t("File already exists"),
  failed: t("Not uploaded"),
  identical: t("An identical file already exists"),
  skipped: t("Skipped"),
  cancelled: t("Cancelled"),
};

/**
 * Shows a file or a dropped folder in the upload panel. The row renders on every update of the panel, because the queue
 * changes items in place and React cannot detect those changes.
 */
export function UploadRow({ row, top }: { readonly row: PanelRow; readonly top: number }): ReactNode {
  const { folderName, items } = row;
  const [first] = items;
  const name = folderName || first.name;
  const summary = summarize(items);
  const hasBar = (summary.moving > 0 || summary.paused > 0) && (folderName !== "" || first.status !== "waiting");
  return (
    <li
      className={styles.row}
      style={{ transform: `translateY(${top}px)` }}
      data-status={first.status}
      data-name={name}
    >
      {folderName === "" ? <LocalThumbnail file={fileOf(first)} /> : <TypeTile entry={{ kind: "folder", name }} />}
      <div className={styles.words}>
        <p className={styles.name} title={name}>
          {name}
        </p>
        <p className={summary.failed > 0 ? styles.problem : styles.detail}>
          {folderName === "" ? describeFile(first) : describeFolder(summary, first)}
        </p>
        {hasBar && <ProgressBar label={t("Upload of {name}", { name })} summary={summary} />}
      </div>
      <RowButtons row={row} name={name} summary={summary} />
    </li>
  );
}

interface ProgressBarProps {
  readonly label: string;
  readonly summary: UploadSummary;
}

/** Shows the percentage of bytes that have been sent. */
export function ProgressBar({ label, summary }: ProgressBarProps): ReactNode {
  const percent = summary.totalBytes === 0 ? 0 : (summary.sentBytes / summary.totalBytes) * 100;
  return (
    <div
      className={styles.bar}
      role="progressbar"
      aria-label={label}
      aria-valuenow={Math.round(percent)}
      aria-valuemin={0}
      aria-valuemax={100}
    >
      <div style={{ width: `${percent}%` }} />
    </div>
  );
}

function describeFile(item: UploadItem): string {
  if (item.status === "uploading")
    return t("{done} of {total}", { done: formatSize(sentBytes(item)), total: formatSize(item.sizeBytes) });
  return item.status === "done" ? formatSize(item.sizeBytes) : describeStatus(item.status);
}

function describeStatus(status: keyof typeof words): string {
  return status === "retrying" && isOffline() ? t("Waiting for a connection") : words[status];
}

/** Describes the progress of a dropped folder. `first` is its most active file. */
function describeFolder({ total, done, identical, failed }: UploadSummary, first: UploadItem): string {
  const arrived = done + identical;
  if (arrived === total)
    return total === 0 ? words.skipped : t("{count, plural, one {# file} other {# files}}", { count: total });
  const count = t("{done, number} of {total, plural, one {# file} other {# files}}", { done: arrived, total });
  if (failed > 0) return `${count} · ${t("{count, plural, one {# file} other {# files}} failed", { count: failed })}`;
  if (first.status === "retrying" || first.status === "paused") return `${count} · ${describeStatus(first.status)}`;
  return first.status === "waiting" ? count : `${count} · ${first.name}`;
}

interface RowButtonsProps {
  readonly row: PanelRow;
  readonly name: string;
  readonly summary: UploadSummary;
}

function RowButtons({ row: { folderName, items }, name, summary }: RowButtonsProps): ReactNode {
  const navigate = useNavigate();
  const { total, done, identical, failed, moving, paused } = summary;
  const isOver = done + identical === total;
  const folder = folderName === "" ? undefined : uploadQueue().batches.get(items[0].batchId)?.folders.get(folderName);
  return (
    <div className={styles.buttons}>
      {folder?.state === "ready" && !isLinkPage && (
        <Button
          look="quiet"
          className={styles.show ?? ""}
          aria-label={t("Show {name}", { name })}
          onClick={() => void navigate({ to: "/f/$folderId", params: { folderId: String(folder.entryId) } })}
        >
          {t("Show")}
        </Button>
      )}
      {isOver && total > 0 && <Check size={18} className={styles.done} aria-label={t("Uploaded")} role="img" />}
      {failed > 0 && folderName === "" && (
        <CircleAlert size={18} className={styles.failed} aria-label={t("Failed")} role="img" />
      )}
      {moving > 0 && (
        <IconButton label={t("Pause {name}", { name })} onClick={() => changeItems(items, "pause")}>
          <Pause size={16} />
        </IconButton>
      )}
      {moving === 0 && paused > 0 && (
        <IconButton label={t("Resume {name}", { name })} onClick={() => changeItems(items, "resume")}>
          <Play size={16} />
        </IconButton>
      )}
      {moving + paused === 0 && failed > 0 && (
        <IconButton label={t("Retry {name}", { name })} onClick={() => changeItems(items, "retry")}>
          <RotateCcw size={16} />
        </IconButton>
      )}
      {!isOver && (
        <IconButton label={t("Cancel {name}", { name })} onClick={() => changeItems(items, "cancel")}>
          <X size={16} />
        </IconButton>
      )}
    </div>
  );
}
