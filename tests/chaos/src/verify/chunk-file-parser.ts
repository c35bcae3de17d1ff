import { createHash } from "node:crypto";
import { createBLAKE3 } from "hash-wasm";

/**
 * An independent parser for chunk files, based only on docs/reference/formats/chunk-file.md. It shares no code with the
 * product, so the two implementations cannot inherit the same bug.
 */
export interface ParsedChunk {
  /** 16 hex digits. */
  readonly chunkId: string;
  readonly generation: number;
  readonly lengthBytes: number;
  /** The SHA-256 of the data in hex, regardless of the footer's algorithm. */
  readonly sha256: string;
  readonly clusterId: string;
}

const blockBytes = 65_536;
const footerBytes = 128;
const magic = Buffer.from("HFCHUNK\n", "latin1");
const blake3 = await createBLAKE3();

/** Returns a hash in hex, or undefined if the format has no algorithm with this number. */
export function hashWith(algorithm: number, data: Uint8Array): string | undefined {
  if (algorithm === 0) return createHash("sha256").update(data).digest("hex");
  return algorithm === 1 ? blake3.init().update(data).digest() : undefined;
}

/** Parses a file. Returns a message if it is malformed. */
export function parseChunkFile(file: Buffer): ParsedChunk | string {
  if (file.length < footerBytes + 5) return `${file.length} bytes are too few`;
  const footer = file.subarray(file.length - footerBytes);
  if (!footer.subarray(0, 8).equals(magic)) return "no magic";
  if (crc32(footer.subarray(0, 124)) !== footer.readUInt32BE(124)) return "the footer's checksum is wrong";
  if (footer.readUInt16BE(8) !== 1) return `format version ${footer.readUInt16BE(8)}`;
  if (footer.readUInt8(11) !== 0 || footer.readBigUInt64BE(116) !== 0n) return "reserved bytes are not zero";
  if (footer.readUInt32BE(12) !== blockBytes) return `blocks of ${footer.readUInt32BE(12)} bytes`;
  const lengthBytes = footer.readUInt32BE(28);
  const blocks = Math.ceil(lengthBytes / blockBytes);
  if (file.length !== lengthBytes + 4 * blocks + footerBytes)
    return `${file.length} bytes do not fit a length of ${lengthBytes}`;
  const table = file.subarray(lengthBytes, lengthBytes + 4 * blocks);
  if (crc32(table) !== footer.readUInt32BE(112)) return "the table's checksum is wrong";
  for (let block = 0; block < blocks; block++) {
    const data = file.subarray(block * blockBytes, Math.min((block + 1) * blockBytes, lengthBytes));
    if (crc32(data) !== table.readUInt32BE(4 * block)) return `block ${block} is damaged`;
  }
  const content = file.subarray(0, lengthBytes);
  if (hashWith(footer.readUInt8(10), content) !== footer.toString("hex", 32, 64)) return "the hash is wrong";
  return {
    chunkId: footer.subarray(16, 24).toString("hex"),
    generation: footer.readUInt32BE(24),
    lengthBytes,
    sha256: createHash("sha256").update(content).digest("hex"),
    clusterId: footer.subarray(64, 112).toString("latin1").replace(/\0+$/, ""),
  };
}

/** CRC-32 is implemented here so that the check is independent of zlib, which the product uses. */
const crcTable = Uint32Array.from({ length: 256 }, (_, byte) => {
  let value = byte;
  for (let bit = 0; bit < 8; bit++) value = value & 1 ? (value >>> 1) ^ 0xedb88320 : value >>> 1;
  return value >>> 0;
});

/** CRC-32 (ISO-HDLC). */
export function crc32(bytes: Uint8Array): number {
  let crc = 0xffffffff;
  for (const byte of bytes) crc = (crcTable[(crc ^ byte) & 0xff] ?? 0) ^ (crc >>> 8);
  return (crc ^ 0xffffffff) >>> 0;
}
