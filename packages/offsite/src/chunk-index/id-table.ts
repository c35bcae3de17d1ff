import { concatBytes, must } from "@holdfast/base";
import { idBytes, uint32At, uint32Bytes } from "../format/cipher.ts";

const idWords = idBytes / 4;
const pageEntries = 4096;
/** The hash table is split into shards that grow separately, so that no insertion has to move millions of slots. */
const shardCount = 256;

/** Open addressing. A slot holds an entry's number plus one, or 0 if it is free. */
interface Shard {
  slots: Uint32Array;
  count: number;
}

/**
 * An append-only multimap from chunk ids to a fixed number of 32-bit values. It uses typed arrays, because a `Map` would
 * need several times as much memory. Entries are numbered from 0. Ids are pseudorandom, so they need no hashing.
 */
export class IdTable {
  readonly #entryWords: number;
  readonly #pages: Uint32Array[] = [];
  readonly #shards: Shard[] = Array.from({ length: shardCount }, () => ({ slots: new Uint32Array(8), count: 0 }));
  #size = 0;

  constructor(valueCount: number) {
    this.#entryWords = idWords + valueCount;
  }

  get size(): number {
    return this.#size;
  }

  /** Appends an entry, even if the id is already present. */
  add(id: Uint8Array, ...values: readonly number[]): void {
    const entry = this.#size++;
    const page = (this.#pages[Math.floor(entry / pageEntries)] ??= new Uint32Array(pageEntries * this.#entryWords));
    const start = (entry % pageEntries) * this.#entryWords;
    for (let word = 0; word < idWords; word++) page[start + word] = uint32At(id, word * 4);
    page.set(values, start + idWords);
    const shard = this.#shardOf(id);
    if (++shard.count > shard.slots.length * 0.75) {
      const full = shard.slots;
      shard.slots = new Uint32Array(full.length * 2);
      for (const slot of full) if (slot !== 0) this.#place(shard.slots, slot - 1);
    }
    this.#place(shard.slots, entry);
  }

  /** Returns the numbers of the entries that have this id. */
  find(id: Uint8Array): number[] {
    const { slots } = this.#shardOf(id);
    const found: number[] = [];
    for (let at = uint32At(id, 4) % slots.length; slots[at] !== 0; at = (at + 1) % slots.length) {
      const entry = (slots[at] ?? 0) - 1;
      let word = 0;
      while (word < idWords && this.#word(entry, word) === uint32At(id, word * 4)) word++;
      if (word === idWords) found.push(entry);
    }
    return found;
  }

  idAt(entry: number): Uint8Array {
    return concatBytes(Array.from({ length: idWords }, (_, word) => uint32Bytes(this.#word(entry, word))));
  }

  /** Returns one of the values that were passed to `add`. */
  valueAt(entry: number, position: number): number {
    return this.#word(entry, idWords + position);
  }

  #word(entry: number, word: number): number {
    return this.#pages[Math.floor(entry / pageEntries)]?.[(entry % pageEntries) * this.#entryWords + word] ?? 0;
  }

  #shardOf(id: Uint8Array): Shard {
    return must(this.#shards[id[0] ?? 0], "every first byte has a shard");
  }

  #place(slots: Uint32Array, entry: number): void {
    let at = this.#word(entry, 1) % slots.length;
    while (slots[at] !== 0) at = (at + 1) % slots.length;
    slots[at] = entry + 1;
  }
}
