/** The number of consecutive entry ids in a block. It is small, because every new name copies the block's text. */
export const blockEntries = 128;

const filterBitsLog2 = 13;
const gramLengthMax = 4;

/** Returns the bits of a block's Bloom filter for all substrings of one to four characters in a text. */
export function filterBitsOf(text: string): number[] {
  const bits: number[] = [];
  for (let start = 0; start < text.length; start++) {
    let hash = 0;
    for (let at = start; at < text.length && at < start + gramLengthMax; at++) {
      hash = Math.imul(hash ^ text.charCodeAt(at), 0x9e3779b1);
      bits.push(hash >>> (32 - filterBitsLog2));
    }
  }
  return bits;
}

/** The date of a slot whose modification time must be read from the tables. */
export const unknownDateMs = 0;

/**
 * Stores the names of consecutive entries as one text, with a Bloom filter that lets most searches skip the block. An
 * entry's slot is its id modulo `blockEntries`.
 */
export class NameBlock {
  /**
   * The owners of the block's entries. Owners are never removed from this list, just as names are never removed from
   * the Bloom filter. An outdated owner makes a search slower, but does not cause wrong results.
   */
  readonly ownerIds: number[] = [];
  /** The parent folder of each slot. */
  readonly parentIds = Array.from({ length: blockEntries }, () => 0);
  /** The kind of each slot, as a position in `fileKinds`. */
  readonly kinds = new Uint8Array(blockEntries);
  /** The modification time of each slot, or `unknownDateMs`. */
  readonly datesMs = new Float64Array(blockEntries);
  /** The size of each slot, which is 0 for a folder. */
  readonly sizesBytes = new Float64Array(blockEntries);
  readonly #filter = new Uint8Array(2 ** filterBitsLog2 / 8);
  /** Where the name of each slot begins, and where the last one ends. */
  readonly #starts = new Uint32Array(blockEntries + 1);
  #text = "";

  get isEmpty(): boolean {
    return this.#text === "";
  }

  /** An empty name clears the slot. */
  setName(slot: number, name: string): void {
    const start = this.#startOf(slot);
    const end = this.#startOf(slot + 1);
    if (this.#text.slice(start, end) === name) return;
    // `join` makes one flat string, where `+` would keep all its parts in memory.
    this.#text = [this.#text.slice(0, start), name, this.#text.slice(end)].join("");
    const growth = name.length - (end - start);
    for (let later = slot + 1; later <= blockEntries; later++) this.#starts[later] = this.#startOf(later) + growth;
    for (const bit of filterBitsOf(name)) this.#filter[bit >> 3] = (this.#filter[bit >> 3] ?? 0) | (1 << (bit & 7));
  }

  nameAt(slot: number): string {
    return this.#text.slice(this.#startOf(slot), this.#startOf(slot + 1));
  }

  mayContain(bits: readonly number[]): boolean {
    return bits.every((bit) => ((this.#filter[bit >> 3] ?? 0) & (1 << (bit & 7))) !== 0);
  }

  /** Returns the slots whose names contain all words, in descending order. */
  find(words: readonly string[]): number[] {
    const [first = ""] = words;
    const slots: number[] = [];
    let slot = 0;
    for (let at = this.#text.indexOf(first); at >= 0 && at < this.#text.length;) {
      while (this.#startOf(slot + 1) <= at) slot++;
      const end = this.#startOf(slot + 1);
      const name = this.#text.slice(this.#startOf(slot), end);
      const missing = words.find((word) => !name.includes(word));
      if (missing === undefined) slots.push(slot);
      // Searching for the missing word next means that the rarest word determines how many names are examined.
      at = this.#text.indexOf(missing ?? first, end);
    }
    return slots.reverse();
  }

  /**
   * Returns an upper bound of the block's dates before a time. It is Infinity if a date must be read from the tables.
   */
  latestDateBefore(beforeMs: number): number {
    let latestMs = -Infinity;
    for (let slot = 0; slot < blockEntries; slot++) {
      const dateMs = this.datesMs[slot] ?? 0;
      if (dateMs === 0 && this.hasName(slot)) return Infinity;
      if (dateMs < beforeMs && dateMs > latestMs) latestMs = dateMs;
    }
    return latestMs;
  }

  /** Returns the used slots that pass a test, in descending order, without reading any name. */
  slotsWhere(test: (slot: number) => boolean): number[] {
    const slots: number[] = [];
    for (let slot = blockEntries - 1; slot >= 0; slot--) if (test(slot) && this.hasName(slot)) slots.push(slot);
    return slots;
  }

  hasName(slot: number): boolean {
    return this.#startOf(slot + 1) > this.#startOf(slot);
  }

  #startOf(slot: number): number {
    return this.#starts[slot] ?? 0;
  }
}
