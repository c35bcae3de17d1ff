/** Creates the names and contents of the benchmark's files, using almost none of the client's processor time. */
import { createHash, randomBytes, randomInt } from "node:crypto";

export interface Content {
  /** Pieces of 1 MiB, of which the last may be shorter. */
  readonly pieces: readonly Uint8Array[];
  readonly sizeBytes: number;
  /** The ETag that S3 must give the file, including its quotes. It is checked only if it is known. */
  readonly etag?: string;
}

export const mebibyte = 2 ** 20;
const noise = randomBytes(32 * mebibyte);

/** Returns incompressible content. It is unique, because Garage stores identical blocks only once. */
export function newContent(sizeBytes: number): Content {
  const pieces = Array.from({ length: Math.ceil(sizeBytes / mebibyte) }, (_, position) => {
    const start = randomInt(noise.length - mebibyte);
    return noise.subarray(start, start + Math.min(mebibyte, sizeBytes - position * mebibyte));
  });
  return { pieces, sizeBytes };
}

/** Adds the ETag. Computing an MD5 is slow, so do not call this function during a measurement. */
export function withEtag(content: Content): Content {
  const md5 = content.pieces.reduce((hash, piece) => hash.update(piece), createHash("md5"));
  return { ...content, etag: `"${md5.digest("hex")}"` };
}

/** Returns a random file name. */
export function newName(): string {
  return `${randomInt(2 ** 47).toString(36)}.bin`;
}
