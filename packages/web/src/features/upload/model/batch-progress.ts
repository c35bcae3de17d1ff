import { formatBytes } from "@holdfast/base";
import { formatCount, formatItems } from "../../../lib/format.ts";
import { isFinished, topFolderOf, type UploadItem } from "./upload-item.ts";

/** The progress of a batch, with everything that is needed to describe it after its page was closed. */
export interface BatchProgress {
  /** Dropped files and folders that are not complete; a folder's name ends with "/". At most `namesMax`. */
  readonly names: readonly string[];
  /** The number of incomplete files and folders that did not fit into `names`. */
  readonly moreCount: number;
  readonly doneCount: number;
  readonly totalCount: number;
  /** False while the dropped folders are still being read. */
  readonly isCounted: boolean;
  /** This is set if the only thing missing is the rest of one partly uploaded file. */
  readonly lastFile?: { readonly storedBytes: number; readonly sizeBytes: number };
}

const namesMax = 100;

/** The name under which an item was dropped; a folder's ends with "/". */
export function droppedName(item: UploadItem): string {
  return item.folderPath === "" ? item.name : `${topFolderOf(item)}/`;
}

/**
 * Returns the progress of a batch, or undefined if it is complete. `earlierCount` is the number of files that were
 * uploaded before a reload and are not among the items.
 */
export function progressOf(
  items: readonly UploadItem[],
  { isCounted, earlierCount }: { readonly isCounted: boolean; readonly earlierCount: number },
): BatchProgress | undefined {
  const open = items.filter((item) => !isFinished(item));
  if (isCounted && open.length === 0) return undefined;
  const names = [...new Set((isCounted ? open : items).map(droppedName))];
  // If only one folder is incomplete, the counts refer to that folder.
  const isOneFolder = names.length === 1 && names[0]?.endsWith("/") === true;
  const counted = isOneFolder ? items.filter((item) => droppedName(item) === names[0]) : items;
  const doneCount = earlierCount + counted.filter(({ status }) => status === "done" || status === "identical").length;
  const last = open.length === 1 && isCounted ? open[0] : undefined;
  const isHalfSent = last !== undefined && last.folderPath === "" && last.storedBytes > 0;
  return {
    names: names.slice(0, namesMax),
    moreCount: Math.max(0, names.length - namesMax),
    doneCount,
    totalCount: doneCount + open.length,
    isCounted,
    ...(isHalfSent ? { lastFile: { storedBytes: last.storedBytes, sizeBytes: last.sizeBytes } } : {}),
  };
}

/** For example "The upload of Manual stopped at 63 of 300 files". */
export function describeStop({ names, moreCount, doneCount, totalCount, isCounted, lastFile }: BatchProgress): string {
  const first = (names[0] ?? "files").replace(/\/$/, "");
  const otherCount = names.length - 1 + moreCount;
  const stopped = `The upload of ${otherCount > 0 ? `${first} and ${formatCount(otherCount)} more` : first} stopped`;
  if (lastFile !== undefined)
    return `${stopped} at ${formatBytes(lastFile.storedBytes)} of ${formatBytes(lastFile.sizeBytes)}`;
  if (totalCount <= 1) return `${stopped} before it was stored`;
  return `${stopped} at ${formatCount(doneCount)} of ${isCounted ? "" : "at least "}${formatItems(totalCount, "file")}`;
}
