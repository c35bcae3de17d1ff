import { crc32 } from "node:zlib";
import { crc32OfSmall } from "@holdfast/base";
import type { Random } from "@holdfast/runtime";

/**
 * Values up to this size are checksummed without zlib, because the overhead of calling zlib would outweigh its speed.
 */
const smallValueBytesMax = 64;

/**
 * Returns the checksum of a row, or of a missing row if the value is undefined. The checksum has 32 bits, is never 0,
 * and is the same on every master.
 *
 * Like all numbers in this file, the checksum is signed, because V8 allocates memory for integers of 2^31 and above.
 * The bits of the CRC are mixed because a CRC is linear, so identical damage to two rows could otherwise cancel out in
 * a sum.
 */
export function checksumOfRow(key: Uint8Array, value: Uint8Array | undefined): number {
  const ofKey = mix(crc32OfSmall(key));
  if (value === undefined) return mix(~ofKey) || 1;
  return mix(ofKey ^ (value.length <= smallValueBytesMax ? crc32OfSmall(value) : crc32(value))) || 1;
}

/** Mixes the bits so that every output bit depends on every input bit. This is the finaliser of MurmurHash3. */
function mix(input: number): number {
  const first = Math.imul(input ^ (input >>> 16), 0x85ebca6b);
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35);
  return second ^ (second >>> 16);
}

/**
 * The number of shards, which must be a power of two. Each shard grows separately, so that resizing never blocks for
 * long.
 */
const shardCount = 1024;
/**
 * A slot has three words: the two halves of the key's hash, and the row's checksum. In a free slot, the checksum is 0.
 */
const slotWords = 3;
/** All empty shards share this array. It is never modified, because a shard grows before its first write. */
const noSlots = new Int32Array(slotWords);
const loadMax = 0.85;
const growth = 1.25;
/** The initial number of slots in a shard. With fewer slots, a new cluster would have to resize shards constantly. */
const firstSlotCount = 32;

/**
 * Stores the checksum of every row by key, using about 15 bytes per row. The checksums are kept in hash tables with
 * linear probing, which store a 64-bit hash of each key instead of the key itself.
 *
 * Users control parts of the keys, so the hash function is chosen at random from a universal family: it multiplies each
 * byte by a random factor and adds the products. This prevents anyone from choosing two keys that collide.
 */
export class RowChecksums {
  readonly #seed: DataView;
  /** The random factors of the hash, two for each byte of the longest key so far. */
  #factors = new Int32Array();
  readonly #shards = Array.from({ length: shardCount }, (): Int32Array => noSlots);
  readonly #counts = new Int32Array(shardCount);
  /** The hash of the key that was last looked up. */
  #high = 0;
  #low = 0;

  constructor(random: Pick<Random, "bytes">) {
    this.#seed = new DataView(random.bytes(8).slice().buffer);
  }

  /** Restores checksums from the result of `parts`. Returns undefined if a part is missing. */
  static fromParts([seed, counts, ...shards]: readonly ArrayBufferLike[]): RowChecksums | undefined {
    if (seed === undefined || counts === undefined || shards.length !== shardCount) return undefined;
    const checksums = new RowChecksums({ bytes: () => new Uint8Array(seed) });
    checksums.#counts.set(new Int32Array(counts));
    for (const [shard, slots] of shards.entries()) checksums.#shards[shard] = new Int32Array(slots);
    return checksums;
  }

  /** Returns the memory that holds the checksums, without copying it. Masters save it in the file `checksums-1`. */
  parts(): readonly ArrayBufferLike[] {
    return [this.#seed, this.#counts, ...this.#shards].map(({ buffer }) => buffer);
  }

  /** Returns a row's checksum, or undefined if there is no such row. */
  get(key: Uint8Array): number | undefined {
    const slots = this.#hash(key);
    return slots[find(slots, this.#high, this.#low) + 2] || undefined;
  }

  /** Sets a row's checksum, or removes the row if the checksum is undefined. Returns the previous checksum. */
  set(key: Uint8Array, checksum: number | undefined): number | undefined {
    let slots = this.#hash(key);
    const shard = shardOf(this.#high);
    const count = this.#counts[shard] ?? 0;
    if ((count + 1) * slotWords > loadMax * slots.length) {
      slots = grown(slots);
      this.#shards[shard] = slots;
    }
    const at = find(slots, this.#high, this.#low);
    const before = slots[at + 2] || undefined;
    if (checksum !== undefined) {
      slots[at] = this.#high;
      slots[at + 1] = this.#low;
      slots[at + 2] = checksum;
    } else if (before !== undefined) free(slots, at);
    this.#counts[shard] = count + Number(checksum !== undefined) - Number(before !== undefined);
    return before;
  }

  /** Stores the key's hash in `#high` and `#low`, which avoids an allocation, and returns the slots of its shard. */
  #hash(key: Uint8Array): Int32Array {
    if (this.#factors.length < 2 * key.length) {
      const seed = this.#seed;
      this.#factors = new Int32Array(4 * key.length).map((_, at) =>
        mix(mix(seed.getUint32(0) + at) ^ seed.getUint32(4)),
      );
    }
    const factors = this.#factors;
    let high = 0;
    let low = 0;
    for (let at = 0; at < key.length; at++) {
      const byte = (key[at] ?? 0) + 1;
      high = (high + Math.imul(factors[2 * at] ?? 0, byte)) | 0;
      low = (low + Math.imul(factors[2 * at + 1] ?? 0, byte)) | 0;
    }
    this.#high = mix(high);
    this.#low = mix(low);
    return this.#shards[shardOf(this.#high)] as Int32Array;
  }
}

function shardOf(high: number): number {
  return high & (shardCount - 1);
}

/** Returns the position at which the search for a hash begins. */
function homeOf(slots: Int32Array, low: number): number {
  return ((low >>> 1) % (slots.length / slotWords)) * slotWords;
}

/** Returns the position of the slot that holds this hash, or of the free slot where the hash belongs. */
function find(slots: Int32Array, high: number, low: number): number {
  let at = homeOf(slots, low);
  while (slots[at + 2] !== 0 && (slots[at] !== high || slots[at + 1] !== low)) at = (at + slotWords) % slots.length;
  return at;
}

/** Frees a slot. Later slots are moved into the gap if a search for them would otherwise stop there. */
function free(slots: Int32Array, position: number): void {
  const distance = (from: number, to: number): number => (to - from + slots.length) % slots.length;
  let gap = position;
  for (let at = (gap + slotWords) % slots.length; slots[at + 2] !== 0; at = (at + slotWords) % slots.length) {
    if (distance(homeOf(slots, slots[at + 1] ?? 0), at) < distance(gap, at)) continue;
    slots.copyWithin(gap, at, at + slotWords);
    gap = at;
  }
  slots[gap + 2] = 0;
}

function grown(slots: Int32Array): Int32Array {
  const larger = new Int32Array(Math.max(firstSlotCount, Math.ceil((growth * slots.length) / slotWords)) * slotWords);
  for (let at = 0; at < slots.length; at += slotWords) {
    const high = slots[at] ?? 0;
    const low = slots[at + 1] ?? 0;
    const checksum = slots[at + 2] ?? 0;
    if (checksum === 0) continue;
    const to = find(larger, high, low);
    larger[to] = high;
    larger[to + 1] = low;
    larger[to + 2] = checksum;
  }
  return larger;
}
