/**
 * Saves running uploads in the browser, so that they can be reported and resumed after a reload. Progress is stored in
 * `localStorage`, which works over plain HTTP and can be written while the page unloads. If the browser provides file
 * handles for the dropped files, the handles are stored in IndexedDB, so that the upload can resume automatically.
 * Phones have no such handles, and store copies of the files instead (`file-copies.ts`).
 * Uploads still work if browser storage is blocked or full.
 */
import { dayMs, ignoringInstancesOf, parseObject } from "@holdfast/base";
import { createStore, delMany, entries, keys, set } from "idb-keyval";
import { basePath, isLinkPage } from "../../lib/base-path.ts";
import { tryStorage } from "../../lib/browser-storage.ts";
import { randomHex } from "../../lib/random.ts";
import { isFromHere, tryDatabase } from "../../lib/stored-records.ts";
import { heldNames, holdName } from "../../lib/tab-lock.ts";
import { nowMs } from "../../lib/time.ts";
import { deleteBatchCopies, deleteCopies, storeCopies, type PendingFile } from "./file-copies.ts";
import type { BatchProgress } from "./model/batch-progress.ts";

/** The account that uploads a batch, and the folder that receives it. */
export interface BatchTarget {
  readonly account: string;
  readonly parentId: number;
  readonly folderName: string;
}

export interface SavedBatch extends BatchTarget {
  readonly batchKey: string;
  /** See `isFromHere`. */
  readonly basePath?: string;
  readonly progress: BatchProgress;
  readonly savedAtMs: number;
  /**
   * Whether the page that ran the batch was closed normally. The flag stays false if the page crashed or was terminated
   * by a phone's operating system.
   */
  readonly isClosed: boolean;
  readonly hasHandles: boolean;
  /** Whether the browser was asked to store copies of the files. It may have refused, or deleted them since. */
  readonly hasCopies?: boolean;
}

/**
 * The data that is needed to resume a batch: the handles of the dropped items, and the paths that are already uploaded.
 */
export interface SavedHandles {
  readonly roots: readonly FileSystemHandle[];
  readonly donePaths: ReadonlySet<string>;
}

/** Identifies the content of an uploaded file by the SHA-256 hashes of its parts, in hex. */
export interface SentContent {
  readonly sizeBytes: number;
  readonly partSizeBytes: number;
  readonly sha256s: readonly string[];
}

/** A file that was sent through a link. */
export interface SentFile extends SentContent {
  readonly path: string;
  /** The id of the request, if the record was stored before the answer. The file may or may not have arrived. */
  readonly requestId?: string;
}

const prefix = "holdfast.batch.";
const keptMs = 30 * dayMs;
const store = createStore("holdfast-uploads", "batches");
const listeners = new Set<() => void>();
/** The keys of the batches that this page is uploading. */
const running = new Set<string>();

/**
 * Saves the progress of a running batch until `end` is called. It also lets other tabs detect that the batch is still
 * running.
 */
export class BatchLog {
  readonly #target: BatchTarget;
  readonly #batchKey: string;
  readonly #release: () => void;
  #hasHandles: boolean;
  #hasCopies: boolean;
  /** The keys of the stored copies, by the ids of their items in the queue. */
  readonly #copyKeys = new Map<number, string>();
  #done: (string | SentFile)[] = [];
  #savedText = "";

