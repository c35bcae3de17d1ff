/** Tracks the batches that are still being uploaded, and saves their progress in case the page is closed. */
import type { UploadOffer } from "../../lib/upload-port.ts";
import { progressOf, type MissingFile } from "./model/batch-progress.ts";
import { isFinished } from "./model/upload-item.ts";
import type { UploadQueue } from "./model/upload-queue.ts";
import type { BatchLog } from "./saved-batches.ts";

/** A batch that is not complete. */
export interface OpenBatch {
  /** An upload into a vault has none, because the browser must not store its names or files. */
  readonly log: BatchLog | undefined;
  /** The number of files that were uploaded before the page was reloaded. */
  readonly earlierCount: number;
  /** The files that the user must choose again, because the page was closed before they had been copied. */
  readonly missing?: readonly MissingFile[];
  readonly replaced?: UploadOffer["replaced"];
  /** Whether all files of the batch have been added to the queue. */
  isCounted: boolean;
}

/** The incomplete batches, by batch id. */
export const openBatches = new Map<number, OpenBatch>();

/** Whether the user has left the page. */
let isClosed = false;

/** Records whether the user has left the page, and saves the batches with that state. */
export function setClosed(queue: UploadQueue, isClosedNow: boolean): void {
  isClosed = isClosedNow;
  saveBatches(queue);
}

/** Deletes everything that the browser has stored about a batch. */
export function forgetOpenBatch(batchId: number): void {
  openBatches.get(batchId)?.log?.end(undefined);
  openBatches.delete(batchId);
}

/** Saves the progress of open batches, and deletes the records of complete ones. */
export function saveBatches(queue: UploadQueue): void {
  if (openBatches.size === 0) return;
  const itemsByBatch = Map.groupBy(queue.items.values(), (item) => item.batchId);
  for (const [batchId, open] of openBatches) {
    const items = itemsByBatch.get(batchId) ?? [];
    const progress = progressOf(items, open);
    const unfinished = new Set(items.filter((item) => !isFinished(item)).map(({ id }) => id));
    open.log?.releaseCopies((itemId) => unfinished.has(itemId));
    if (progress !== undefined && (unfinished.size > 0 || !open.isCounted)) open.log?.save(progress, isClosed);
    else {
      open.log?.end(progress);
      openBatches.delete(batchId);
    }
  }
}
