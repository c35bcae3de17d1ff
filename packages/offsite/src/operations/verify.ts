import { counted, isHoldfastError, sumOf } from "@holdfast/base";
import { mapAhead } from "@holdfast/runtime";
import { isDamaged, isIntact, type StoredObject } from "../chunk-index/chunk-index.ts";
import { IdTable } from "../chunk-index/id-table.ts";
import { passLength, positionOf, selectPortion } from "../core/coverage.ts";
import { checkRepository } from "../format/config.ts";
import { ensureKeyFiles, listIntactKeyFiles } from "../format/key-files.ts";
import { objectName, partName } from "../format/names.ts";
import { noSuchSnapshot, readPart, readSnapshotFiles, type SnapshotFile } from "../format/snapshot-files.ts";
import type { VerifyOptions, VerifyReport } from "../repository.ts";
import { checkObject } from "./check-object.ts";
import type { RepositoryContext } from "./context.ts";
import { StreamReader } from "./read-stream.ts";

const problemsMax = 100;

/** What the snapshots need, according to the index. */
interface Needs {
  /** The objects from which a restore would read. */
  readonly objects: Set<StoredObject>;
  readonly lost: IdTable;
  /** How many chunks each snapshot has lost. Snapshots that have lost none are omitted. */
  readonly lostCounts: Map<SnapshotFile, number>;
  /** The ids of the snapshots that have lost a block. */
  readonly incompleteIds: Set<string>;
}

/** One run of `Repository.verify`. */
export class Verification {
  readonly #context: RepositoryContext;
  readonly #options: VerifyOptions;
  readonly #problems = new Set<string>();
  readonly #damagedIds = new Set<string>();
  readonly #read = new Set<StoredObject>();
  #readBytes = 0;
  #hasNewDamage = false;

  constructor(context: RepositoryContext, options: VerifyOptions) {
    this.#context = context;
    this.#options = options;
  }

