import { constants } from "node:fs";
import { open } from "node:fs/promises";
import type { Readable } from "node:stream";
import { HoldfastError, keptModifiedAtMs, toHex } from "@holdfast/base";
import { displayPath } from "../local/escaped-name.ts";
import { locally } from "../local/local-failure.ts";
import type { FileProgress } from "../progress.ts";
import type { Session } from "../session.ts";
import { type ByteReader, readerOfFile, readerOfStream } from "./byte-reader.ts";
import { BodyRefusedError, readAll, sendBytes } from "./http-bytes.ts";
import { withRetries } from "./retry.ts";
import { beginsWith, hashedRange, type HashedRange } from "./same-content.ts";
import { openUploadMemory } from "./upload-memory.ts";
import { putInParts, requestIdFor, type Upload, type UploadTarget } from "./upload-parts.ts";

/** Smaller files are uploaded in a single request. */
const singleRequestMaxBytes = 8 * 1024 * 1024;

/**
 * Uploads a local file. A small file is sent in one request. A larger file is sent in parts, which survive the loss of
 * a gateway or master. If such an upload is interrupted (see `isInterruption`), the next call for the same file sends
 * only the missing parts. Throws the server's errors, or `precondition` if the file changes while it is being read. A
 * changed file is stored only if it still begins with the bytes that were read, as a growing log does.
 */
export async function uploadFile(
  session: Session,
  localPath: Buffer,
  target: UploadTarget & { readonly progress: FileProgress },
): Promise<void> {
  const onDisk = <T>(work: () => Promise<T>): Promise<T> => locally(localPath, "read", work);
  // O_NONBLOCK, because opening a pipe would wait for its writer.
  const file = await onDisk(() => open(localPath, constants.O_RDONLY | constants.O_NONBLOCK));
  try {
    const before = await file.stat();
    const reader = readerOfFile(file, before.size);
    const source: ByteReader = { ...reader, read: (lengthBytes) => onDisk(() => reader.read(lengthBytes)) };
    const onStored = (bytes: number): void => target.progress.add(bytes);
    const modifiedAtMs = keptModifiedAtMs(before.mtimeMs);
    const memory = openUploadMemory({
      server: session.profile.server,
      parentId: target.parentId,
      name: target.name,
      conflict: target.conflict,
      localPath,
      sizeBytes: before.size,
      modifiedAtMs,
    });
    const changed = `${displayPath(localPath)} was modified during the upload.`;
    const requireUnchanged = async (ranges: readonly HashedRange[]): Promise<void> => {
      // Programs can set the modification time back, but not the ctime.
      if ((await file.stat()).ctimeMs === before.ctimeMs || (await onDisk(() => beginsWith(file, ranges)))) return;
      throw new HoldfastError(
        "precondition",
        `${changed} It was not stored. Upload it again when it has stopped changing.`,
      );
    };
    await upload({ session, target, onStored, modifiedAtMs, memory, requireUnchanged }, source);
    target.progress.done();
    const after = await file.stat();
    if (before.size === after.size && before.mtimeMs === after.mtimeMs) return;
    throw new HoldfastError(
      "precondition",
      `${changed} The stored file may be incomplete. Upload it again when it has stopped changing.`,
    );
  } finally {
    await file.close();
  }
}

/** Uploads a stream of unknown length (`put -`). */
export async function uploadStream(session: Session, source: Readable, target: UploadTarget): Promise<void> {
  await upload({ session, target, onStored: () => undefined }, readerOfStream(source));
}

/** If a proxy refuses a request as too large, the data is sent again in smaller ones. */
async function upload(work: Upload, source: ByteReader): Promise<void> {
  const { bodyLimit } = work.session;
  for (;;) {
    const whole = await readWhole(source, Math.min(singleRequestMaxBytes, bodyLimit.bytesMax));
    try {
      return await (whole === undefined ? putInParts(work, source) : putWhole(work, whole));
    } catch (error) {
      if (!(error instanceof BodyRefusedError) || !bodyLimit.lower(error.bodyBytes)) throw error;
      if (whole !== undefined) source.unread(whole);
    }
  }
}

/** Returns the rest of a source if it is at most `bytesMax`; otherwise reads nothing and returns undefined. */
async function readWhole(source: ByteReader, bytesMax: number): Promise<Uint8Array | undefined> {
  if (source.sizeBytes !== undefined && source.sizeBytes > bytesMax) return undefined;
  const bytes = await source.read(bytesMax + 1);
  if (bytes.length <= bytesMax) return bytes;
  source.unread(bytes);
  return undefined;
}

async function putWhole(work: Upload, bytes: Uint8Array): Promise<void> {
  const { session, target, onStored, modifiedAtMs } = work;
  const range = hashedRange(bytes);
  await work.requireUnchanged?.([range]);
  const query = new URLSearchParams({ parent: String(target.parentId), name: target.name, conflict: target.conflict });
  const headers = {
    "X-Content-SHA256": toHex(range.sha256),
    "Idempotency-Key": requestIdFor(target, range.sha256),
    ...(modifiedAtMs === undefined ? {} : { "X-Modified-At-Ms": String(modifiedAtMs) }),
  };
  const path = `/api/v1/files?${query}`;
  await withRetries(
    async () =>
      readAll(await sendBytes(session.profile, { method: "PUT", path, headers, body: bytes, signal: target.signal })),
    target.signal,
  );
  onStored(bytes.length);
}
