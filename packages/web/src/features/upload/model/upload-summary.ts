import { t } from "../../../lib/i18n.ts";
import { formatNames } from "../../sharing/model/names.ts";
import { isFinished, sentBytes, topFolderOf, type UploadItem, type UploadStatus } from "./upload-item.ts";

export interface UploadSummary {
  readonly total: number;
  readonly done: number;
  /** The number of files that already existed with the same content. */
  readonly identical: number;
  readonly failed: number;
  readonly asking: number;
  readonly paused: number;
  /** The number of items that are running or will run without any action by the user. */
  readonly moving: number;
  /**
   * The number of items in `moving` that have a name conflict and have not been compared yet. The user may still have
   * to make a decision about them.
   */
  readonly comparing: number;
  /** The size of all files except the identical ones. */
  readonly totalBytes: number;
  readonly sentBytes: number;
}

/** A line of the upload panel: one file, or a dropped folder with all files below it. */
export interface PanelRow {
  readonly key: string;
  /** The name of the dropped folder. It is empty if the row is a single file. */
  readonly folderName: string;
  /** The files of the row, with the most active file first. */
  readonly items: readonly [UploadItem, ...UploadItem[]];
}

/** A group of files that failed for the same reason. */
export interface UploadProblem {
  /** For example "a.jpg and 3 more". */
  readonly subject: string;
  readonly message: string;
  readonly isOutOfSpace: boolean;
}

/** The position of each status in the panel; lower numbers come first. */
const order: Readonly<Record<UploadStatus, number>> = {
  uploading: 0,
  comparing: 0,
  finishing: 0,
  retrying: 1,
  failed: 2,
  asking: 2,
  paused: 3,
  waiting: 4,
  done: 5,
  identical: 5,
  skipped: 5,
  cancelled: 5,
};

/** Counts the items by status, and adds up their sizes. Cancelled and skipped items are not counted. */
export function summarize(items: Iterable<UploadItem>): UploadSummary {
  const counts = { total: 0, done: 0, identical: 0, failed: 0, asking: 0, paused: 0, moving: 0, comparing: 0 };
  const bytes = { totalBytes: 0, sentBytes: 0 };
  for (const item of items) {
    const { status } = item;
    if (status === "cancelled" || status === "skipped") continue;
    counts.total += 1;
    if (
      status === "done" ||
      status === "identical" ||
      status === "failed" ||
      status === "asking" ||
      status === "paused"
    )
      counts[status] += 1;
    else {
      counts.moving += 1;
      if (item.comparison === "due") counts.comparing += 1;
    }
    if (status === "identical") continue;
    bytes.totalBytes += item.sizeBytes;
    bytes.sentBytes += sentBytes(item);
  }
  return { ...counts, ...bytes };
}

/**
 * Returns the panel's rows in this order: active, failed, queued, done. Finished rows are sorted newest first, and all
 * others oldest first. Single files with a name conflict are omitted, because the conflict table shows them.
 */
export function panelRows(items: Iterable<UploadItem>): PanelRow[] {
  const rows = new Map<string, PanelRow & { readonly items: [UploadItem, ...UploadItem[]] }>();
  for (const item of items) {
    const folderName = topFolderOf(item);
    if (item.status === "cancelled" || (item.status === "asking" && folderName === "")) continue;
    const key = folderName === "" ? `${item.id}` : `${item.batchId}/${folderName}`;
    const known = rows.get(key)?.items;
    if (known === undefined) rows.set(key, { key, folderName, items: [item] });
    else if (order[item.status] >= order[known[0].status]) known.push(item);
    else {
      known.push(known[0]);
      known[0] = item;
    }
  }
  const groups: PanelRow[][] = [[], [], [], [], [], []];
  for (const row of rows.values()) groups[order[row.items[0].status]]?.push(row);
  groups[order.done]?.reverse();
  return groups.flat();
}

/**
 * Groups failed files by reason. All out-of-space errors form one group, although their messages name different sizes.
 */
export function problemsOf(items: Iterable<UploadItem>): UploadProblem[] {
  const groups = new Map<string, { readonly first: UploadItem; moreCount: number }>();
  for (const item of items) {
    if (item.status !== "failed") continue;
    const reason = item.isOutOfSpace ? "" : item.problem;
    const known = groups.get(reason);
    if (known === undefined) groups.set(reason, { first: item, moreCount: 0 });
    else known.moreCount += 1;
  }
  return [...groups.values()].map(({ first: { name, problem, isOutOfSpace }, moreCount }) => {
    if (moreCount === 0) return { subject: name, message: problem, isOutOfSpace };
    if (!isOutOfSpace) return { subject: formatNames([name], moreCount + 1), message: problem, isOutOfSpace };
    // The message gives only the size of the first file, so the other files are mentioned in a separate sentence.
    const others = t("{count, plural, one {# other file} other {# other files}} did not fit either.", {
      count: moreCount,
    });
    return { subject: name, message: `${problem} ${others}`, isOutOfSpace };
  });
}

/** Returns the panel's title. While a dropped folder is being read, `preparing` is the number of files found so far. */
export function headlineOf(summary: UploadSummary, preparing: number | undefined): string {
  const { done, identical, moving, paused, total } = summary;
  const attentionCount = summary.failed + summary.asking;
  const uploaded = t("{count, plural, one {# file} other {# files}} uploaded", { count: done });
  if (preparing !== undefined && moving === 0)
    return t("Preparing {count, plural, one {# file} other {# files}}…", { count: preparing });
  if (moving > 0)
    return t("Uploading {position, number} of {total, plural, one {# file} other {# files}}", {
      position: done + identical + 1,
      total,
    });
  const attention = t("{count, plural, one {# file needs} other {# files need}} attention", { count: attentionCount });
  if (attentionCount > 0) return done === 0 ? attention : `${uploaded} · ${attention}`;
  if (paused > 0) return t("Paused · {count, plural, one {# file} other {# files}} left", { count: paused });
  return done === 0 ? t("Nothing to upload") : uploaded;
}

/** Whether closing the page would interrupt an upload. */
export function hasUnfinished(items: Iterable<UploadItem>): boolean {
  for (const item of items) if (!isFinished(item) && item.status !== "failed") return true;
  return false;
}