  async run(): Promise<VerifyReport> {
    const { store, inventory } = this.#context;
    await checkRepository(store);
    for (const folder of ["keys", "snapshots", "parts"] as const) await store.dropCacheOfFolder(folder);
    const files = await this.#chooseSnapshots();
    const snapshotCount = files.length + this.#damagedIds.size;
    await this.#checkKeyFiles(files);
    await inventory.refresh();
    // A machine that has the index of an unreadable object in its cache would otherwise keep relying on it.
    for (const object of inventory.index.presentObjects())
      if (object.entryCount === 0 && object.damage === undefined) await this.#recordDamage(object, []);
    let needs = await this.#findNeeds(files);
    const { isDue, coveredLength } = this.#selectFiles(files, needs);
    await this.#checkMetadata(files, isDue);
    // If an object turns out to be damaged, or a prune has replaced it, its chunks may be intact in another one.
    for (let isFirst = true; ; isFirst = false) {
      const hasChanged = await this.#checkObjects(this.#chooseObjects(needs, isDue));
      if (!hasChanged && !(isFirst && needs.lost.size + needs.incompleteIds.size > 0)) break;
      await inventory.refresh();
      needs = await this.#findNeeds(files);
    }
    this.#describe(needs);
    const { lost, objects } = needs;
    return {
      snapshotCount,
      objectCount: objects.size,
      readObjectCount: this.#read.size,
      readBytes: this.#readBytes,
      coveredLength,
      hasNewDamage: this.#hasNewDamage,
      lostChunkCount: lost.size,
      isLost: (chunk) => lost.find(store.key.chunkId(chunk)).length > 0,
      damagedSnapshotIds: [...this.#damagedIds],
      problems: [...this.#problems].slice(0, problemsMax),
    };
  }

  async #chooseSnapshots(): Promise<SnapshotFile[]> {
    const { files, damagedIds } = await readSnapshotFiles(this.#context.store);
    const allIds = [...files.map(({ snapshot }) => snapshot.id), ...damagedIds];
    const wanted = new Set(this.#options.snapshotIds ?? allIds);
    const unknown = [...wanted].find((id) => !allIds.includes(id));
    if (unknown !== undefined) throw noSuchSnapshot(this.#context.store, unknown);
    for (const id of damagedIds.filter((each) => wanted.has(each)))
      this.#reportSnapshot(id, `The description of snapshot ${id} is damaged, so that snapshot cannot be restored.`);
    return files.filter(({ snapshot }) => wanted.has(snapshot.id));
  }

  /** The cluster does not need the key files itself, but a restore can read nothing without them. */
  async #checkKeyFiles(files: readonly SnapshotFile[]): Promise<void> {
    const { store } = this.#context;
    const { backupRecipient } = this.#options;
    if (backupRecipient !== undefined) {
      if (await ensureKeyFiles(store, backupRecipient))
        this.#problems.add("A file in the folder keys was missing or damaged, and has been replaced.");
    } else if ((await listIntactKeyFiles(store)).length === 0) {
      const problem = "The files in the folder keys are missing or damaged, so no backup key opens this backup.";
      for (const { snapshot } of files) this.#reportSnapshot(snapshot.id, problem);
    }
  }

  /** Decides which files the depth requires to be read. `isDue` takes the name of a file. */
  #selectFiles(files: readonly SnapshotFile[], { objects }: Needs) {
    const { depth } = this.#options;
    if (typeof depth === "string")
      return { isDue: () => depth === "full", coveredLength: depth === "full" ? passLength : 0 };
    const parts = files.flatMap(({ snapshot: { id }, partBytes }) =>
      partBytes.metadata.map((sizeBytes, number) => ({
        name: partName(id, "metadata", number),
        position: positionOf(id, number),
        sizeBytes,
      })),
    );
    const stored = [...objects].map(({ id, sizeBytes }) => ({
      name: objectName(id),
      position: positionOf(id),
      sizeBytes,
    }));
    const portion = selectPortion([...parts, ...stored], depth);
    const names = new Set(portion.files.map(({ name }) => name));
    return { isDue: (name: string) => names.has(name), coveredLength: portion.length };
  }

  /** Reads the parts of the metadata that are due, have a wrong size, or belong to a suspect snapshot. */
  async #checkMetadata(files: readonly SnapshotFile[], isDue: (name: string) => boolean): Promise<void> {
    const { store } = this.#context;
    const sizes = new Map((await store.list("parts")).map(({ name, sizeBytes }) => [name, sizeBytes]));
    for (const { snapshot, partBytes } of files) {
      const isSuspect = this.#options.suspectSnapshotIds?.includes(snapshot.id) === true;
      await this.#reportingDamage(snapshot.id, async () => {
        for (const [number, sizeBytes] of partBytes.metadata.entries()) {
          const name = partName(snapshot.id, "metadata", number);
          if (isDue(name) || isSuspect || sizes.get(name) !== sizeBytes)
            await readPart(store, snapshot.id, "metadata", number);
        }
      });
    }
  }

  async #findNeeds(files: readonly SnapshotFile[]): Promise<Needs> {
    const { inventory } = this.#context;
    const reader = new StreamReader(this.#context);
    const needs: Needs = { objects: new Set(), lost: new IdTable(), lostCounts: new Map(), incompleteIds: new Set() };
    for (const file of files) {
      await this.#reportingDamage(file.snapshot.id, () =>
        reader.forEachNeeded(file, (chunkId, isBlock) => {
          const [best] = inventory.index.copiesOf(chunkId);
          if (best !== undefined) needs.objects.add(best.object);
          if (best !== undefined && isIntact(best)) return;
          if (isBlock) return void needs.incompleteIds.add(file.snapshot.id);
          needs.lostCounts.set(file, (needs.lostCounts.get(file) ?? 0) + 1);
          if (needs.lost.find(chunkId).length === 0) needs.lost.add(chunkId);
        }),
      );
    }
    // A damaged snapshot may not say which objects it needs, but the next backup can reuse any of them.
    if (this.#damagedIds.size > 0) for (const object of inventory.index.presentObjects()) needs.objects.add(object);
    return needs;
  }

  #chooseObjects({ objects }: Needs, isDue: (name: string) => boolean): StoredObject[] {
    // Only reading an object with a wrong size shows which of its chunks are affected.
    const isSuspect = (object: StoredObject): boolean => isDamaged(object) && object.damage === undefined;
    return [...objects].filter(
      (object) => !this.#read.has(object) && (isDue(objectName(object.id)) || isSuspect(object)),
    );
  }

  /** Returns whether any of the objects was not simply intact, as it was known to be. */
  async #checkObjects(objects: readonly StoredObject[]): Promise<boolean> {
    const totalBytes = this.#readBytes + sumOf(objects, ({ sizeBytes }) => sizeBytes);
    const checks = mapAhead(objects, 2, async (object) => ({
      object,
      check: await checkObject(this.#context, object),
    }));
    let hasChanged = false;
    const missing: StoredObject[] = [];
    for await (const { object, check } of checks) {
      this.#read.add(object);
      this.#readBytes += object.sizeBytes;
      this.#options.onProgress?.({ doneBytes: this.#readBytes, totalBytes });
      if (check === "intact" && object.damage === undefined) continue;
      hasChanged = true;
      this.#hasNewDamage ||= check !== "missing" && object.damage === undefined;
      if (check === "missing") missing.push(object);
      else await this.#recordDamage(object, check === "intact" ? undefined : check);
    }
    if (missing.length > 0) await this.#context.inventory.refresh();
    // An object that a prune has deleted is no longer listed. If it is still listed, the target has lost its content.
    for (const object of missing.filter(({ isPresent }) => isPresent))
      await this.#recordDamage(object, [...Array.from({ length: object.entryCount }).keys()]);
    return hasChanged;
  }

  async #recordDamage(object: StoredObject, positions: readonly number[] | undefined): Promise<void> {
    try {
      await this.#context.inventory.recordDamage(object, positions);
    } catch (error) {
      if (!isHoldfastError(error, "denied", "noSpace")) throw error;
      this.#problems.add(`The damage could not be recorded, so the next backup may not repair it. ${error.message}`);
    }
  }

  #describe({ objects, lostCounts, incompleteIds }: Needs): void {
    for (const id of incompleteIds)
      this.#reportSnapshot(
        id,
        `The metadata of snapshot ${id} is incomplete, because files of the backup are missing or damaged.`,
      );
    for (const [{ snapshot }, count] of lostCounts) {
      const { id, unreadableChunkCount } = snapshot;
      if (count <= unreadableChunkCount && this.#options.allowsIncomplete === true) continue;
      const cause =
        count <= unreadableChunkCount
          ? "which the cluster could not read during that backup"
          : "because files of the backup are missing or damaged";
      this.#reportSnapshot(id, `Snapshot ${id} lacks ${counted(count, "chunk")}, ${cause}.`);
    }
    for (const object of new Set([...objects, ...this.#read]))
      if (isDamaged(object)) this.#problems.add(`The file ${objectName(object.id)} is damaged.`);
  }

  /** Runs `check` on a snapshot's files. A snapshot that a prune deletes in the meantime is not a problem. */
  async #reportingDamage(snapshotId: string, check: () => Promise<void>): Promise<void> {
    try {
      await check();
    } catch (error) {
      if (!isHoldfastError(error, "dataLoss", "notFound")) throw error;
      if (error.kind === "dataLoss") this.#reportSnapshot(snapshotId, error.message);
    }
  }

  #reportSnapshot(snapshotId: string, problem: string): void {
    this.#damagedIds.add(snapshotId);
    this.#problems.add(problem);
  }
}
