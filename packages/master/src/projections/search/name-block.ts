/** Consecutive entry ids that share a block. A new name copies the block's text, so it is small. */
export const blockEntries = 128;

const filterBitsLog2 = 13;
const gramLengthMax = 4;

/** The bits of a block's filter that stand for all runs of one to four characters in a text. */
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

/** The names of consecutive entries as one text, with a Bloom filter that spares most searches from reading it. */
export class NameBlock {
  /** Like the filter, it also has what is no longer in the block. That costs time, but finds nothing wrong. */
  readonly ownerIds: number[] = [];
  /** By slot. */
  readonly parentIds = Array.from({ length: blockEntries }, () => 0);
  /** By slot: the position in `fileKinds`. */
  readonly kinds = new Uint8Array(blockEntries);
  /** By slot: the time of modification; 0 = only the tables know. */
  readonly datesMs = new Float64Array(blockEntries);
  /** By slot; 0 for a folder. */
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

  /** The slots whose names contain all words, the last first. */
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
      // Going on with the missing word lets the rarest word decide how many names are looked at.
      at = this.#text.indexOf(missing ?? first, end);
    }
    return slots.reverse();
  }

  /** The latest date before a time, of a slot in use or not; Infinity if a name has a date that only the tables know. */
  latestDateBefore(beforeMs: number): number {
    let latestMs = -Infinity;
    for (let slot = 0; slot < blockEntries; slot++) {
      const dateMs = this.datesMs[slot] ?? 0;
      if (dateMs === 0 && this.hasName(slot)) return Infinity;
      if (dateMs < beforeMs && dateMs > latestMs) latestMs = dateMs;
    }
    return latestMs;
  }

  /** The slots in use that pass a test, the last first. It reads no name. */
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
