import type { SeededRandom } from "./seeded-random.ts";

/** The content that a change replaced, which is used to undo the change in a simulated power cut. */
interface UnsyncedChange {
  readonly positionBytes: number;
  readonly before: Uint8Array;
  readonly sizeBefore: number;
  readonly lengthBytes: number;
}

/** A disk writes sectors completely or not at all. */
const sectorBytes = 512;

/** The content of a simulated file, together with a record of the changes that are not durable yet. */
export class SimInode {
  #bytes: Uint8Array = new Uint8Array(256);
  #sizeBytes = 0;
  #unsynced: UnsyncedChange[] = [];
  #hasFailedSync = false;
  #changeCount = 0;

  /** A counter that increases whenever the content changes, for use as a cache key. */
  get changeCount(): number {
    return this.#changeCount;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** Whether a power cut would lose nothing. */
  get isSynced(): boolean {
    return this.#unsynced.length === 0;
  }

  read(positionBytes: number, lengthBytes: number): Uint8Array {
    return this.#bytes.slice(
      Math.min(positionBytes, this.#sizeBytes),
      Math.min(positionBytes + lengthBytes, this.#sizeBytes),
    );
  }

  write(bytes: Uint8Array, positionBytes: number): void {
    if (this.#hasFailedSync && this.#coversUnsynced(bytes, positionBytes)) this.#rewriteUnsynced(bytes, positionBytes);
    else {
      this.#remember(positionBytes, bytes.length);
      this.#put(bytes, positionBytes);
    }
  }

  truncate(sizeBytes: number): void {
    this.#remember(sizeBytes, Math.max(0, this.#sizeBytes - sizeBytes));
    this.#resize(sizeBytes);
  }

  /**
   * Makes all changes durable, unless an earlier sync has failed. In that case nothing becomes durable, because Linux
   * wrongly treats the data as already written.
   */
  sync(): void {
    if (!this.#hasFailedSync) this.#unsynced = [];
  }

  /**
   * Records a failed sync. The unsynced data will never become durable unless it is written again, even if later syncs
   * succeed.
   */
  failSync(): void {
    this.#hasFailedSync = true;
  }

  /** Flips one bit of the content. The damage survives a power cut. */
  flipBit(positionBytes: number): void {
    this.#changeCount++;
    this.#bytes[positionBytes] = (this.#bytes[positionBytes] ?? 0) ^ 1;
  }

  /**
   * Simulates a power cut. A random choice decides which unsynced changes are lost: all of them, none, the newest
   * changes (one of which may be partly written), or individual sectors.
   */
  powerCut(random: SeededRandom): void {
    const redo = this.#undoUnsynced();
    const loss = random.pick(["all", "none", "newest", "sectors"] as const);
    const keptCount = loss === "all" ? 0 : loss === "none" ? redo.length : random.integer(redo.length + 1);
    for (const [index, change] of redo.entries()) {
      if (loss === "sectors") this.#redoSectors(change, random);
      else if (index < keptCount) this.#redo(change, change.bytes.length);
      else if (index === keptCount && loss === "newest") this.#redo(change, tornLength(change.bytes.length, random));
    }
    this.#unsynced = [];
    this.#hasFailedSync = false;
  }

  #coversUnsynced(bytes: Uint8Array, positionBytes: number): boolean {
    const first = Math.min(...this.#unsynced.map((change) => change.positionBytes));
    return positionBytes <= first && positionBytes + bytes.length >= this.#sizeBytes;
  }

  /**
   * Handles a write that replaces all unsynced data after a failed sync. The next sync can then make the data durable
   * again.
   */
  #rewriteUnsynced(bytes: Uint8Array, positionBytes: number): void {
    this.#undoUnsynced();
    this.#unsynced = [];
    this.#hasFailedSync = false;
    this.#remember(positionBytes, Math.max(bytes.length, this.#sizeBytes - positionBytes));
    this.#put(bytes, positionBytes);
    this.#resize(positionBytes + bytes.length);
  }

  /** Restores the durable content, and returns the changes that were undone, oldest first. */
  #undoUnsynced(): Redo[] {
    const redo: Redo[] = [];
    for (const change of this.#unsynced.toReversed()) {
      const bytes = this.read(change.positionBytes, change.lengthBytes);
      redo.push({ positionBytes: change.positionBytes, bytes, sizeAfter: this.#sizeBytes });
      this.#put(change.before, change.positionBytes);
      this.#resize(change.sizeBefore);
    }
    return redo.reverse();
  }

  #redo(change: Redo, lengthBytes: number): void {
    this.#put(change.bytes.subarray(0, lengthBytes), change.positionBytes);
    if (lengthBytes === change.bytes.length && change.sizeAfter < this.#sizeBytes) this.#resize(change.sizeAfter);
  }

  #redoSectors(change: Redo, random: SeededRandom): void {
    for (let offset = 0; offset < change.bytes.length; offset += sectorBytes) {
      if (random.chance(0.5))
        this.#put(change.bytes.subarray(offset, offset + sectorBytes), change.positionBytes + offset);
    }
  }

  #remember(positionBytes: number, lengthBytes: number): void {
    const before = this.read(positionBytes, lengthBytes);
    this.#unsynced.push({ positionBytes, before, sizeBefore: this.#sizeBytes, lengthBytes });
  }

  #put(bytes: Uint8Array, positionBytes: number): void {
    this.#changeCount++;
    if (bytes.length === 0) return;
    this.#reserve(positionBytes + bytes.length);
    this.#bytes.set(bytes, positionBytes);
    this.#sizeBytes = Math.max(this.#sizeBytes, positionBytes + bytes.length);
  }

  #resize(sizeBytes: number): void {
    this.#changeCount++;
    this.#reserve(sizeBytes);
    if (sizeBytes < this.#sizeBytes) this.#bytes.fill(0, sizeBytes, this.#sizeBytes);
    this.#sizeBytes = sizeBytes;
  }

  #reserve(sizeBytes: number): void {
    if (sizeBytes <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(sizeBytes, this.#bytes.length * 2));
    grown.set(this.#bytes.subarray(0, this.#sizeBytes));
    this.#bytes = grown;
  }
}

interface Redo {
  readonly positionBytes: number;
  readonly bytes: Uint8Array;
  readonly sizeAfter: number;
}

function tornLength(lengthBytes: number, random: SeededRandom): number {
  return Math.min(lengthBytes, random.integer(Math.ceil(lengthBytes / sectorBytes) + 1) * sectorBytes);
}
