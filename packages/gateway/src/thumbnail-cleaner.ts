import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import type { CachedOrigins, Origin } from "@holdfast/previews";
import { ListFileVersionsRequestSchema } from "@holdfast/proto/master/v1/search";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import { OnDemandWork, untilWoken } from "@holdfast/runtime";
import type { FileSystemDeps } from "./fs/deps.ts";
import { whoMayHaveLostFiles } from "./fs/lost-files.ts";

type CleanerDeps = Pick<FileSystemDeps, "masters" | "feed" | "clock" | "timers" | "logger">;

/** The maximum number of files that the masters look up in one query. */
const pageFiles = 1000;
/** If more individual files than this are waiting to be checked, the whole cache is checked instead. */
const entryIdsMax = 20_000;
/**
 * The pause after a run is the run's duration multiplied by `factor`, within these limits. The pause lets the next run
 * handle many deletions at once.
 */
const pause = { factor: 19, minMs: 1000, maxMs: 60_000 };

/**
 * Erases the cached previews of versions that were deleted, replaced or transferred to another owner. Files in the
 * trash keep their previews. The cleaner checks the whole cache at startup, and afterwards only the entries that a
 * change may affect.
 */
export class ThumbnailCleaner {
  readonly #deps: CleanerDeps;
  readonly #cached: CachedOrigins;
  readonly #work: OnDemandWork;
  readonly #stopping = new AbortController();
  #due = { isAll: true, ownerIds: new Set<number>(), entryIds: new Set<number>() };
  #ranMs = 0;

  /** Starts the first check immediately. */
  constructor(deps: CleanerDeps, cached: CachedOrigins) {
    this.#deps = deps;
    this.#cached = cached;
    const pauseMs = () => Math.min(pause.maxMs, Math.max(pause.minMs, pause.factor * this.#ranMs));
    const options = {
      timers: deps.timers,
      clock: deps.clock,
      get intervalMs() {
        return pauseMs();
      },
    };
    this.#work = new OnDemandWork(options, () => this.#run());
    cached.onAdded = ({ entryId }) => this.#planFile(entryId);
    deps.feed.listen((message) => this.#onMessage(message));
    this.#work.start();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#work.stop();
  }

  /**
   * Handles a message of the change feed. It runs for every change in the cluster, so it only records what to check
   * later.
   */
  #onMessage({ isReset, changes }: WatchResponse): void {
    if (isReset) this.#planOwner("anybody");
    for (const one of changes) {
      const { change } = one;
      // An entry with a source parent existed before, so it may have a new version.
      if (change.case === "entry" && change.value.sourceParentId !== 0n)
        this.#planFile(Number(change.value.entry?.entryId));
      const ownerId = whoMayHaveLostFiles(one);
      if (ownerId !== undefined) this.#planOwner(ownerId);
    }
  }

  #planOwner(ownerId: number | "anybody"): void {
    if (ownerId === "anybody") this.#due.isAll = true;
    else this.#due.ownerIds.add(ownerId);
    this.#work.wake();
  }

  #planFile(entryId: number): void {
    if (this.#due.entryIds.size < entryIdsMax) this.#due.entryIds.add(entryId);
    else this.#due.isAll = true;
    this.#work.wake();
  }

  /** Checks the files that are due, and returns the delay until the next run. */
  async #run(): Promise<number> {
    const { feed, clock, logger } = this.#deps;
    try {
      // Wait for the change feed before checking. Once it is ready, it reports every later change, so no change can be
      // missed.
      await feed.whenReady(this.#stopping.signal);
      // Previews that are added to the cache from now on are checked in the next run.
      const { isAll, ownerIds, entryIds } = this.#due;
      this.#due = { isAll: false, ownerIds: new Set(), entryIds: new Set() };
      const all = await this.#cached.list();
      const startedAtMs = clock.monotonicMs();
      const due = all.filter(({ ownerId, entryId }) => isAll || ownerIds.has(ownerId) || entryIds.has(entryId));
      for (let at = 0; at < due.length; at += pageFiles) await this.#eraseGone(due.slice(at, at + pageFiles));
      this.#ranMs = clock.monotonicMs() - startedAtMs;
      return untilWoken;
    } catch (error) {
      if (this.#stopping.signal.aborted) return untilWoken;
      if (!isHoldfastError(error)) throw error;
      logger.warn("gateway.thumbnail_cleanup_failed", { kind: error.kind, message: error.message });
      // This run has already cleared the list of files that were due, so the next run checks everything.
      this.#due.isAll = true;
      return 0;
    }
  }

  async #eraseGone(origins: readonly Origin[]): Promise<void> {
    const request = create(ListFileVersionsRequestSchema, { entryIds: origins.map(({ entryId }) => BigInt(entryId)) });
    const { files } = await this.#deps.masters.queries.listFileVersions(request, { signal: this.#stopping.signal });
    const keyOf = (file: Record<keyof Origin, number | bigint>) => `${file.ownerId} ${file.entryId} ${file.versionId}`;
    const current = new Set(files.map(keyOf));
    const gone = origins.filter((origin) => !current.has(keyOf(origin)));
    if (gone.length > 0) await this.#cached.erase(new Set(gone));
  }
}
