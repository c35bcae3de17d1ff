/**
 * The local copy of the objects' indexes. Objects never change, so the copy cannot be out of date. Its files are
 * encrypted like those of the target, and contain for each object its id, the length of its entries, and the entries.
 */
import { concatBytes, fromHex, mebibyte, must, toHex } from "@holdfast/base";
import { idBytes, uint32At, uint32Bytes } from "../format/cipher.ts";
import { randomId } from "../format/names.ts";
import type { Store } from "../format/store.ts";
import type { ChunkIndex, StoredObject } from "./chunk-index.ts";

const folder = "index";
const fileBytesMax = 8 * mebibyte;
/** Each run adds a small file. They are merged when there are this many. */
const smallFilesMax = 32;

/** Loads and saves the cache. Its methods throw the errors of the cache's disk. */
export class IndexCache {
  readonly #store: Store;
  readonly #index: ChunkIndex;
  readonly #saved = new Set<StoredObject>();
  /** The files that the next `save` replaces. */
  #obsoleteNames: readonly string[] = [];

  constructor(store: Store, index: ChunkIndex) {
    this.#store = store;
    this.#index = index;
  }

  /** Adds the cached objects that still exist to the index. `sizes` has the size of each existing object, by id. */
  async load(sizes: ReadonlyMap<string, number>): Promise<void> {
    const files = await this.#store.options.target.list(folder, { signal: this.#store.options.signal });
    let uselessCount = 0;
    let isDamaged = false;
    for (const { name } of files) {
      const content = await this.#store.getEncrypted(name);
      isDamaged ||= content === "damaged";
      for (const { id, entries } of typeof content === "string" ? [] : recordsOf(content)) {
        const sizeBytes = sizes.get(id);
        if (sizeBytes === undefined) uselessCount++;
        else this.#saved.add(this.#index.add(id, sizeBytes, entries));
      }
    }
    const smallCount = files.filter(({ sizeBytes }) => sizeBytes < fileBytesMax / 2).length;
    if (!isDamaged && uselessCount <= this.#saved.size && smallCount <= smallFilesMax) return;
    this.#obsoleteNames = files.map(({ name }) => name);
    this.#saved.clear();
  }

  /** Writes the objects that the cache lacks. */
  async save(): Promise<void> {
    for (const name of this.#obsoleteNames) await this.#store.delete(name);
    this.#obsoleteNames = [];
    const unsaved = this.#index.presentObjects().filter((object) => object.entryCount > 0 && !this.#saved.has(object));
    let [records, lengthBytes] = [[] as Uint8Array[], 0];
    for (const object of unsaved) {
      const entries = this.#index.entriesOf(object);
      records.push(must(fromHex(object.id), "an object id is hexadecimal"), uint32Bytes(entries.length), entries);
      lengthBytes += entries.length;
      this.#saved.add(object);
      if (lengthBytes < fileBytesMax && object !== unsaved.at(-1)) continue;
      await this.#store.putEncrypted(`${folder}/${randomId(this.#store.ports.random)}`, concatBytes(records));
      [records, lengthBytes] = [[], 0];
    }
  }
}

function* recordsOf(content: Uint8Array): Generator<{ readonly id: string; readonly entries: Uint8Array }> {
  for (let at = 0; at < content.length;) {
    const start = at + idBytes + 4;
    const end = start + uint32At(content, at + idBytes);
    yield { id: toHex(content.subarray(at, at + idBytes)), entries: content.subarray(start, end) };
    at = end;
  }
}
