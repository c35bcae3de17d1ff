import {
  dataFormat,
  formatProjectionsPointer,
  HoldfastError,
  ignoreHoldfastError,
  ignoringKinds,
  isHoldfastError,
  masterFolderNames,
  must,
  oldestDataFormat,
  parseProjectionsPointer,
  projectionsSlots,
  type ProjectionsPointer,
} from "@holdfast/base";
import {
  formerEmptyDataFormat,
  digestKey,
  requireSupportedTables,
  rowsIn,
  tooOldError,
} from "@holdfast/catalogue/format";
import { defineTable, readerOf, record, tableKey, uint } from "@holdfast/domain/store";
import {
  replaceFile,
  Semaphore,
  type Disk,
  type KeyValueChange,
  type KeyValueRange,
  type KeyValueSnapshot,
  type KeyValueStore,
  type Random,
} from "@holdfast/runtime";
import { CheckedStore } from "./checked-store.ts";
import { ChecksumFile, savedRowsMin } from "./checksum-file.ts";
import { readProgress } from "./fold-entry.ts";

/**
 * The oldest data format that a build must support in order to open these tables. It is stored as a row, so that
 * snapshots and backups include it.
 */
const formatTable = defineTable({
  name: "dataFormat",
  tag: 0x66,
  keyParts: [],
  value: record<{ readonly format: number }>({ format: uint }),
});

/**
 * The location of the projections: two folders, only one of which is active, and a pointer file that names the active
 * folder.
 */
export interface ProjectionsPlace {
  readonly disk: Disk;
  readonly data: string;
  readonly random: Random;
  /**
   * Opens or creates the key-value store in a folder. Throws `precondition` if another process is using the store,
   * `dataLoss` if the store is damaged, and `diskFailed` if the disk fails.
   */
  readonly openStore: (path: string) => Promise<KeyValueStore>;
  /** Deletes the store in a folder, if the folder has one. The store must not be open. */
  readonly removeStore: (path: string) => Promise<void>;
}

type Slot = ProjectionsPointer["slot"];
const pointerName = masterFolderNames.projectionsPointer;
const clearRowsMax = 1000;

type OnDamage = (reason: string) => void;

/** A new state that is being written to the inactive folder. It is cancelled when a newer replacement begins. */
export interface Replacement {
  /** Adds rows. Throws `precondition` if the replacement has been cancelled. */
  write(changes: readonly KeyValueChange[]): Promise<void>;
  get(key: Uint8Array): Uint8Array | undefined;
  /**
   * Makes the added rows the active state, durably and atomically. `onSwap` is called at the moment the rows become
   * visible to readers. Throws `precondition` if the replacement was cancelled, `dataLoss` if the rows do not match
   * their digest, and `invalidArgument` if the rows are too old.
   */
  activate(onSwap: () => void): Promise<void>;
  /** Deletes the added rows. Does nothing if the replacement has already been cancelled or activated. */
  discard(): Promise<void>;
}

/**
 * The store that holds the projections. The entire state can be replaced by writing the new state to the inactive
 * folder, which is then activated by renaming a single file. A crash therefore leaves either the complete old state or
 * the complete new state. All reads are verified by `CheckedStore`.
 */
export class ProjectionsStore implements KeyValueStore {
  readonly #place: ProjectionsPlace;
  readonly #onDamage: OnDamage;
  #slot: Slot;
  #format: number;
  #active: CheckedStore;
  #inactive: KeyValueStore | undefined;
  /** Resolves when the rows of the previously active folder have been deleted. */
  #clearing: Promise<void> = Promise.resolve();
  /** Serialises access to the inactive folder. */
  readonly #inactiveLock = new Semaphore(1);
  /** Identifies the replacement that may use the inactive folder. All earlier ones are cancelled. */
  #replacementId: symbol | undefined;

