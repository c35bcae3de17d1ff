import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import { ListFileVersionsRequestSchema } from "@holdfast/proto/master/v1/search";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import { OnDemandWork, untilWoken } from "@holdfast/runtime";
import type { CachedOrigins, Origin } from "@holdfast/previews";
import type { FileSystemDeps } from "./fs/deps.ts";
import { whoMayHaveLostFiles } from "./fs/lost-files.ts";

type CleanerDeps = Pick<FileSystemDeps, "masters" | "feed" | "clock" | "timers">;

/** The masters' limit. */
const pageFiles = 1000;
/** If more single files wait to be checked, all are. */
const entryIdsMax = 20_000;
/** After a run it rests this many times as long as that took, within limits, so that many deletions share the work. */
const rest = { factor: 19, minMs: 1000, maxMs: 60_000 };

/**
 * Erases cached thumbnails and tags unless the version that they were made for is still the current one of that owner's
 * file, in the trash or not. It checks all of them after a start, and later those that a change may concern.
 */
export class ThumbnailCleaner {
  readonly #deps: CleanerDeps;
  readonly #cached: CachedOrigins;
  readonly #work: OnDemandWork;
  readonly #stopping = new AbortController();
  #due = { isAll: true, ownerIds: new Set<number>(), entryIds: new Set<number>() };
  #ranMs = 0;

  /** Starts at once. */
  constructor(deps: CleanerDeps, cached: CachedOrigins) {
    this.#deps = deps;
    this.#cached = cached;
    const restMs = () => Math.min(rest.maxMs, Math.max(rest.minMs, rest.factor * this.#ranMs));
    const options = {
      timers: deps.timers,
      clock: deps.clock,
      get intervalMs() {
        return restMs();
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

  /** This runs for every change in the cluster, so it only takes notes in memory. */
  #onMessage({ isReset, changes }: WatchResponse): void {
    if (isReset) this.#planOwner("anybody");
    for (const one of changes) {
      const { change } = one;
      // A file that is not new may have got another version.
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

  async #run(): Promise<number> {
    const { feed, clock } = this.#deps;
    try {
      // What changes from here on, the feed tells.
      await feed.whenReady(this.#stopping.signal);
      // What is added to the cache after this moment is planned for the next run.
      const { isAll, ownerIds, entryIds } = this.#due;
      this.#due = { isAll: false, ownerIds: new Set(), entryIds: new Set() };
      const all = await this.#cached.list();
      const startedAtMs = clock.monotonicMs();
      const due = all.filter(({ ownerId, entryId }) => isAll || ownerIds.has(ownerId) || entryIds.has(entryId));
      for (let at = 0; at < due.length; at += pageFiles) await this.#eraseGone(due.slice(at, at + pageFiles));
      this.#ranMs = clock.monotonicMs() - startedAtMs;
      return untilWoken;
    } catch (error) {
      if (!isHoldfastError(error) && !this.#stopping.signal.aborted) throw error;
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
