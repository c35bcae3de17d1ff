import { mkdir, readdir, rm, stat, statfs } from "node:fs/promises";
import { availableParallelism } from "node:os";
import path from "node:path";
import {
  HoldfastError,
  ignoreMissingFile,
  ignoreSystemError,
  masterReserveBytes,
  must,
  sumOf,
  systemClient,
  type ClientId,
} from "@holdfast/base";
import type { Gauge, Logger, Metrics } from "@holdfast/observability";
import type { MemoryGuard } from "@holdfast/previews/node";
import type { Timers } from "@holdfast/runtime";
import {
  resumeShare,
  type IndexChanges,
  type IndexListener,
  type IndexProgress,
  type IndexQueries,
  type SearchIndex,
} from "../search-index.ts";
import { IndexProcess, type ChangeResult, type IndexCall } from "./index-process.ts";
import { ProgressFile } from "./progress-file.ts";

/**
 * The version of the index format. Increase it whenever you change how files are read, split into words or stored. A
 * new version makes every gateway rebuild its indexes.
 */
const recipe = 8;
/**
 * The index may use this fraction of the free space beyond the masters' reserve. The space that the index already
 * occupies counts as free.
 */
const shareOfFreeMax = 0.1;
/** One batch may exceed the size limit by this many bytes. */
const slackBytes = 16 * 1024 * 1024;
/** Indexes are deleted once they exceed the limit by this factor. */
const overshootMax = 1.25;
/**
 * If the gateway's child processes may use this much memory, the owners are divided between two index processes. A
 * search that includes shared files then uses two processor cores, and fewer searches wait for another owner's work.
 */
const secondProcessBudgetBytes = 1024 * 1024 * 1024;

export interface IndexFolderOptions {
  /** The gateway's cache folder. If it is empty, there is no index. */
  readonly directory: string;
  /** The size limit. 0 turns the index off. */
  readonly bytesMax: number;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** The memory budget that the index process shares with the preview workers. */
  readonly memory: MemoryGuard;
}

/**
 * Opens the search index on a gateway's disk. If the index is turned off, deletes any remaining index files and returns
 * undefined.
 */
export async function openSearchIndex(options: IndexFolderOptions): Promise<SearchIndex | undefined> {
  if (options.directory === "") return undefined;
  if (options.bytesMax > 0) return new IndexFolder(options);
  await removeIndexes(options.directory);
  return undefined;
}

/** Deletes all index folders except `keptName`. The cache folder also holds other data, which is left alone. */
async function removeIndexes(directory: string, keptName?: string): Promise<void> {
  for (const name of (await readdir(directory).catch(ignoreMissingFile)) ?? [])
    if (/^search-\d+-/.test(name) && name !== keptName)
      await rm(path.join(directory, name), { recursive: true, force: true });
}

/**
 * Stores the index in a folder named `search-RECIPE-CLUSTER`, with one SQLite file for each owner. An owner's file is
 * deleted if any operation on it fails.
 */
class IndexFolder implements SearchIndex {
  readonly progress: IndexProgress = { cleaned: {}, mergedBytes: {} };
  readonly #options: IndexFolderOptions;
  /** Each owner's file always uses the same process, which keeps it open and remembers its latest search. */
  readonly #processes: readonly IndexProcess[];
  readonly #usedGauge: Gauge;
  readonly #ownerIds = new Set<number>();
  readonly #sizesBytes = new Map<number, number>();
  /** The latest change of each owner's index. The next change waits for it to finish. */
  readonly #turns = new Map<number, Promise<unknown>>();
  #listener: IndexListener | undefined;
  #progressFile: ProgressFile | undefined;
  #folder = "";
  #isFull = false;

