import { ignoreHoldfastError } from "@holdfast/base";
import { Semaphore } from "@holdfast/runtime";
import { objectName, randomId } from "../format/names.ts";
import { readIndex } from "../format/object.ts";
import { Store, type StoredFile } from "../format/store.ts";
import type { RepositoryOptions } from "../repository.ts";
import { requestAll } from "../request-all.ts";
import { ChunkIndex, type StoredObject } from "./chunk-index.ts";
import { IndexCache } from "./index-cache.ts";

/** The content of a file in `deletions`, with which a prune announces what it is about to delete. */
export interface DeletionNotice {
  readonly names: readonly string[];
}

/** The content of a file in `damage`. */
interface DamageRecord {
  readonly positions: readonly number[];
}

/** Keeps the index in step with the target's objects, deletion notices and damage records. */
export class Inventory {
  readonly index = new ChunkIndex();
  /** Whether the target may have objects that the index lacks and that a reader needs. */
  isStale = true;
  /** The number of refreshes that have begun. */
  refreshCount = 0;
  /** The files that each deletion notice names, by the name of the notice. A damaged notice names none. */
  notices: ReadonlyMap<string, readonly string[]> = new Map();
  damageFiles: readonly StoredFile[] = [];
  readonly #store: Store;
  readonly #cache: IndexCache | undefined;
  readonly #mutex = new Semaphore(1);
  #isCacheLoaded = false;

  constructor(store: Store, cache: RepositoryOptions["cache"]) {
    this.#store = store;
    this.#cache = cache && new IndexCache(new Store({ ...store.options, target: cache, pace: undefined }), this.index);
  }

  /** Reads the current state of the target. */
  refresh(): Promise<void> {
    return this.#mutex.run(() => this.#refresh());
  }

  /** Like `refresh`, but only if `isStale` is still set when the refreshes that are under way have ended. */
  refreshIfStale(): Promise<void> {
    return this.#mutex.run(async () => (this.isStale ? this.#refresh() : undefined));
  }

  /**
   * Stores the result of reading a whole object: the positions of its damaged chunks, or undefined if it is intact.
   * Throws if the target cannot be written.
   */
  async recordDamage(object: StoredObject, positions: readonly number[] | undefined): Promise<void> {
    const earlier = this.damageFiles.filter(({ id }) => id === object.id);
    const isKnown = earlier.length > 0 && positions?.join() === [...(object.damage ?? [])].join();
    object.damage = positions && new Set(positions);
    if (isKnown && positions !== undefined) return;
    const name = `damage/${object.id}-${randomId(this.#store.ports.random)}`;
    if (positions !== undefined) await this.#store.putJson(name, { positions } satisfies DamageRecord);
    for (const file of earlier) await this.#store.delete(file.name);
  }

  async #refresh(): Promise<void> {
    this.refreshCount++;
    // Objects that this process uploads during the listing may be absent from it, and must not be marked as deleted.
    const before = this.index.presentObjects();
    // A prune deletes its notice after its objects, so in this order at least one of the two listings reveals it.
    const notices = await this.#readNotices();
    const sizes = new Map((await this.#store.list("objects")).map(({ id, sizeBytes }) => [id, sizeBytes]));
    // A failure of the cache only costs time, because the target has the same information.
    if (!this.#isCacheLoaded) await this.#cache?.load(sizes).catch(ignoreHoldfastError);
    this.#isCacheLoaded = true;
    const unknown = [...sizes].filter(([id]) => this.index.object(id) === undefined);
    await requestAll(unknown, ([id, sizeBytes]) => this.#loadObject(id, sizeBytes));
    const damageFiles = await this.#store.list("damage");
    const records = await requestAll(damageFiles, ({ name }) => this.#store.getJson<DamageRecord>(name));

    const condemned = new Set([...notices.values()].flat());
    for (const object of before) object.isPresent = sizes.has(object.id);
    // A listing that overlaps a prune may miss both an object and its replacement.
    this.isStale = before.some(({ isPresent }) => !isPresent);
    for (const [id, sizeBytes] of sizes) {
      const object = this.index.object(id);
      if (object === undefined) this.isStale = true;
      else Object.assign(object, { sizeBytes, isPresent: true, isCondemned: condemned.has(objectName(id)) });
    }
    this.#applyDamage(damageFiles, records);
    this.notices = notices;
    await this.#cache?.save().catch(ignoreHoldfastError);
  }

  /** Damage that this process has found itself stays known, even if it could not be recorded on the target. */
  #applyDamage(files: readonly StoredFile[], records: readonly (DamageRecord | string)[]): void {
    const applied = new Set(this.damageFiles.map(({ name }) => name));
    for (const [at, { id, name }] of files.entries()) {
      const [object, record] = [this.index.object(id), records[at]];
      if (object === undefined || applied.has(name)) continue;
      object.damage = new Set([...(object.damage ?? []), ...(typeof record === "object" ? record.positions : [])]);
    }
    this.damageFiles = files;
  }

  async #readNotices(): Promise<Map<string, readonly string[]>> {
    const notices = new Map<string, readonly string[]>();
    await requestAll(await this.#store.list("deletions"), async ({ name }) => {
      const known = this.notices.get(name);
      const notice = known === undefined ? await this.#store.getJson<DeletionNotice>(name) : { names: known };
      if (notice !== "missing") notices.set(name, notice === "damaged" ? [] : notice.names);
    });
    return notices;
  }

  /** Adds an object to the index, unless it has been deleted since the listing. */
  async #loadObject(id: string, sizeBytes: number): Promise<void> {
    const first = await readIndex(this.#store, { id, sizeBytes }, "first");
    const entries = first === "damaged" ? await readIndex(this.#store, { id, sizeBytes }, "last") : first;
    if (entries !== "missing") this.index.add(id, sizeBytes, entries === "damaged" ? new Uint8Array() : entries);
  }
}
