import { formatCount, formatItems } from "../../../lib/format.ts";
import { isFinished, sentBytes, topFolderOf, type UploadItem, type UploadStatus } from "./upload-item.ts";

export interface UploadSummary {
  readonly total: number;
  readonly done: number;
  /** Files that were there already, with the same content. */
  readonly identical: number;
  readonly failed: number;
  readonly asking: number;
  readonly paused: number;
  /** Items that continue without the user. */
  readonly moving: number;
  /** The moving items that may still need a decision, because their name is taken and they are not compared yet. */
  readonly comparing: number;
  /** The size of all files except the identical ones. */
  readonly totalBytes: number;
  readonly sentBytes: number;
}

/** A line of the upload panel: one file, or a dropped folder with all files below it. */
export interface PanelRow {
  readonly key: string;
  /** Empty for a file. */
  readonly folderName: string;
  /** The files of the row, beginning with the most active one. */
  readonly items: readonly [UploadItem, ...UploadItem[]];
}

/** Files that failed for one reason. */
export interface UploadProblem {
  /** For example "a.jpg and 3 more". */
  readonly subject: string;
  readonly message: string;
  readonly isOutOfRoom: boolean;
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

/** Counts the items by status, and adds up their sizes. Cancelled and skipped items are left out. */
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
 * Rows in the order of the panel: active, failed, queued, done. Within a group the oldest comes first, but for done ones
 * the newest. Single files that need a decision are in a separate table.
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

/** Groups failed files by their reason. A lack of space is one reason, though each refusal has its own figures. */
export function problemsOf(items: Iterable<UploadItem>): UploadProblem[] {
  const groups = new Map<string, { readonly first: UploadItem; moreCount: number }>();
  for (const item of items) {
    if (item.status !== "failed") continue;
    const reason = item.isOutOfRoom ? "" : item.problem;
    const known = groups.get(reason);
    if (known === undefined) groups.set(reason, { first: item, moreCount: 0 });
    else known.moreCount += 1;
  }
  return [...groups.values()].map(({ first: { name, problem, isOutOfRoom }, moreCount }) => {
    if (moreCount === 0) return { subject: name, message: problem, isOutOfRoom };
    if (!isOutOfRoom) return { subject: `${name} and ${formatCount(moreCount)} more`, message: problem, isOutOfRoom };
    // The figures are those of the first file.
    const others = `${formatItems(moreCount, "other file")} did not fit either.`;
    return { subject: name, message: `${problem} ${others}`, isOutOfRoom };
  });
}

/** Returns the panel's title. While a dropped folder is being read, `preparing` is the number of files found so far. */
export function headlineOf(summary: UploadSummary, preparing: number | undefined): string {
  const { done, identical, moving, paused, total } = summary;
  const needed = summary.failed + summary.asking;
  const uploaded = `${formatItems(done, "file")} uploaded`;
  if (preparing !== undefined && moving === 0) return `Preparing ${formatItems(preparing, "file")}…`;
  if (moving > 0) return `Uploading ${formatCount(done + identical + 1)} of ${formatItems(total, "file")}`;
  const needs = `need${needed === 1 ? "s" : ""} you`;
  if (needed > 0) return done === 0 ? `${formatItems(needed, "file")} ${needs}` : `${uploaded} · ${needed} ${needs}`;
  if (paused > 0) return `Paused · ${formatItems(paused, "file")} left`;
  return done === 0 ? "Nothing to upload" : uploaded;
}

/** Whether closing the page would interrupt an upload. */
export function hasUnfinished(items: Iterable<UploadItem>): boolean {
  for (const item of items) if (!isFinished(item) && item.status !== "failed") return true;
  return false;
}