  constructor(options: IndexFolderOptions) {
    this.#options = options;
    const { timers, logger, memory } = options;
    const hasRoom = memory.budget.totalBytes >= secondProcessBudgetBytes && availableParallelism() > 1;
    this.#processes = Array.from({ length: hasRoom ? 2 : 1 }, () => new IndexProcess(timers, logger, memory));
    this.#usedGauge = options.metrics.gauge({
      name: "holdfast_search_index_bytes",
      help: "Size of the search index on this gateway's disk.",
    });
  }

  async open(clusterId: string, listener: IndexListener): Promise<void> {
    const { directory } = this.#options;
    const name = `search-${recipe}-${encodeURIComponent(clusterId)}`;
    this.#listener = listener;
    this.#folder = path.resolve(directory, name);
    try {
      await removeIndexes(directory, name);
      await mkdir(this.#folder, { recursive: true, mode: 0o700 });
      for (const file of (await readdir(this.#folder)).filter((one) => /^\d+\.sqlite$/.test(one))) {
        const found = await stat(path.join(this.#folder, file)).catch(ignoreSystemError);
        this.#setSize(Number.parseInt(file, 10), found?.size ?? 0);
      }
    } catch (error) {
      throw new HoldfastError("unavailable", `The search index folder cannot be used: ${String(error)}`, {
        cause: error,
      });
    }
    const file = new ProgressFile(this.#folder);
    const stored = await file.read();
    if (stored?.ownerIds.every((id) => this.#ownerIds.has(id)) === true) Object.assign(this.progress, stored.progress);
    else await file.remove();
    this.#progressFile = file;
  }

  async saveProgress(): Promise<void> {
    await this.#progressFile?.write({ ownerIds: [...this.#ownerIds], progress: this.progress });
  }

  ownerIds(): ReadonlySet<number> {
    return this.#ownerIds;
  }

  sizeBytesOf(ownerId: number): number {
    return this.#sizesBytes.get(ownerId) ?? 0;
  }

  async ask<N extends keyof IndexQueries>(
    client: ClientId,
    ownerId: number,
    name: N,
    request: Parameters<IndexQueries[N]>[0],
  ): Promise<ReturnType<IndexQueries[N]>> {
    const call = { name, request, isNew: false, isChange: false };
    return (await this.#call(client, ownerId, call)) as ReturnType<IndexQueries[N]>;
  }

  change(ownerId: number, name: keyof IndexChanges, request: unknown): Promise<void> {
    return this.#inTurn(ownerId, async () => {
      if (name === "note" || this.#ownerIds.has(ownerId)) await this.#change(ownerId, name, request);
    });
  }

  erase(ownerId: number): Promise<void> {
    return this.#inTurn(ownerId, async () => {
      while (this.#ownerIds.has(ownerId)) {
        const { isEmpty, needsErasing } = await this.#change(ownerId, "eraseSome", undefined);
        if (isEmpty) await this.#delete(ownerId);
        else if (!needsErasing) return;
      }
    });
  }

  async checkRoom(): Promise<number> {
    const disk = await statfs(this.#options.directory).catch(ignoreSystemError);
    const spareBytes = disk ? disk.bavail * disk.bsize - masterReserveBytes(disk.blocks * disk.bsize) : Infinity;
    const limitBytes = Math.min(this.#options.bytesMax, (spareBytes + this.#usedBytes()) * shareOfFreeMax);
    const keptBytesMax = spareBytes < slackBytes ? 0 : overshootMax * limitBytes + slackBytes;
    if (this.#usedBytes() > keptBytesMax) await this.#deleteLargest(keptBytesMax);
    // The index stops growing well before anything is deleted. Otherwise it would be deleted and rebuilt in a loop.
    const isDiskFull = spareBytes < 2 * slackBytes;
    this.#isFull = isDiskFull || this.#usedBytes() >= limitBytes * (this.#isFull ? resumeShare : 1);
    if (!this.#isFull) return Infinity;
    return isDiskFull ? 0 : limitBytes / Math.max(1, this.#ownerIds.size);
  }

  async stop(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.stop()));
  }

  async #deleteLargest(keptBytesMax: number): Promise<void> {
    for (const [ownerId] of [...this.#sizesBytes].sort(([, oneBytes], [, otherBytes]) => otherBytes - oneBytes))
      if (this.#usedBytes() > keptBytesMax)
        await this.#inTurn(ownerId, () => this.#lose(ownerId, "not enough free space"));
  }

  #inTurn(ownerId: number, change: () => Promise<void>): Promise<void> {
    const done = (this.#turns.get(ownerId) ?? Promise.resolve()).then(change);
    this.#turns.set(ownerId, Promise.allSettled([done]));
    return done;
  }

  async #change(ownerId: number, name: IndexCall["name"], request: unknown): Promise<ChangeResult> {
    const call = { name, request, isNew: !this.#ownerIds.has(ownerId), isChange: true };
    const result = (await this.#call(systemClient, ownerId, call)) as ChangeResult;
    // Nothing may be awaited before the listener is told. A query already sees the change, so a search would find no
    // files waiting for the finished step, know nothing of their next step, and report that the index is complete.
    this.#setSize(ownerId, result.sizeBytes);
    this.#listener?.onBacklog(ownerId, result);
    return result;
  }

  async #call(client: ClientId, ownerId: number, call: Omit<IndexCall, "file">): Promise<unknown> {
    const indexProcess = must(this.#processes[ownerId % this.#processes.length], "every owner has a process");
    const answer = await indexProcess.call(client, { ...call, file: this.#fileOf(ownerId) });
    if ("result" in answer) return answer.result;
    await this.#lose(ownerId, answer.failure);
    throw new HoldfastError("unavailable", `A search index file cannot be used: ${answer.failure}`);
  }

  async #lose(ownerId: number, reason: string): Promise<void> {
    this.#options.logger.warn("search.index_lost", { ownerId, reason });
    // The listener is told first, so that nobody treats the index as complete while it is being deleted.
    this.#listener?.onLost(ownerId);
    await Promise.all([this.#progressFile?.remove(), this.#delete(ownerId)]);
  }

  async #delete(ownerId: number): Promise<void> {
    this.#ownerIds.delete(ownerId);
    this.#sizesBytes.delete(ownerId);
    this.#usedGauge.set(this.#usedBytes());
    const file = this.#fileOf(ownerId);
    // If the deletion fails, the next use of the file fails too, which retries the deletion.
    await Promise.allSettled([file, `${file}-journal`].map((one) => rm(one, { force: true })));
  }

  #setSize(ownerId: number, sizeBytes: number): void {
    this.#ownerIds.add(ownerId);
    this.#sizesBytes.set(ownerId, sizeBytes);
    this.#usedGauge.set(this.#usedBytes());
  }

  #usedBytes(): number {
    return sumOf(this.#sizesBytes.values(), (sizeBytes) => sizeBytes);
  }

  #fileOf(ownerId: number): string {
    return path.join(this.#folder, `${ownerId}.sqlite`);
  }
}
