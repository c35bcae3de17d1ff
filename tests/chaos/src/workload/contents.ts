import { createCipheriv, createHash } from "node:crypto";

/** The content of a file. Every file has unique content. */
export interface Content {
  readonly bytes: Buffer;
  /** The SHA-256 of the content, in hex. */
  readonly sha256: string;
}

/** The data that must be on disk for a file's content. */
export interface ContentInfo {
  readonly sizeBytes: number;
  /** The SHA-256 of each chunk in hex, in file order. */
  readonly chunkSha256s: readonly string[];
}

/** Creates pseudo-random data from a label. */
export function makeContent(label: string, sizeBytes: number): Content {
  const key = createHash("sha256").update(label).digest();
  const bytes = createCipheriv("aes-256-ctr", key, Buffer.alloc(16)).update(Buffer.alloc(sizeBytes));
  return { bytes, sha256: sha256Of(bytes) };
}

export function sha256Of(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}

/** Returns the first bytes of a file's content, which identify it in a pack. */
export function headOf(bytes: Buffer): string {
  return bytes.toString("hex", 0, 16);
}

/** Splits content into chunks of equal size; the last one can be shorter. */
export function infoOf(bytes: Buffer, chunkSizeBytes: number): ContentInfo {
  const chunkSha256s: string[] = [];
  for (let at = 0; at < bytes.length; at += chunkSizeBytes)
    chunkSha256s.push(sha256Of(bytes.subarray(at, at + chunkSizeBytes)));
  return { sizeBytes: bytes.length, chunkSha256s };
}
