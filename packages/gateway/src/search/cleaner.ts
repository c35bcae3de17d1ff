import { create } from "@bufbuild/protobuf";
import { systemClient } from "@holdfast/base";
import { ListFileVersionsRequestSchema } from "@holdfast/proto/master/v1/search";
import { untilWoken, type OnDemandWork } from "@holdfast/runtime";
import { backgroundWork, type WorkDeps } from "./background-work.ts";
import { firstStepOf } from "./core/first-step.ts";

/** The masters' limit. */
const pageFiles = 1000;
/** After an owner's index was cleaned, it rests this many times as long as that took, so that many deletions share the work. */
const restFactor = 9;
/** Replaced versions are frequent, so their words wait the longer, the larger the index is that has to be rewritten. */
const replaced = { bytesPerMs: 100, minMs: 1000, maxMs: 600_000 };

/**
 * Takes the words of files that an owner does not have any more off the disk. The change feed does not name the files in a
 * deleted folder or an emptied trash, so all of the owner's indexed files are put to the masters.
 */
export class Cleaner {
  readonly work: OnDemandWork;
  readonly #deps: WorkDeps;
  /** By owner, in monotonic ms. */
  readonly #dueAtMs = new Map<number, number>();
  readonly #restUntilMs = new Map<number, number>();
  #current: { readonly ownerId: number; afterEntryId: number; ranMs: number } | undefined;
  readonly #needsErasing = new Set<number>();

  constructor(deps: WorkDeps) {
    this.#deps = deps;
    this.work = backgroundWork(deps, 10_000, () => this.#run());
  }

  /** Cleans an owner's index within a time, or as soon after it as the gateway's load allows. */
  plan(ownerId: number, withinMs = 0): void {
    const atMs = Math.max(this.#deps.clock.monotonicMs() + withinMs, this.#restUntilMs.get(ownerId) ?? 0);
    if (atMs >= (this.#dueAtMs.get(ownerId) ?? Infinity)) return;
    this.#dueAtMs.set(ownerId, atMs);
    this.work.wake();
  }

  /** For the words of a version that was replaced. The feed does not tell whether it was also deleted. */
  planForReplaced(ownerId: number): void {
    const withinMs = this.#deps.index.sizeBytesOf(ownerId) / replaced.bytesPerMs;
    this.plan(ownerId, Math.min(replaced.maxMs, Math.max(replaced.minMs, withinMs)));
  }

  /** Call it with every backlog. */
  setNeedsErasing(ownerId: number, needsErasing: boolean): void {
    if (!needsErasing) return void this.#needsErasing.delete(ownerId);
    this.#needsErasing.add(ownerId);
    if (this.#current?.ownerId !== ownerId) this.planForReplaced(ownerId);
  }

  async #run(): Promise<number> {
    const { index, clock } = this.#deps;
    const startedAtMs = clock.monotonicMs();
    if (this.#current === undefined) {
      const [first] = [...this.#dueAtMs].sort((one, other) => one[1] - other[1]);
      if (first === undefined) return untilWoken;
      if (first[1] > startedAtMs) return first[1] - startedAtMs;
      this.#dueAtMs.delete(first[0]);
      this.#current = { ownerId: first[0], afterEntryId: 0, ranMs: 0 };
    }
    const current = this.#current;
    const { ownerId } = current;
    const lastId = index.ownerIds().has(ownerId) ? await this.#removeGone(ownerId, current.afterEntryId) : undefined;
    if (lastId === undefined && this.#needsErasing.has(ownerId)) await index.erase(ownerId);
    current.ranMs += clock.monotonicMs() - startedAtMs;
    if (lastId !== undefined) current.afterEntryId = lastId;
    else {
      this.#current = undefined;
      const restUntilMs = clock.monotonicMs() + restFactor * current.ranMs;
      this.#restUntilMs.set(ownerId, restUntilMs);
      if ((this.#dueAtMs.get(ownerId) ?? Infinity) < restUntilMs) this.#dueAtMs.set(ownerId, restUntilMs);
      if (this.#needsErasing.has(ownerId)) this.setNeedsErasing(ownerId, true);
    }
    return 0;
  }

  /** For one page of the owner's files. Returns where the next begins; undefined after the last. */
  async #removeGone(ownerId: number, afterEntryId: number): Promise<number | undefined> {
    const { index, masters, signal } = this.#deps;
    const entryIds = (await index.ask(systemClient, ownerId, "files", { afterEntryId, limit: pageFiles })).map(
      (one) => one.entryId,
    );
    const request = create(ListFileVersionsRequestSchema, { entryIds: entryIds.map(BigInt) });
    const files = entryIds.length === 0 ? [] : (await masters.queries.listFileVersions(request, { signal })).files;
    const kept = files.filter(
      (file) => Number(file.ownerId) === ownerId && firstStepOf(file.name, Number(file.sizeBytes)) !== undefined,
    );
    const keptIds = new Set(kept.map(({ entryId }) => Number(entryId)));
    // Also with nothing to remove: the backlog tells what was left to erase before a restart.
    const goneIds = entryIds.filter((entryId) => !keptIds.has(entryId));
    await index.change(ownerId, "remove", goneIds);
    return entryIds[pageFiles - 1];
  }
}
