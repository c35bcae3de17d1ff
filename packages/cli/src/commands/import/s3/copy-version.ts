/** Copies one version or delete marker from the source to Holdfast. */
import { hash } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";
import { ignoringKinds, packedFileBytesMax } from "@holdfast/base";
import type { Limit } from "@holdfast/runtime";
import type { FileProgress } from "../../../progress.ts";
import { FinalError, withRetries } from "../../../transfer/retry.ts";
import { ContentCheck, type CheckedContent } from "./content-check.ts";
import type { Lock, SourceItem } from "./plan.ts";
import {
  hasTags,
  lockOf,
  readPartSizes,
  readTags,
  readVersion,
  storedHeadersOf,
  streamVersion,
  type NamedValue,
} from "./source-objects.ts";
import type { Source } from "./source.ts";
import { batchedBytesMax, type Target } from "./target.ts";
import { uploadParts } from "./upload-object.ts";

/** The two sides of an import, and the limits that bound its connections and its memory. */
export interface Copier {
  readonly source: Source;
  readonly target: Target;
  readonly signal: AbortSignal;
  /** These limit the requests for small objects, the medium objects in memory, and the uploads in parts. */
  readonly limits: Readonly<Record<"requests" | "medium" | "large", Limit>>;
}

/** One item to copy. */
export interface Copy {
  readonly item: SourceItem;
  /** See `holdfast.model.v1.ImportTerms`. */
  readonly ifNewestId: bigint;
  /** Is called when the transfer begins. */
  readonly startProgress: () => FileProgress;
}

/** A version that is now in Holdfast. */
export interface Copied {
  readonly itemId: bigint;
  readonly content: CheckedContent;
  /** The headers of the source's response. */
  readonly headers: IncomingHttpHeaders;
}

/** Adds a delete marker, and returns its id. Errors: those of `Target.store`. */
export function copyMarker({ target }: Copier, copy: Omit<Copy, "startProgress">): Promise<bigint> {
  return target.store({ version: { key: copy.item.key, terms: termsOf(copy) }, isDeleteMarker: true });
}

/**
 * Copies a version. It becomes visible only after its content has been verified. Errors: checksumMismatch,
 * `SourceChangedError`, versionConflict (the key has changed in Holdfast), and the refusals of both sides.
 */
export function copyVersion(copier: Copier, copy: Copy): Promise<Copied> {
  const { limits, signal } = copier;
  const { sizeBytes } = copy.item;
  if (sizeBytes > batchedBytesMax) return limits.large(() => copyInParts(copier, copy), signal);
  return sizeBytes > packedFileBytesMax
    ? limits.medium(() => copyInBatch(copier, copy), signal)
    : copyInBatch(copier, copy);
}

async function copyInBatch({ source, target, limits, signal }: Copier, copy: Copy): Promise<Copied> {
  const { item } = copy;
  const download = async () => {
    const partSizes = await readPartSizes(source, item, signal);
    const read = await untilVerified(async () => {
      const { headers, body } = await readVersion(source, item);
      const check = new ContentCheck(item, headers, partSizes);
      await check.add(body);
      return { headers, body, content: await check.finish() };
    });
    return { ...read, tags: hasTags(read.headers) ? await readTags(source, item) : [] };
  };
  const { headers, body, content, tags } = await limits.requests(download, signal);
  copy.startProgress().add(body.length);
  const version = versionOf(target, copy, { headers, tags, content });
  return {
    itemId: await target.store({ version, content: body, sha256: hash("sha256", body, "buffer") }),
    content,
    headers,
  };
}

async function copyInParts({ source, target, signal }: Copier, copy: Copy): Promise<Copied> {
  const { item } = copy;
  const progress = copy.startProgress();
  const { headers } = await readVersion(source, item, { method: "HEAD" });
  const tags = hasTags(headers) ? await readTags(source, item) : [];
  const partSizes = await readPartSizes(source, item, signal);
  const planned = versionOf(target, copy, { headers, tags, content: { etag: "unknown", parts: [] } });
  const { uploadId, storedParts } = await target.call("startObjectUpload", { version: planned });
  const upload = { key: item.key, uploadId, sizeBytes: item.sizeBytes, storedParts };
  let check = new ContentCheck(item, headers, partSizes);
  let countedBytes = 0;
  // The whole object is read even if some parts are already stored, because only the whole can be verified.
  async function* read(): AsyncGenerator<Uint8Array> {
    check = new ContentCheck(item, headers, partSizes);
    progress.add(-countedBytes);
    countedBytes = 0;
    for await (const piece of streamVersion(source, item)) {
      await check.add(piece);
      progress.add(piece.length);
      countedBytes += piece.length;
      yield piece;
    }
  }
  try {
    const { content, partSha256s } = await untilVerified(async () => ({
      partSha256s: await uploadParts(target, upload, read, signal),
      content: await check.finish(),
    }));
    const version = versionOf(target, copy, { headers, tags, content });
    const { itemId } = await target.call("completeObjectUpload", { uploadId, version, partSha256s });
    return { itemId, content, headers };
  } catch (error) {
    // After other errors, the upload is kept so that the next run can resume it.
    if (error instanceof FinalError)
      await withRetries(() => target.session.drive.abortUpload({ uploadId }), signal).catch(ignoringKinds("notFound"));
    throw error;
  }
}

/**
 * Downloads a version again if it fails its check. A doubtful ETag is accepted if both downloads are identical. Errors:
 * checksumMismatch.
 */
async function untilVerified<T extends { readonly content: CheckedContent }>(download: () => Promise<T>): Promise<T> {
  const isAccepted = ({ content }: T) => content.verdict === "verified" || content.verdict === "unverifiable";
  const first = await download();
  if (isAccepted(first)) return first;
  const second = await download();
  const isRepeated = second.content.verdict === "doubtful" && second.content.digest === first.content.digest;
  if (isAccepted(second) || isRepeated) return second;
  throw new FinalError("checksumMismatch", "The content was downloaded twice, and failed its check both times.");
}

function termsOf({ item, ifNewestId }: Omit<Copy, "startProgress">) {
  return { originalAtMs: BigInt(item.modifiedAtMs), ifNewestId };
}

interface Described {
  readonly headers: IncomingHttpHeaders;
  readonly tags: NamedValue[];
  readonly content: Pick<CheckedContent, "etag" | "checksum" | "parts">;
}

function versionOf(target: Target, copy: Copy, { headers, tags, content: { etag, checksum, parts } }: Described) {
  const { key } = copy.item;
  const originId = copy.item.originId + target.originSuffix;
  // Folders can't be locked in Holdfast.
  const lock = key.endsWith("/") ? undefined : lockOf(headers);
  const metadata = { headers: storedHeadersOf(headers), tags, parts, ...(checksum && { checksum }) };
  return { key, originId, terms: termsOf(copy), etag, metadata, ...(lock && { lock: lockMessageOf(lock) }) };
}

/** Converts a lock to the fields of `holdfast.model.v1.ObjectLock`. */
export function lockMessageOf({ retentionMode, retainUntilMs = 0, hasLegalHold = false }: Lock) {
  return { hasLegalHold, ...(retentionMode !== undefined && { retentionMode, retainUntilMs: BigInt(retainUntilMs) }) };
}
