import { create } from "@bufbuild/protobuf";
import { mebibyte, systemClient } from "@holdfast/base";
import { ListFileVersionsRequestSchema } from "@holdfast/proto/master/v1/search";
import { untilWoken, type OnDemandWork } from "@holdfast/runtime";
import { backgroundWork, type WorkDeps } from "./background-work.ts";
import { firstStepOf } from "./core/first-step.ts";
import { findChanged } from "./find-changed.ts";
import type { Backlog, ChangePosition } from "./search-index.ts";

/** The maximum number of files that the masters look up in one query. */
const pageFiles = 1000;
/**
 * After cleaning an index, the cleaner pauses for the time that the cleaning took, multiplied by this factor. The pause
 * lets the next pass cover many deletions at once.
 */
const pauseFactor = 9;
/**
 * The words of a replaced version are erased after a delay. The delay is longer for a larger index, because erasing
 * rewrites the whole index.
 */
const replaced = { bytesPerMs: 100, minMs: 1000, maxMs: 600_000 };
/**
 * Erasing merges all segments of an index into one, which also makes searches about a quarter faster. An index of at
 * least this size is therefore also merged whenever it has grown by this factor and has no more texts to read.
 */
const grown = { bytesMin: 4 * mebibyte, factor: 1.25 };

/** The cleaning of one owner's index. */
interface Pass {
  readonly ownerId: number;
  afterEntryId: number;
  ranMs: number;
  startedAt?: ChangePosition;
}

/**
 * Erases the words of files that an owner no longer has. The change feed does not list the files in a deleted folder or
 * an emptied trash, so the owner's indexed files in the id ranges that have changed are looked up at the masters.
 */
export class Cleaner {
  readonly work: OnDemandWork;
  readonly #deps: WorkDeps;
  /** When each owner's index is next cleaned, in monotonic time. */
  readonly #dueAtMs = new Map<number, number>();
  readonly #pausedUntilMs = new Map<number, number>();
  #current: Pass | undefined;
  readonly #needsErasing = new Set<number>();

  constructor(deps: WorkDeps) {
    this.#deps = deps;
    this.work = backgroundWork(deps, 10_000, () => this.#run());
  }

  /** Schedules cleaning an owner's index after `withinMs`, or as soon after that as the gateway's load allows. */
  plan(ownerId: number, withinMs = 0): void {
    const atMs = Math.max(this.#deps.clock.monotonicMs() + withinMs, this.#pausedUntilMs.get(ownerId) ?? 0);
    if (atMs >= (this.#dueAtMs.get(ownerId) ?? Infinity)) return;
    this.#dueAtMs.set(ownerId, atMs);
    this.work.wake();
  }

  /**
   * Schedules cleaning after a version was replaced. The feed does not say whether the old version was also deleted.
   */
  planForReplaced(ownerId: number): void {
    const withinMs = this.#deps.index.sizeBytesOf(ownerId) / replaced.bytesPerMs;
    this.plan(ownerId, Math.min(replaced.maxMs, Math.max(replaced.minMs, withinMs)));
  }

  /** Schedules the erasing or merging that an owner's index needs. Call this method after every change to the index. */
  noteBacklog(ownerId: number, { needsErasing, dueAtMs }: Backlog): void {
    if (needsErasing) this.#needsErasing.add(ownerId);
    else this.#needsErasing.delete(ownerId);
    if (this.#current?.ownerId === ownerId) return;
    if (needsErasing) this.planForReplaced(ownerId);
    if (dueAtMs.text === undefined && this.#hasGrown(ownerId)) this.plan(ownerId);
  }

  #hasGrown(ownerId: number): boolean {
    const mergedBytes = this.#deps.index.progress.mergedBytes[ownerId] ?? 0;
    return this.#deps.index.sizeBytesOf(ownerId) >= Math.max(grown.bytesMin, grown.factor * mergedBytes);
  }

  async #run(): Promise<number> {
    const { index, clock } = this.#deps;
    const startedAtMs = clock.monotonicMs();
    if (this.#current === undefined) {
      const [first] = [...this.#dueAtMs].sort(([, oneMs], [, otherMs]) => oneMs - otherMs);
      if (first === undefined) return untilWoken;
      const [ownerId, dueAtMs] = first;
      if (dueAtMs > startedAtMs) return dueAtMs - startedAtMs;
      this.#dueAtMs.delete(ownerId);
      this.#current = { ownerId, afterEntryId: 0, ranMs: 0 };
    }
    const current = this.#current;
    const { ownerId } = current;
    const lastId = index.ownerIds().has(ownerId) ? await this.#removeGone(current) : undefined;
    if (lastId === undefined && (this.#needsErasing.has(ownerId) || this.#hasGrown(ownerId))) {
      await index.erase(ownerId);
      index.progress.mergedBytes[ownerId] = index.sizeBytesOf(ownerId);
    }
    current.ranMs += clock.monotonicMs() - startedAtMs;
    if (lastId !== undefined) current.afterEntryId = lastId;
    else {
      this.#current = undefined;
      index.progress.cleaned[ownerId] = current.startedAt;
      const pausedUntilMs = clock.monotonicMs() + pauseFactor * current.ranMs;
      this.#pausedUntilMs.set(ownerId, pausedUntilMs);
      if ((this.#dueAtMs.get(ownerId) ?? Infinity) < pausedUntilMs) this.#dueAtMs.set(ownerId, pausedUntilMs);
      if (this.#needsErasing.has(ownerId)) this.planForReplaced(ownerId);
    }
    return 0;
  }

  /**
   * Checks one page of indexed files, and removes the deleted files from the index. Returns the last id on the page, or
   * undefined if it was the last page.
   */
  async #removeGone(pass: Pass): Promise<number | undefined> {
    const { index, masters, signal } = this.#deps;
    const { ownerId } = pass;
    const since = index.progress.cleaned[ownerId];
    const { position, afterEntryId, isPurging } = await findChanged(this.#deps, since, pass.afterEntryId);
    pass.startedAt ??= position;
    // The feed does not report the files that the masters have yet to remove.
    if (isPurging) this.planForReplaced(ownerId);
    if (afterEntryId === undefined) return undefined;
    const indexed = await index.ask(systemClient, ownerId, "files", { afterEntryId, limit: pageFiles });
    const entryIds = indexed.map(({ entryId }) => entryId);
    const request = create(ListFileVersionsRequestSchema, { entryIds: entryIds.map(BigInt) });
    const files = entryIds.length === 0 ? [] : (await masters.queries.listFileVersions(request, { signal })).files;
    const kept = files.filter(
      (file) => Number(file.ownerId) === ownerId && firstStepOf(file.name, Number(file.sizeBytes)) !== undefined,
    );
    const keptIds = new Set(kept.map(({ entryId }) => Number(entryId)));
    const goneIds = entryIds.filter((entryId) => !keptIds.has(entryId));
    if (goneIds.length > 0) await index.change(ownerId, "remove", goneIds);
    return entryIds[pageFiles - 1];
  }
}
