import { fileKinds, isHoldfastError, kindOf } from "@holdfast/base";
import { parseTableKey } from "@holdfast/domain/store";
import { arrivalInRow, entryCodec, entryKind, entryTable, type EntryRecord } from "@holdfast/domain/tree";
import type { Logger } from "@holdfast/observability";
import { Semaphore, type KeyValueChange, type KeyValueStore } from "@holdfast/runtime";
import { tableRange } from "../../indexes/table-range.ts";
import { blockEntries, NameBlock, unknownDateMs } from "./name-block.ts";

/** While the index is being filled, it yields to other work after this many entries. */
const stepEntries = 1024;

export interface NameIndexOptions {
  readonly store: KeyValueStore;
  readonly logger: Logger;
  /** Yields to other work. */
  readonly pause: () => Promise<void>;
}

/**
 * An in-memory index of the names, kinds, dates and sizes of all entries (ADR 27). It reads the existing entries in the
 * background, and is updated by every write to the store.
 */
export class NameIndex {
  readonly #options: NameIndexOptions;
  /** The blocks, keyed by their first entry id. */
  readonly #blocks = new Map<number, NameBlock>();
  #ordered: readonly (readonly [firstId: number, block: NameBlock])[] | undefined;
  /** The entries that were written since the current fill began. The fill may read outdated rows for them. */
  #writtenIds: Set<number> | undefined;
  readonly #fillLock = new Semaphore(1);
  #isComplete = false;

  constructor(options: NameIndexOptions) {
    this.#options = options;
  }

  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** Rebuilds the index in the background. Call this at startup, and whenever a snapshot has replaced the tables. */
  refill(): void {
    const writtenIds = new Set<number>();
    this.#writtenIds = writtenIds;
    this.#clear();
    void this.#fillLock.run(() => this.#fill(writtenIds));
  }

  /** Empties the index. Resolves when the store is no longer being read. */
  stop(): Promise<void> {
    this.#writtenIds = undefined;
    return this.#fillLock.run(async () => this.#clear());
  }

  /** Call this with every batch that is written to the store. */
  note(batch: readonly KeyValueChange[]): void {
    for (const { key, value } of batch) {
      if (key[0] !== entryTable.tag) continue;
      const [entryId] = parseTableKey(entryTable, key);
      this.#writtenIds?.add(entryId);
      this.#set(entryId, value === undefined ? undefined : entryCodec.decode(value));
    }
  }

  /** Returns the blocks in descending order of their ids. */
  blocks(): readonly (readonly [firstId: number, block: NameBlock])[] {
    return (this.#ordered ??= [...this.#blocks].sort((left, right) => right[0] - left[0]));
  }

  /** Returns the block that would hold an entry, if it exists. */
  blockOf(entryId: number): NameBlock | undefined {
    return this.#blocks.get(entryId - (entryId % blockEntries));
  }

  #clear(): void {
    this.#isComplete = false;
    this.#blocks.clear();
    this.#ordered = undefined;
  }

  async #fill(writtenIds: ReadonlySet<number>): Promise<void> {
    const { store, pause, logger } = this.#options;
    const isWanted = (): boolean => this.#writtenIds === writtenIds;
    let count = 0;
    try {
      for await (const [[entryId], entry] of tableRange(store, entryTable)) {
        if (!isWanted()) return;
        if (!writtenIds.has(entryId)) this.#set(entryId, entry);
        count += 1;
        if (count % stepEntries === 0) await pause();
      }
      if (isWanted()) this.#isComplete = true;
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      logger.error("master.names_unread", { message: error.message });
    }
    if (isWanted()) this.#writtenIds = undefined;
  }

  #set(entryId: number, entry: EntryRecord | undefined): void {
    const slot = entryId % blockEntries;
    const firstId = entryId - slot;
    const known = this.#blocks.get(firstId);
    if (entry === undefined || !isSearchable(entry)) {
      known?.setName(slot, "");
      if (known?.isEmpty === true && this.#blocks.delete(firstId)) this.#ordered = undefined;
      return;
    }
    const block = known ?? new NameBlock();
    block.setName(slot, entry.name);
    block.parentIds[slot] = entry.parentId;
    const kind = entry.kind === entryKind.folder ? "folder" : kindOf({ kind: "file", name: entry.name });
    block.kinds[slot] = fileKinds.indexOf(kind);
    block.datesMs[slot] = entry.modifiedAtMs || (arrivalInRow(entry) ?? unknownDateMs);
    block.sizesBytes[slot] = entry.sizeBytes;
    if (!block.ownerIds.includes(entry.ownerId)) block.ownerIds.push(entry.ownerId);
    if (known !== undefined) return;
    this.#blocks.set(firstId, block);
    this.#ordered = undefined;
  }
}

/**
 * Returns whether an entry can be found by a search. An account's root folder has no name, so the only root folders
 * that can be found are team folders.
 */
function isSearchable({ name, trashedAtMs, isPurged, hiddenKey }: EntryRecord): boolean {
  return name !== "" && trashedAtMs === 0 && !isPurged && hiddenKey === undefined;
}