  private constructor(
    place: ProjectionsPlace,
    { slot, format }: ProjectionsPointer,
    current: CheckedStore,
    onDamage: OnDamage,
  ) {
    this.#place = place;
    this.#onDamage = onDamage;
    this.#slot = slot;
    this.#format = format;
    this.#active = current;
  }

  /**
   * Opens the active folder. `onDamage` is called if damage is found later. Throws `dataLoss` if the rows are damaged
   * and `invalidArgument` if their data format is too new or too old. Errors from `openStore` are passed on.
   */
  static async open(place: ProjectionsPlace, onDamage: OnDamage): Promise<ProjectionsStore> {
    const written = await readPointer(place);
    const slot = written?.slot ?? (await findActiveSlot(place));
    const store = await openChecked(place, slot, { mayLackDigest: written === undefined, onDamage });
    try {
      requireSupportedTables(readerOf(store), place.data);
      const pointer = { slot, format: Math.max(written?.format ?? oldestDataFormat, formatOf(store) ?? 0) };
      requireKnownFormat(place, pointer.format);
      if (pointer.format !== written?.format) await writePointer(place, pointer);
      // Write the format row if it is missing or out of date, which happens in new tables and after a power cut during
      // `raiseFormat`. Without this row, the format of a snapshot could not be checked.
      if (formatOf(store) !== pointer.format) await writeFormat(store, pointer.format);
      return new ProjectionsStore(place, pointer, store, onDamage);
    } catch (error) {
      await store.close().catch(ignoreHoldfastError);
      throw error;
    }
  }

  /**
   * Builds a new active state from the pieces of a snapshot. The current state is not opened, and stays in its folder.
   * Throws `dataLoss` if the pieces are damaged or incomplete, and passes on errors from `open`.
   */
  static async rebuild(place: ProjectionsPlace, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const slot = otherSlot((await readPointer(place))?.slot ?? (await findActiveSlot(place)));
    const store = await openEmpty(place, slot);
    try {
      for await (const piece of pieces) await store.write(rowsIn(piece));
      const { checked } = await activate(place, { slot, store }, ignore);
      await checked.release();
    } finally {
      await store.close();
    }
  }

  /** The digest of all rows, as of the last `write`. */
  get digest(): CheckedStore["digest"] {
    return this.#active.digest;
  }

  /** See `CheckedStore.hasSkippedRows`. */
  get hasSkippedRows(): boolean {
    return this.#active.hasSkippedRows;
  }

  /** Deletes the inactive folder, which holds the damaged rows after `rebuild`. Call this before any `replace`. */
  removeInactive(): Promise<void> {
    return this.#place.removeStore(pathOf(this.#place, otherSlot(this.#slot)));
  }

  /** The data format that a build must support in order to open this state. */
  get format(): number {
    return this.#format;
  }