  /** Starts a new record, or continues the record of the interrupted batch `stopped`. */
  constructor({ account, parentId, folderName }: BatchTarget, stopped?: SavedBatch) {
    this.#target = { account, parentId, folderName };
    this.#batchKey = stopped?.batchKey ?? randomHex(8);
    this.#hasHandles = stopped?.hasHandles === true;
    this.#hasCopies = stopped?.hasCopies === true;
    this.#release = holdName(prefix + this.#batchKey);
    running.add(this.#batchKey);
    if (stopped !== undefined) this.save(stopped.progress, false);
  }

  /** Saves the handles of the dropped items, unless the batch is complete by the time they are available. */
  keepHandles(handles: Promise<readonly FileSystemHandle[]>): void {
    const keep = async (roots: readonly FileSystemHandle[]) => {
      if (!running.has(this.#batchKey)) return;
      this.#hasHandles = true;
      await tryDatabase(() => set(this.#batchKey, { roots }, store));
    };
    handles.then(keep).catch(ignoringInstancesOf(DOMException));
  }

  /** Starts to store copies of the files, which are given by the ids of their items. */
  keepCopies(files: ReadonlyMap<number, PendingFile>): void {
    this.#hasCopies = true;
    for (const [itemId, copyKey] of storeCopies(this.#batchKey, files)) this.trackCopy(itemId, copyKey);
  }

  /** Records that an item has a stored copy. */
  trackCopy(itemId: number, copyKey: string): void {
    this.#copyKeys.set(itemId, copyKey);
  }

  /** Deletes the copies of the items that have been uploaded, skipped or cancelled. */
  releaseCopies(isNeeded: (itemId: number) => boolean): void {
    const released = [...this.#copyKeys].filter(([itemId]) => !isNeeded(itemId));
    for (const [itemId] of released) this.#copyKeys.delete(itemId);
    if (released.length > 0) void deleteCopies(released.map(([, copyKey]) => copyKey));
  }

  /** Records that a file has been uploaded. The record is stored by the next call to `save`. */
  done(path: string, content: SentContent | undefined): void {
    if (this.#hasHandles) this.#done.push(path);
    if (isLinkPage && content !== undefined) this.#done.push({ ...content, path });
  }

  /** Records files that a visitor is about to send, so that they can be sent with the same ids after a reload. */
  async sending(files: readonly Required<SentFile>[]): Promise<void> {
    if (isLinkPage) await this.#append(files);
  }

  #append(records: readonly (string | SentFile)[]): Promise<void> {
    return tryDatabase(() => set(`${this.#batchKey}/${randomHex(8)}`, records, store));
  }

  /** Writes the newly uploaded paths, and the progress if it has changed. */
  save(progress: BatchProgress, isClosed: boolean): void {
    const done = this.#done.splice(0);
    if (done.length > 0) void this.#append(done);
    const sources = { hasHandles: this.#hasHandles, hasCopies: this.#hasCopies };
    const batch = { ...this.#target, ...sources, basePath, batchKey: this.#batchKey, progress, isClosed };
    const text = JSON.stringify(batch);
    if (text !== this.#savedText) write({ ...batch, savedAtMs: nowMs() });
    this.#savedText = text;
  }

  /**
   * Deletes the record of a complete batch. If the user must choose some files again, `remainder` describes them, and
   * the batch is saved as interrupted instead.
   */
  end(remainder: BatchProgress | undefined): void {
    const batchKey = this.#batchKey;
    if (this.#hasCopies) void deleteBatchCopies((key) => key === batchKey);
    this.#hasCopies = false;
    running.delete(batchKey);
    this.#release();
    if (remainder === undefined) forgetBatch({ batchKey, hasHandles: this.#hasHandles });
    else this.save(remainder, true);
  }
}

/**
 * Returns an account's saved batches, newest first, excluding any that this page is running. Also deletes expired
 * batches for all accounts.
 */
export function savedBatches(account: string): readonly SavedBatch[] {
  const all = readAll();
  const isExpired = ({ savedAtMs }: SavedBatch) => nowMs() - savedAtMs > keptMs;
  for (const batch of all.filter(isExpired)) remove(batch);
  return all
    .filter(
      (batch) => batch.account === account && isFromHere(batch) && !isExpired(batch) && !running.has(batch.batchKey),
    )
    .sort((left, right) => right.savedAtMs - left.savedAtMs);
}

/**
 * Finds the batches that were running in a page that crashed or was terminated. Asking other tabs can take two seconds.
 */
export async function findAbandoned(account: string): Promise<readonly SavedBatch[]> {
  const open = savedBatches(account).filter(({ isClosed }) => !isClosed);
  if (open.length === 0) return [];
  const held = await heldNames();
  return open.filter(({ batchKey }) => !held.has(prefix + batchKey));
}

/** Calls `listener` when any tab changes a saved batch. Returns a function that removes the listener. */
export function onBatchesChanged(listener: () => void): () => void {
  const onStorage = ({ key }: StorageEvent) => key?.startsWith(prefix) !== false && listener();
  listeners.add(listener);
  addEventListener("storage", onStorage);
  return () => {
    listeners.delete(listener);
    removeEventListener("storage", onStorage);
  };
}

/** Loads the handles of a batch. Returns undefined if the browser has none. */
export async function loadHandles({ batchKey, hasHandles }: SavedBatch): Promise<SavedHandles | undefined> {
  if (!hasHandles) return undefined;
  const all = await readDatabase<Pick<SavedHandles, "roots"> | readonly string[]>();
  const saved = all.find(([key]) => key === batchKey)?.[1];
  if (saved === undefined || !("roots" in saved)) return undefined;
  const paths = all.filter(([key]) => key.startsWith(`${batchKey}/`)).flatMap(([, part]) => part as readonly unknown[]);
  return { roots: saved.roots, donePaths: new Set(paths.filter((path) => typeof path === "string")) };
}

/** Returns the files that interrupted batches have sent through a link, by their paths. */
export async function loadSentFiles(batches: readonly SavedBatch[]): Promise<ReadonlyMap<string, readonly SentFile[]>> {
  const batchKeys = new Set(batches.map(({ batchKey }) => batchKey));
  const all = batchKeys.size === 0 ? [] : await readDatabase<readonly (string | SentFile)[]>();
  const done = all.flatMap(([key, part]) => (batchKeys.has(key.slice(0, key.indexOf("/"))) ? part : []));
  const sent = done.filter((file) => typeof file !== "string");
  return Map.groupBy(sent, ({ path }) => path);
}

async function readDatabase<Value>(): Promise<readonly [string, Value][]> {
  return (await tryDatabase(() => entries<string, Value>(store))) ?? [];
}

/**
 * Removes items from interrupted batches when the user drops them on the same folder again, because the new batch
 * uploads them. A batch with copies is left to resume, because an iPhone gives different photos the same name.
 */
export function takeOver({ account, parentId }: BatchTarget, dropped: ReadonlySet<string>): void {
  for (const batch of savedBatches(account).filter(({ hasCopies }) => hasCopies !== true)) {
    const names = batch.progress.names.filter((name) => !dropped.has(name));
    if (batch.parentId !== parentId || names.length === batch.progress.names.length) continue;
    if (names.length === 0) forgetBatch(batch);
    else write({ ...batch, progress: { ...batch.progress, names } });
  }
}

/** Records that a batch has no copies, so that the user is asked to choose its files again. */
export function forgetCopies(batch: SavedBatch): void {
  write({ ...batch, hasCopies: false });
}

/**
 * Deletes the copies that no saved batch refers to. If a user has signed in, it also deletes the copies of other users.
 */
export function deleteStrayCopies(account: string): Promise<void> {
  const isKept = (batch: SavedBatch) =>
    batch.hasCopies === true && (isLinkPage || batch.account === account || !isFromHere(batch));
  const kept = new Set(readAll().flatMap((batch) => (isKept(batch) ? batch.batchKey : [])));
  return deleteBatchCopies((batchKey) => !kept.has(batchKey) && !running.has(batchKey));
}

/** Whether an interrupted upload to this server has copies of its files. */
export function hasCopiesFromHere(): boolean {
  return readAll().some((batch) => batch.hasCopies === true && isFromHere(batch));
}

/** Deletes all copies except those that belong to another server or link on this host name. */
export function deleteCopiesFromHere(): Promise<void> {
  const others = new Set(readAll().flatMap((batch) => (isFromHere(batch) ? [] : batch.batchKey)));
  return deleteBatchCopies((batchKey) => !others.has(batchKey));
}

/** Deletes the interrupted uploads to this server, or through this page's link, with their copies. */
export function forgetBatchesFromHere(): Promise<void> {
  readAll().filter(isFromHere).forEach(remove);
  return deleteCopiesFromHere();
}

/** Deletes the record of a batch, and notifies the listeners. */
export function forgetBatch(batch: Pick<SavedBatch, "batchKey" | "hasHandles">): void {
  remove(batch);
  for (const listener of listeners) listener();
}

function remove({ batchKey, hasHandles }: Pick<SavedBatch, "batchKey" | "hasHandles">): void {
  tryStorage(() => localStorage.removeItem(prefix + batchKey));
  if (!hasHandles && !isLinkPage) return;
  const isOwn = (key: string) => key.split("/")[0] === batchKey;
  void tryDatabase(async () => delMany((await keys<string>(store)).filter(isOwn), store));
}

function write(batch: SavedBatch): void {
  tryStorage(() => localStorage.setItem(prefix + batch.batchKey, JSON.stringify(batch)));
  for (const listener of listeners) listener();
}

function readAll(): readonly SavedBatch[] {
  const texts = tryStorage(() =>
    Object.keys(localStorage).flatMap((key) => (key.startsWith(prefix) ? (localStorage.getItem(key) ?? []) : [])),
  );
  return (texts ?? []).flatMap((text) => (parseObject(text) as SavedBatch | undefined) ?? []);
}
