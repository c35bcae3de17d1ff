import { open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { errorCodeOf, handledElsewhere, HoldfastError, ignoringCodes, must, plainBytes } from "@holdfast/base";
import type { KeyValueChange, KeyValueRange, KeyValueSnapshot, KeyValueStore } from "../../ports/key-value-store.ts";
import { diskCall, toDiskError } from "../disk/disk-errors.ts";
import { verifyLevelFiles } from "./level-files.ts";
import { LevelSnapshots, readPages, type Database, type Page } from "./level-snapshots.ts";

export interface LevelStoreOptions {
  /** The size at which the in-memory table is written to disk. The default is 8 MiB. */
  readonly writeBufferSizeBytes?: number;
}

/**
 * Opens or creates a LevelDB in the folder `path`, after verifying the checksums in its files. Throws `precondition` if
 * another process has the database open, and `dataLoss` if a file is damaged or missing. Other errors: `noSpace`,
 * `diskFailed`.
 */
export async function openLevelStore(path: string, options: LevelStoreOptions = {}): Promise<KeyValueStore> {
  await diskCall(`verify the store ${path}`, () => verifyLevelFiles(path));
  // The module is loaded lazily, so that programs without a store avoid the cost of loading it.
  const { Level } = await import("level");
  const level = new Level<Buffer, Buffer>(path, {
    keyEncoding: "buffer",
    valueEncoding: "buffer",
    // This cache of decompressed blocks never shrinks. The master caches its frequently used rows itself.
    cacheSize: 8 * 1024 * 1024,
    writeBufferSize: options.writeBufferSizeBytes ?? 8 * 1024 * 1024,
  });
  try {
    await level.open();
  } catch (error) {
    if (isLocked(error)) {
      throw new HoldfastError("precondition", `the store ${path} is open in another process; stop that process first`, {
        reason: "FolderInUse",
        cause: error,
      });
    }
    throw toDiskError(`open the store ${path}`, error);
  }
  return new LevelStore(path, level);
}

/** Deletes a LevelDB, even if it is damaged. The database must not be open. Does nothing if it does not exist. */
export function removeLevelStore(path: string): Promise<void> {
  return diskCall(`remove the store ${path}`, () => rm(path, { recursive: true, force: true }));
}

/**
 * Tests whether LevelDB works on a file system, using a temporary store at `path`. LevelDB does not memory-map any file
 * until it writes a table, so without this test, an unsuitable file system would fail only after users had stored data.
 * Throws `invalidArgument` if the test fails, and passes on errors from `openLevelStore`.
 */
export async function probeLevelStore(path: string): Promise<void> {
  await removeLevelStore(path);
  try {
    const store = await openLevelStore(path);
    await store.write([{ key: Uint8Array.of(1), value: Uint8Array.of(1) }]).finally(() => store.close());
    // Reopen the store, because LevelDB converts its journal into a table when it is opened.
    await (await openLevelStore(path)).close();
  } finally {
    await removeLevelStore(path);
  }
}

function isLocked(error: unknown): boolean {
  return error instanceof Error && errorCodeOf(error.cause) === "LEVEL_LOCKED";
}

interface QueuedBatch {
  readonly sequence: number;
  readonly changes: readonly KeyValueChange[];
  readonly isDurable: boolean;
  readonly settle: PromiseWithResolvers<void>;
}

interface PendingValue {
  readonly sequence: number;
  readonly value: Uint8Array | undefined;
}

/** Writes one LevelDB batch at a time. Batches that arrive meanwhile are merged into the next one, in order. */
class LevelStore implements KeyValueStore {
  readonly #path: string;
  readonly #level: Database;
  readonly #snapshots: LevelSnapshots;
  /** The functions that are called as soon as the running batch has been written. */
  readonly #betweenBatches: (() => void)[] = [];
  /** The values that have not reached LevelDB yet. Their keys are converted to latin1 strings. */
  readonly #pending = new Map<string, PendingValue>();
  /**
   * The batches that have not been added to `#pending` yet. Adding is deferred until the next read, because by then
   * most batches have reached LevelDB and can be skipped.
   */
  #unindexed: Pick<QueuedBatch, "sequence" | "changes">[] = [];
  #queue: QueuedBatch[] = [];
  #sequence = 0;
  #running: Promise<void> | undefined;
  /** Resolves when the newest batch has been written or has failed. It never rejects. */
  #newest: Promise<void> = Promise.resolve();
  #failure: HoldfastError | undefined;
  #isClosed = false;

  constructor(path: string, level: Database) {
    this.#path = path;
    this.#level = level;
    this.#snapshots = new LevelSnapshots(level);
  }

  get(key: Uint8Array): Uint8Array | undefined {
    this.#mustBeOpen();
    const buffer = asBuffer(key);
    if (this.#unindexed.length > 0) this.#indexPending();
    if (this.#pending.size > 0) {
      const pending = this.#pending.get(buffer.toString("latin1"));
      if (pending !== undefined) return pending.value;
    }
    try {
      return asPlain(this.#level.getSync(buffer));
    } catch (error) {
      throw toDiskError(`read the store ${this.#path}`, error);
    }
  }

  write(batch: readonly KeyValueChange[], options: { readonly isDurable?: boolean } = {}): Promise<void> {
    this.#mustBeOpen();
    const sequence = ++this.#sequence;
    this.#unindexed.push({ sequence, changes: batch });
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    const settle = Promise.withResolvers<void>();
    const written = settle.promise;
    this.#queue.push({ sequence, changes: batch, isDurable: options.isDurable ?? false, settle });
    this.#newest = written.catch(handledElsewhere);
    this.#running ??= this.#drain();
    return written;
  }

  range(range: KeyValueRange): AsyncIterable<readonly [Uint8Array, Uint8Array]> {
    this.#mustBeOpen();
    return this.#pairs(readPages(this.#level, range), this.#newest);
  }

  async snapshot(): Promise<KeyValueSnapshot> {
    this.#mustBeOpen();
    await this.#newest;
    if (this.#running === undefined) return this.#openSnapshot();
    return new Promise((resolve) => void this.#betweenBatches.push(() => resolve(this.#openSnapshot())));
  }

  async #openSnapshot(): Promise<KeyValueSnapshot> {
    this.#mustBeOpen();
    const snapshot = this.#snapshots.open();
    return {
      get: (key) => {
        this.#mustBeOpen();
        try {
          return asPlain(snapshot.get(asBuffer(key)));
        } catch (error) {
          throw toDiskError(`read the store ${this.#path}`, error);
        }
      },
      range: (range) => this.#pairs(snapshot.pages(range)),
      sizeBytesEstimate: async () => {
        this.#mustBeOpen();
        return approximateBytes(this.#level);
      },
      close: () => diskCall(`close a snapshot of the store ${this.#path}`, () => snapshot.close()),
    };
  }

  async *#pairs(
    pages: AsyncIterable<Page>,
    earlier?: Promise<void>,
  ): AsyncGenerator<readonly [Uint8Array, Uint8Array]> {
    await earlier;
    this.#mustBeOpen();
    try {
      for await (const page of pages) for (const [key, value] of page) yield [plainBytes(key), plainBytes(value)];
    } catch (error) {
      // Closing the store also closes its iterators, which is not a disk error.
      this.#mustBeOpen();
      throw toDiskError(`read the store ${this.#path}`, error);
    }
  }

  async findMissingFile(): Promise<string | undefined> {
    // LevelDB replaces files in the background, so one listing of the folder can miss a file that is not lost.
    const suspects = await this.#listMissing();
    const name = suspects.length === 0 ? undefined : (await this.#listMissing()).find((one) => suspects.includes(one));
    return name === undefined ? undefined : join(this.#path, name);
  }

  async #listMissing(): Promise<readonly string[]> {
    this.#mustBeOpen();
    const needed = ["CURRENT", "MANIFEST-*", "*.log", ...tableNamesOf(this.#level)];
    const list = () => readdir(this.#path).catch(ignoringCodes("ENOENT"));
    const names = (await diskCall(`list the store ${this.#path}`, list)) ?? [];
    const found = new Set(names.map((name) => (name.endsWith(".ldb") ? name : name.replace(/\d+/, "*"))));
    return needed.filter((name) => !found.has(name));
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    await this.#running;
    await this.#level.close();
  }

  #indexPending(): void {
    for (const { sequence, changes } of this.#unindexed.splice(0))
      for (const { key, value } of changes) this.#pending.set(asBuffer(key).toString("latin1"), { sequence, value });
  }

  async #drain(): Promise<void> {
    while (this.#queue.length > 0) {
      const group = this.#queue;
      this.#queue = [];
      try {
        if (this.#failure !== undefined) throw this.#failure;
        await this.#writeGroup(group);
        for (const batch of group) batch.settle.resolve();
      } catch (error) {
        // After a failed write, all later writes are refused, because they would otherwise be stored without the batch
        // before them.
        this.#failure ??= toDiskError(`write the store ${this.#path}`, error);
        for (const batch of group) batch.settle.reject(this.#failure);
      }
      for (const waiting of this.#betweenBatches.splice(0)) waiting();
    }
    this.#running = undefined;
  }

  async #writeGroup(group: readonly QueuedBatch[]): Promise<void> {
    const last = must(group.at(-1), "a group holds a batch").sequence;
    // A chained batch takes half the processor time of an array of operations.
    const batch = this.#level.batch();
    for (const { changes } of group)
      for (const { key, value } of changes) {
        const name = asBuffer(key);
        this.#snapshots.beforeWrite(name);
        if (value === undefined) batch.del(name);
        else batch.put(name, asBuffer(value));
      }
    await batch.write();
    if (group.some(({ isDurable }) => isDurable)) await syncJournals(this.#path);
    this.#unindexed = this.#unindexed.filter(({ sequence }) => sequence > last);
    if (last === this.#sequence) return this.#pending.clear();
    for (const [name, { sequence }] of this.#pending) if (sequence <= last) this.#pending.delete(name);
  }

  #mustBeOpen(): void {
    if (this.#isClosed) throw new HoldfastError("precondition", `the store ${this.#path} was closed`);
  }
}

/**
 * Makes all previous writes durable by syncing the journal files. LevelDB's `sync` option is not enough, because
 * `level` 10 skips empty batches and LevelDB syncs only its newest journal. A journal that has disappeared can be
 * ignored, because LevelDB has converted it into a synced table.
 */
async function syncJournals(folder: string): Promise<void> {
  const journals = (await readdir(folder)).filter((name) => name.endsWith(".log"));
  for (const name of [...journals, "."]) {
    await using file = await open(join(folder, name)).catch(ignoringCodes("ENOENT"));
    await file?.sync();
  }
}

/** Returns the approximate size of the store, using a LevelDB method that the types of `level` do not declare. */
async function approximateBytes(level: Database): Promise<number> {
  const sized = level as unknown as { readonly approximateSize?: (start: Buffer, end: Buffer) => Promise<number> };
  return (await sized.approximateSize?.(Buffer.alloc(0), Buffer.alloc(64, 0xff))) ?? 0;
}

/** Returns the names of the table files in use. LevelDB describes each on a line that begins with "number:size[". */
function tableNamesOf(level: Database): readonly string[] {
  const described = level as unknown as { readonly getProperty: (name: string) => string };
  const numbers = described.getProperty("leveldb.sstables").match(/(?<=^ )\d+(?=:\d+\[)/gm) ?? [];
  return numbers.map((number) => `${number.padStart(6, "0")}.ldb`);
}

function asPlain(value: Buffer | undefined): Uint8Array | undefined {
  return value === undefined ? undefined : plainBytes(value);
}

/**
 * V8 stores typed arrays up to this size inside its heap. Reading the `buffer` property of such an array moves the data
 * out of the heap, which costs more than copying the array.
 */
const copiedBytesMax = 64;

function asBuffer(bytes: Uint8Array): Buffer {
  if (bytes.length <= copiedBytesMax) return Buffer.from(bytes);
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}
