/** The index: which objects exist, what state they are in, and where each chunk is. */
import { concatBytes, must } from "@holdfast/base";
import { idBytes, uint32At, uint32Bytes } from "../format/cipher.ts";
import { entryBytes, indexBytesOf } from "../format/object.ts";
import { IdTable, type PlacedEntry } from "./id-table.ts";

export interface StoredObject {
  readonly id: string;
  /** Its chunks are the entries from `firstEntry` on. There are none if both copies of its index are damaged. */
  readonly firstEntry: number;
  readonly entryCount: number;
  /** The size according to its index. */
  readonly expectedBytes: number;
  sizeBytes: number;
  isPresent: boolean;
  /** Whether a prune has announced that it deletes the object. */
  isCondemned: boolean;
  /** The positions of the chunks that a verification found damaged. It is empty if only an index is damaged. */
  damage: ReadonlySet<number> | undefined;
}

/** A chunk in an object. A chunk may be stored in several objects. */
export interface ChunkCopy {
  readonly object: StoredObject;
  readonly entry: number;
  readonly offsetBytes: number;
  readonly lengthBytes: number;
}

/** Returns whether an object is known to be damaged. */
export function isDamaged(object: StoredObject): boolean {
  return object.damage !== undefined || object.sizeBytes !== object.expectedBytes || object.entryCount === 0;
}

/** Returns whether a new snapshot may rely on an object. */
export function isReliable(object: StoredObject): boolean {
  return object.isPresent && !object.isCondemned && !isDamaged(object);
}

/** Returns whether a copy is readable, as far as is known. Its object may be damaged elsewhere. */
export function isIntact({ object, entry, offsetBytes, lengthBytes }: ChunkCopy): boolean {
  return offsetBytes + lengthBytes <= object.sizeBytes && object.damage?.has(entry - object.firstEntry) !== true;
}

function rankOf(copy: ChunkCopy): number {
  if (isReliable(copy.object)) return 0;
  return isIntact(copy) ? 1 : 2;
}

/** Needs about 200 bytes of memory for each object. Deleted objects are only marked as absent. */
export class ChunkIndex {
  readonly #table = new IdTable();
  readonly #objects: StoredObject[] = [];
  readonly #byId = new Map<string, StoredObject>();

  /** The number of entries, including those of absent objects. */
  get entryCount(): number {
    return this.#table.size;
  }

  presentObjects(): StoredObject[] {
    return this.#objects.filter(({ isPresent }) => isPresent);
  }

  object(id: string): StoredObject | undefined {
    return this.#byId.get(id);
  }

  /** Adds an object with the plain entries of its index, unless it is already known. */
  add(id: string, sizeBytes: number, entries: Uint8Array): StoredObject {
    const known = this.#byId.get(id);
    if (known !== undefined) return known;
    const [firstEntry, entryCount] = [this.#table.size, entries.length / entryBytes];
    let endBytes = indexBytesOf(entryCount);
    for (let at = 0; at < entries.length; at += entryBytes) {
      const lengthBytes = uint32At(entries, at + idBytes);
      const place = { objectNumber: this.#objects.length, offsetBytes: endBytes, lengthBytes };
      this.#table.add(entries.subarray(at, at + idBytes), place);
      endBytes += lengthBytes;
    }
    const expectedBytes = endBytes + indexBytesOf(entryCount);
    const state = { sizeBytes, isPresent: true, isCondemned: false, damage: undefined };
    const object: StoredObject = { id, firstEntry, entryCount, expectedBytes, ...state };
    this.#objects.push(object);
    this.#byId.set(id, object);
    return object;
  }

  /** Returns the copies of a chunk, best first. Every process that sees the same target uses the same order. */
  copiesOf(chunkId: Uint8Array): ChunkCopy[] {
    return this.#table
      .find(chunkId)
      .map((entry) => this.#copyAt(entry))
      .filter(({ object }) => object.isPresent)
      .sort((left, right) => rankOf(left) - rankOf(right) || (left.object.id < right.object.id ? -1 : 1));
  }

  /** Returns the chunks of an object, in the order in which it stores them. */
  copiesIn({ firstEntry, entryCount }: StoredObject): ChunkCopy[] {
    return this.#table.slice(firstEntry, entryCount).map((entry) => this.#copyAt(entry));
  }

  chunkIdOf({ entry }: ChunkCopy): Uint8Array {
    return this.#table.idAt(entry);
  }

  /** Returns the entries that were passed to `add`. */
  entriesOf(object: StoredObject): Uint8Array {
    return concatBytes(this.copiesIn(object).flatMap((copy) => [this.chunkIdOf(copy), uint32Bytes(copy.lengthBytes)]));
  }

  #copyAt({ entry, objectNumber, offsetBytes, lengthBytes }: PlacedEntry): ChunkCopy {
    return { object: must(this.#objects[objectNumber], "every entry has an object"), entry, offsetBytes, lengthBytes };
  }
}
