/** Decides how the upload of a file begins: with a comparison, in parts, whole, or in a group with other small files. */
import { fitsPutFiles, must, packedFileBytesMax } from "@holdfast/base";
import type { UploadBatch } from "./upload-folders.ts";
import type { PutWhole, UploadEffect, UploadItem } from "./upload-item.ts";
import { retriesMax } from "./upload-retries.ts";

/** Smaller files are not compared with the stored file first, because uploading them is faster than a lookup. */
const comparedFirstBytesMin = 64 * 1024;

/** The members of a group are chosen from this many files at the front of the queue. */
export const groupCandidatesMax = 512;

type FirstRequest = Extract<UploadEffect, { kind: "compare" | "findStoredParts" | "start" | "putWhole" }>;

/** Returns the request with which a waiting file begins. `isInParts` applies unless the file has been sent before. */
export function firstRequestOf(item: UploadItem, batch: UploadBatch, isInParts: boolean): FirstRequest {
  const parentId = must(batch.folders.get(item.folderPath), "a queued item's folder is ready").entryId;
  if (item.comparison === "due" || isLikelyStored(item, batch)) return { kind: "compare", item, parentId };
  if (item.isResumed) return { kind: "findStoredParts", item };
  return { kind: (item.sent?.isInParts ?? isInParts) ? "start" : "putWhole", item, parentId };
}

/** Whether to compare a file with the stored file first, so that dropping a folder again does not re-upload it. */
function isLikelyStored(item: UploadItem, batch: UploadBatch): boolean {
  const isFresh = item.comparison === "none" && item.sent === undefined && !item.isResumed && item.choice === "ask";
  return isFresh && item.sizeBytes >= comparedFirstBytesMin && batch.hasTakenName;
}

/** Whether a file may share a request. The last automatic retry is sent alone, so that one file cannot make others fail. */
export function mayJoinGroup(request: FirstRequest): request is PutWhole {
  const { kind, item } = request;
  return kind === "putWhole" && !item.isEncrypted && item.sizeBytes <= packedFileBytesMax && item.attempt < retriesMax;
}

/**
 * Chooses the files for one request from those that are already waiting, so that no file waits for others. Returns
 * undefined if they are so few that each can have its own request.
 */
export function chooseGroup(
  waiting: readonly FirstRequest[],
  limits: { readonly requestsMax: number; readonly groupFilesMax: number },
): readonly PutWhole[] | undefined {
  const candidates = waiting.filter(mayJoinGroup);
  if (candidates.length <= limits.requestsMax || limits.groupFilesMax < 2) return undefined;
  let contentBytes = 0;
  return candidates
    .slice(0, limits.groupFilesMax)
    .filter(({ item }, position) => fitsPutFiles(position + 1, (contentBytes += item.sizeBytes)));
}
