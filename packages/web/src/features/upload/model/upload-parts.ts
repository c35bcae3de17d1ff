import { assert } from "@holdfast/base";
import type { UploadEffect, UploadItem, UploadParts } from "./upload-item.ts";

/** nginx's default limit for a request body. */
const nginxBodyBytes = 1024 * 1024;

/** Returns the request size to try next, after a reverse proxy has refused `refusedBytes` as too large. */
export function smallerBodyBytes(refusedBytes: number): number {
  return refusedBytes > nginxBodyBytes ? nginxBodyBytes : Math.floor(refusedBytes / 2);
}

/** Divides a file into parts. `storedParts` lists the parts that the server already has. */
export function cutIntoParts(
  item: UploadItem,
  answer: { readonly partSizeBytes: number; readonly storedParts?: readonly number[] },
): UploadParts {
  const { partSizeBytes } = answer;
  assert(partSizeBytes > 0, "the server says how large a part is");
  const count = Math.max(1, Math.ceil(item.sizeBytes / partSizeBytes));
  const stored = new Set((answer.storedParts ?? []).filter((part) => part < count));
  return { partSizeBytes, count, stored, next: 0, toResend: [] };
}

/** Returns the byte range of a part. The last part can be shorter than the others. */
export function partRange(
  item: UploadItem,
  { partSizeBytes }: Pick<UploadParts, "partSizeBytes">,
  part: number,
): { readonly offsetBytes: number; readonly lengthBytes: number } {
  const offsetBytes = part * partSizeBytes;
  return { offsetBytes, lengthBytes: Math.min(partSizeBytes, item.sizeBytes - offsetBytes) };
}

/** Returns the total size of the stored parts in bytes. */
export function storedLength(item: UploadItem, parts: UploadParts): number {
  let bytes = 0;
  for (const part of parts.stored) bytes += partRange(item, parts, part).lengthBytes;
  return bytes;
}

/** Returns the request for an active upload's next part, or for its commit. Returns undefined if neither is due. */
export function takePartRequest(item: UploadItem): Extract<UploadEffect, { kind: "putPart" | "commit" }> | undefined {
  const { parts } = item;
  if (parts === undefined || item.status !== "uploading") return undefined;
  const part = takeNextPart(parts);
  if (part !== undefined) return { kind: "putPart", item, part, ...partRange(item, parts, part) };
  return item.inFlight.size > 0 || parts.stored.size < parts.count ? undefined : { kind: "commit", item };
}

/** Returns the next part to send, failed parts first. Returns undefined if all parts are stored or in transit. */
function takeNextPart(parts: UploadParts): number | undefined {
  while (parts.next < parts.count && parts.stored.has(parts.next)) parts.next += 1;
  const failedPart = parts.toResend.shift();
  if (failedPart !== undefined) return failedPart;
  return parts.next < parts.count ? parts.next++ : undefined;
}