  /**
   * Prevents older versions from opening this state. The change is durable when the promise resolves. Call this before
   * writing rows in the new format.
   */
  async raiseFormat(format: number): Promise<void> {
    if (format <= this.#format) return;
    await writePointer(this.#place, { slot: this.#slot, format });
    this.#format = format;
    await writeFormat(this.#active, format);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    return this.#active.get(key);
  }

  write(batch: readonly KeyValueChange[], options?: { readonly isDurable?: boolean }): Promise<void> {
    return this.#active.write(batch, options);
  }

  range(range: KeyValueRange): AsyncIterable<readonly [key: Uint8Array, value: Uint8Array]> {
    return this.#active.range(range);
  }

  snapshot(): Promise<KeyValueSnapshot> {
    return this.#active.snapshot();
  }

  findMissingFile(): Promise<string | undefined> {
    return this.#active.findMissingFile();
  }

  async close(): Promise<void> {
    await this.#clearing;
    await this.#active.close();
    await this.#inactive?.close();
    if (this.digest.rowCount >= savedRowsMin) await this.#active.saveChecksums(new ChecksumFile(this.#place));
  }

  /**
   * Starts writing a new state, and cancels any earlier replacement. If the earlier replacement is being activated,
   * waits for the activation to finish.
   */
  replace(): Promise<Replacement> {
    const id = Symbol("replacement");
    this.#replacementId = id;
    return this.#useInactive(id, async () => {
      const slot = otherSlot(this.#slot);
      await this.#clearing;
      await this.#inactive?.close();
      const other = await openEmpty(this.#place, slot);
      this.#inactive = other;
      return {
        write: (changes) => this.#useInactive(id, () => other.write(changes)),
        get: (key) => (this.#replacementId === id ? other.get(key) : undefined),
        activate: (onSwap) => this.#useInactive(id, () => this.#activate(slot, () => this.#swapped(id, onSwap))),
        discard: () => this.#discard(id, other),
      };
    });
  }

  async #activate(slot: Slot, onSwapped: () => void): Promise<void> {
    const other = must(this.#inactive, "the inactive store is open before it is activated");
    const { checked, format } = await activate(this.#place, { slot, store: other }, this.#onDamage);
    const former = this.#active.release();
    this.#format = format;
    this.#active = checked;
    this.#slot = slot;
    onSwapped();
    // The old rows can be deleted immediately, because their remaining readers use snapshots.
    this.#inactive = await former;
    this.#clearing = clear(this.#inactive).catch(ignore);
  }

  /**
   * Marks the replacement as finished. Its folder is now the active folder, so the replacement must not write any more
   * rows there.
   */
  #swapped(id: symbol, onSwap: () => void): void {
    if (this.#replacementId === id) this.#replacementId = undefined;
    onSwap();
  }

  async #discard(id: symbol, other: KeyValueStore): Promise<void> {
    if (this.#replacementId !== id) return;
    // A `precondition` error means that a newer replacement has begun. That replacement deletes these rows.
    await this.#useInactive(id, () => clear(other)).catch(ignoringKinds("precondition"));
  }

  /**
   * Runs `work` with exclusive access to the inactive folder. Throws `precondition` if the replacement has been
   * cancelled.
   */
  #useInactive<T>(id: symbol, work: () => Promise<T>): Promise<T> {
    return this.#inactiveLock.run(() => {
      if (this.#replacementId === id) return work();
      throw new HoldfastError("precondition", "This snapshot was discarded, because a newer one has arrived.");
    });
  }
}

/** Ignores an error in a folder. This is safe if the folder will be deleted or checked again before its next use. */
const ignore = (_error: unknown): void => undefined;

const otherSlot = (slot: Slot): Slot => (slot === projectionsSlots[0] ? projectionsSlots[1] : projectionsSlots[0]);
const pathOf = ({ data }: ProjectionsPlace, slot: Slot): string => `${data}/${slot}`;

/**
 * Opens a folder's store and checks its rows. Set `mayLackDigest` if no pointer file names the folder, because such a
 * folder is either new or too old.
 */
async function openChecked(
  place: ProjectionsPlace,
  slot: Slot,
  { mayLackDigest, onDamage }: { readonly mayLackDigest: boolean; readonly onDamage: OnDamage },
): Promise<CheckedStore> {
  const store = await place.openStore(pathOf(place, slot));
  try {
    const isDigestRequired = !mayLackDigest || store.get(digestKey) !== undefined;
    // Check the level first, because opening the store would add a digest, and tables that are too old must not change.
    if (!isDigestRequired) requireSupportedTables(readerOf(store), place.data);
    const saved = new ChecksumFile(place);
    return await CheckedStore.open(store, { random: place.random, isDigestRequired, onDamage, saved });
  } catch (error) {
    // The first error decides whether the tables are rebuilt, so a failure to close must not replace it.
    await store.close().catch(ignoreHoldfastError);
    throw error;
  }
}

async function openEmpty(place: ProjectionsPlace, slot: Slot): Promise<KeyValueStore> {
  await place.removeStore(pathOf(place, slot));
  return place.openStore(pathOf(place, slot));
}

/** Verifies a complete state, and writes the pointer file that makes its folder the active one. */
async function activate(
  place: ProjectionsPlace,
  { slot, store }: { readonly slot: Slot; readonly store: KeyValueStore },
  onDamage: OnDamage,
): Promise<{ readonly checked: CheckedStore; readonly format: number }> {
  requireSupportedTables(readerOf(store), `The snapshot or backup for ${place.data}`);
  await store.write([], { isDurable: true });
  const storedFormat = formatOf(store);
  // Only the empty state has neither a format nor a digest.
  const isDigestRequired = storedFormat !== undefined;
  const format = storedFormat ?? oldestDataFormat;
  const checked = await CheckedStore.open(store, { random: place.random, isDigestRequired, onDamage });
  try {
    await writePointer(place, { slot, format });
  } catch (error) {
    // Stop the background check of the rows, because the store will be cleared or closed.
    await checked.release();
    throw error;
  }
  return { checked, format };
}

/** Returns the folder with the newest complete state. This is needed only if the pointer file is missing or damaged. */
async function findActiveSlot(place: ProjectionsPlace): Promise<Slot> {
  if ((await place.disk.stat(pathOf(place, projectionsSlots[1]))) === undefined) return projectionsSlots[0];
  // A damaged folder ranks below every intact folder.
  const appliedIndexIn = async (slot: Slot): Promise<number> => {
    try {
      const store = await openChecked(place, slot, { mayLackDigest: false, onDamage: ignore });
      const { appliedIndex } = readProgress(readerOf(store));
      await store.close();
      return appliedIndex;
    } catch (error) {
      if (isHoldfastError(error, "dataLoss")) return Number.NEGATIVE_INFINITY;
      throw error;
    }
  };
  return (await appliedIndexIn(projectionsSlots[1])) > (await appliedIndexIn(projectionsSlots[0]))
    ? projectionsSlots[1]
    : projectionsSlots[0];
}

async function clear(store: KeyValueStore): Promise<void> {
  let removals: KeyValueChange[] = [];
  for await (const [key] of store.range({})) {
    removals.push({ key, value: undefined });
    if (removals.length < clearRowsMax) continue;
    await store.write(removals);
    removals = [];
  }
  if (removals.length > 0) await store.write(removals);
}

function formatOf(store: KeyValueStore): number | undefined {
  return readerOf(store).get(formatTable, [])?.format;
}

function writeFormat(store: KeyValueStore, format: number): Promise<void> {
  return store.write([{ key: tableKey(formatTable, []), value: formatTable.value.encode({ format }) }]);
}

/**
 * Returns undefined if the pointer file is missing or damaged. Throws `invalidArgument` if it names an unsupported data
 * format.
 */
async function readPointer(place: ProjectionsPlace): Promise<ProjectionsPointer | undefined> {
  const path = `${place.data}/${pointerName}`;
  if ((await place.disk.stat(path)) === undefined) return undefined;
  const text = new TextDecoder().decode(await place.disk.readFile(path));
  const pointer = parseProjectionsPointer(text);
  if (pointer !== undefined) requireKnownFormat(place, pointer.format);
  return pointer;
}

function requireKnownFormat({ data }: ProjectionsPlace, format: number): void {
  if (format < formerEmptyDataFormat) throw tooOldError(data);
  if (format <= dataFormat) return;
  throw new HoldfastError(
    "invalidArgument",
    `${data} was written by a newer version of Holdfast (data format ${format}; this version supports up to ${dataFormat}). Nothing was changed. Start the newer version again`,
  );
}

function writePointer({ disk, data }: ProjectionsPlace, pointer: ProjectionsPointer): Promise<void> {
  return replaceFile(disk, `${data}/${pointerName}`, new TextEncoder().encode(formatProjectionsPointer(pointer)));
}
