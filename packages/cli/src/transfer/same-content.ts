import { hash } from "node:crypto";
import { constants } from "node:fs";
import { open, type FileHandle } from "node:fs/promises";
import { equalBytes, type ChunkDigest } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { matchesDigest, startChunkHash, type ChunkHash } from "@holdfast/runtime/hashes";
import { locally } from "../local/local-failure.ts";
import type { Session } from "../session.ts";
import { readerOfFile } from "./byte-reader.ts";
import { withRetries } from "./retry.ts";

/** The length and hash of a range of a file's bytes. The ranges in a list are consecutive. */
export interface HashedRange {
  readonly lengthBytes: number;
  readonly sha256: ChunkDigest;
}

/** Returns the length and the SHA-256 of some bytes. */
export function hashedRange(bytes: Uint8Array): HashedRange {
  return { lengthBytes: bytes.length, sha256: hash("sha256", bytes, "buffer") };
}

/** Compares content that arrives in pieces with the hashes of its ranges. */
export class RangeVerifier {
  readonly #ranges: readonly HashedRange[];
  #hash: ChunkHash | undefined;
  #position = 0;
  #hashedBytes = 0;
  #hasMismatch = false;

  /** No range may be empty. */
  constructor(ranges: readonly HashedRange[]) {
    this.#ranges = ranges;
  }

  /** Whether the content so far consists of exactly the expected ranges. */
  get isMatch(): boolean {
    return !this.#hasMismatch && this.#position === this.#ranges.length;
  }

  update(piece: Uint8Array): void {
    for (let rest = piece; rest.length > 0;) {
      const range = this.#ranges[this.#position];
      if (range === undefined) return void (this.#hasMismatch = true);
      const taken = rest.subarray(0, range.lengthBytes - this.#hashedBytes);
      this.#hash ??= startChunkHash(range.sha256);
      this.#hash.update(taken);
      this.#hashedBytes += taken.length;
      rest = rest.subarray(taken.length);
      if (this.#hashedBytes < range.lengthBytes) return;
      this.#hasMismatch ||= !equalBytes(this.#hash.digest(), range.sha256);
      [this.#hash, this.#hashedBytes] = [undefined, 0];
      this.#position++;
    }
  }
}

/**
 * Whether the first bytes of a file match the hashes in `ranges`. Throws a disk error if reading fails, or
 * `precondition` if the file shrinks while it is being read.
 */
export async function beginsWith(file: FileHandle, ranges: readonly HashedRange[]): Promise<boolean> {
  const reader = readerOfFile(file, (await file.stat()).size);
  for (const { lengthBytes, sha256 } of ranges)
    if (!matchesDigest([await reader.read(lengthBytes)], sha256)) return false;
  return true;
}

/**
 * Whether a local file has the same content as a remote one. It compares hashes, so nothing is downloaded. Disk and
 * server errors are passed on.
 */
export async function hasSameContent(
  { session, signal }: { readonly session: Session; readonly signal: AbortSignal },
  localPath: Buffer,
  { entryId, versionId, sizeBytes }: Entry,
): Promise<boolean> {
  // Use O_NONBLOCK, because if the path is a named pipe, `open` would otherwise wait for a writer.
  const file = await locally(localPath, "read", () => open(localPath, constants.O_RDONLY | constants.O_NONBLOCK));
  try {
    if ((await file.stat()).size !== Number(sizeBytes)) return false;
    const request = { entryId, versionId, acceptsBlake3: true };
    const { ranges } = await withRetries(() => session.drive.getFileHashes(request, { signal }), signal);
    return await locally(localPath, "read", () => beginsWith(file, ranges));
  } finally {
    await file.close();
  }
}
