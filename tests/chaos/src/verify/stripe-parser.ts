import { hashWith } from "./chunk-file-parser.ts";

/**
 * An independent parser and decoder for parity chunks, based only on docs/reference/formats/chunk-file.md. It shares no
 * code with the product, and uses another method: the textbook formulas of RAID 6, with tables of logarithms.
 */
export interface ParsedIndex {
  /** Ids are 16 hex digits, and hashes are in hex. */
  readonly data: readonly {
    readonly chunkId: string;
    readonly lengthBytes: number;
    readonly algorithm: number;
    readonly hash: string;
  }[];
  readonly parityIds: readonly string[];
  /** The number of parity bytes before the index. */
  readonly parityBytes: number;
}

/** Returns the index at the end of a chunk's data, or undefined if the chunk is not a parity chunk. */
export function parseStripeIndex(chunkId: string, chunk: Buffer): ParsedIndex | undefined {
  if (chunk.toString("latin1", chunk.length - 8) !== "HFSTRIPE") return undefined;
  const [dataCount = 0, parityCount = 0, position = 0] = chunk.subarray(-11);
  const parityBytes = chunk.length - 11 - 8 * parityCount - 44 * dataCount;
  if (parityBytes < 0) return undefined;
  const data = Array.from({ length: dataCount }, (_, number) => {
    const entry = chunk.subarray(parityBytes + 44 * number);
    return {
      algorithm: entry.readUInt8(0),
      chunkId: `00${entry.toString("hex", 1, 8)}`,
      lengthBytes: entry.readUInt32BE(8),
      hash: entry.toString("hex", 12, 44),
    };
  });
  const ids = chunk.subarray(parityBytes + 44 * dataCount);
  const parityIds = Array.from({ length: parityCount }, (_, number) => ids.toString("hex", 8 * number, 8 * number + 8));
  return parityIds[position] === chunkId ? { data, parityIds, parityBytes } : undefined;
}

/** Returns the ids of a stripe's members, with the data chunks first. */
export function memberIdsOf({ data, parityIds }: ParsedIndex): readonly string[] {
  return [...data.map(({ chunkId }) => chunkId), ...parityIds];
}

/** The powers of 2 in GF(2^8) with the polynomial 0x11d, and their logarithms. */
const [powers, logarithms] = [new Uint8Array(255), new Uint8Array(256)];
for (let exponent = 0, value = 1; exponent < 255; exponent++, value = (value << 1) ^ (value & 0x80 ? 0x11d : 0))
  [powers[exponent], logarithms[value]] = [value, exponent];

/** Adds 2^exponent times `bytes` to `sum`, and returns `sum`. */
function add(sum: Uint8Array, bytes: Uint8Array, exponent = 0): Uint8Array {
  const products = logarithms.map((logarithm, byte) => (byte === 0 ? 0 : (powers[(logarithm + exponent) % 255] ?? 0)));
  for (let at = 0; at < bytes.length; at++) sum[at] = (sum[at] ?? 0) ^ (products[bytes[at] ?? 0] ?? 0);
  return sum;
}

/**
 * Decodes every data chunk of a stripe from the other members, as many at a time as there are parity chunks. `members`
 * has the data of all members, in order. Returns a description of the first fault, or undefined if there is none.
 */
export function findStripeFault(index: ParsedIndex, members: readonly Buffer[]): string | undefined {
  const { data, parityIds, parityBytes } = index;
  if (parityBytes !== Math.max(...data.map(({ lengthBytes }) => lengthBytes)))
    return "the parity is not as long as the longest data chunk";
  const other = data.find(
    ({ algorithm, hash }, number) => hashWith(algorithm, members[number] ?? Buffer.alloc(0)) !== hash,
  );
  if (other !== undefined) return `chunk ${other.chunkId} does not have the hash in the index`;
  for (const [position, chunkId] of parityIds.entries()) {
    const own = parseStripeIndex(chunkId, members[data.length + position] ?? Buffer.alloc(0));
    if (JSON.stringify(own) !== JSON.stringify(index)) return `parity chunk ${chunkId} has another index`;
  }
  for (let first = 0; first < data.length; first += parityIds.length) {
    const lost = parityIds.map((_, next) => (first + next) % data.length);
    for (const [at, bytes] of decode(index, members, lost).entries()) {
      const { chunkId, lengthBytes, algorithm = 0, hash } = data[lost[at] ?? 0] ?? {};
      if (hashWith(algorithm, bytes.subarray(0, lengthBytes)) !== hash)
        return `chunk ${chunkId} decodes to other bytes`;
      if (bytes.subarray(lengthBytes).some((byte) => byte !== 0)) return `chunk ${chunkId} is not padded with zeros`;
    }
  }
  return undefined;
}

/** Returns the padded bytes of one or two lost data chunks, without reading them. */
function decode({ data, parityBytes }: ParsedIndex, members: readonly Buffer[], lost: readonly number[]) {
  const [p = new Uint8Array(), q] = members
    .slice(data.length)
    .map((bytes) => new Uint8Array(bytes.subarray(0, parityBytes)));
  for (const [number, bytes] of members.slice(0, data.length).entries()) {
    if (lost.includes(number)) continue;
    add(p, bytes);
    if (q !== undefined) add(q, bytes, number);
  }
  const [x = 0, y] = lost;
  if (q === undefined || y === undefined) return [p];
  // What remains is p = X + Y and q = 2^x X + 2^y Y, so X = (q + 2^y p) / (2^x + 2^y).
  const divisor = logarithms[(powers[x] ?? 0) ^ (powers[y] ?? 0)] ?? 0;
  const first = add(new Uint8Array(parityBytes), add(q, p, y), 255 - divisor);
  return [first, add(p, first)];
}
