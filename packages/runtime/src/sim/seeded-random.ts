import type { Random } from "../ports/random.ts";

/** Reproducible random numbers. */
export interface SeededRandom extends Random {
  /** Returns a uniformly distributed integer that is at least 0 and less than `limit`. */
  integer(limit: number): number;
  /** Returns true with the given probability. */
  chance(probability: number): boolean;
  /** Returns a uniformly distributed number that is at least `min` and less than `max`. */
  between(min: number, max: number): number;
  /** Picks an element of a non-empty list. */
  pick<T>(choices: readonly T[]): T;
  /**
   * Creates an independent generator. Its numbers depend only on this generator's seed and the label, and not on how
   * many numbers have been drawn so far.
   */
  fork(label: string): SeededRandom;
}

/** Creates an sfc32 generator (C. Doty-Humphrey, PractRand), seeded with FNV-1a. Do not use it for secrets. */
export function createSeededRandom(seed: number | string): SeededRandom {
  const text = String(seed);
  let a = hash32(`${text}/a`);
  let b = hash32(`${text}/b`);
  let c = hash32(`${text}/c`);
  let counter = 1;
  const next = (): number => {
    const sum = (((a + b) | 0) + counter) | 0;
    counter = (counter + 1) | 0;
    a = b ^ (b >>> 9);
    b = (c + (c << 3)) | 0;
    c = (c << 21) | (c >>> 11);
    c = (c + sum) | 0;
    return sum >>> 0;
  };
  // Discard the first outputs, which still resemble the seed.
  for (let round = 0; round < 16; round++) next();

  const fraction = (): number => next() / 2 ** 32;
  const integer = (limit: number): number => Math.floor(fraction() * limit);
  return {
    fraction,
    integer,
    chance: (probability) => fraction() < probability,
    between: (min, max) => min + fraction() * (max - min),
    pick: (choices) => {
      const choice = choices[integer(choices.length)];
      if (choice === undefined) throw new RangeError("pick needs a non-empty list of defined values");
      return choice;
    },
    bytes: (count) => {
      // Use four bytes from each random number, because this function has to be fast enough to fill whole files.
      if (count <= smallBytesMax) return fewBytes(count, next);
      const words = new Uint32Array(Math.ceil(count / 4));
      for (let index = 0; index < words.length; index++) words[index] = next();
      return new Uint8Array(words.buffer, 0, count);
    },
    fork: (label) => createSeededRandom(`${text}/${label}`),
  };
}

/** Arrays up to this size are filled byte by byte, which is faster than creating a second view of their buffer. */
const smallBytesMax = 64;

function fewBytes(count: number, next: () => number): Uint8Array {
  const bytes = new Uint8Array(count);
  for (let index = 0; index < count;) {
    const word = next();
    for (let shift = 0; shift < 32 && index < count; shift += 8) bytes[index++] = word >>> shift;
  }
  return bytes;
}

const fnvOffsetBasis = 0x811c9dc5;
const fnvPrime = 0x01000193;

/** Hashes a text with 32-bit FNV-1a, optionally continuing from an earlier hash. */
export function hash32(text: string, start = fnvOffsetBasis): number {
  let hash = start;
  for (let index = 0; index < text.length; index++) {
    hash ^= text.charCodeAt(index);
    hash = Math.imul(hash, fnvPrime);
  }
  return hash >>> 0;
}

/** Adds an integer of up to 53 bits to an FNV-1a hash. */
export function mix32(hash: number, value: number): number {
  const low = Math.imul(hash ^ (value >>> 0), fnvPrime);
  return Math.imul(low ^ (Math.floor(value / 2 ** 32) >>> 0), fnvPrime) >>> 0;
}
