import { ignoringKinds, isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";
import { chunkFileName, trashName } from "./chunk-paths.ts";
import type { ChunkKey, HeldChunk } from "./chunk-store.ts";
import type { ChunkTrash } from "./chunk-trash.ts";
import type { DiskHealth } from "./disk-health.ts";
import type { PublisherOptions } from "./publisher.ts";
import type { Quarantine } from "./quarantine.ts";
import { removalUncertain } from "./store-errors.ts";
import type { StoredReplicas } from "./stored-replicas.ts";

export interface TrimmerOptions extends Omit<PublisherOptions, "folders" | "info"> {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly health: DiskHealth;
  readonly trash: ChunkTrash;
  readonly quarantine: Quarantine;
  readonly replicas: StoredReplicas;
}

/**
 * Moves replicas to the trash. A removal is reported only after it has become durable, so that a power cut or restart
 * cannot undo it.
 */
export class Trimmer {
  readonly #options: TrimmerOptions;

  constructor(options: TrimmerOptions) {
    this.#options = options;
  }

  /** Implements `ChunkStore.trim`. After an error, the trim can be requested again. */
  async trim(key: ChunkKey, term: number, skipsTrash = false): Promise<void> {
    const { serial, writing, quarantine, index, leftoverFiles, prepared, health, listener, logger } = this.#options;
    const name = chunkFileName(key);
    await serial.run(name, async () => {
      writing.noteTrimmed(name);
      await quarantine.remove(key);
      const lengthBytes = index.lengthOf(key);
      const namedBytes = lengthBytes ?? leftoverFiles.lengthOf(key);
      if (namedBytes === undefined) {
        await prepared.forget(key);
        return listener.trimmed({ ...key, lengthBytes: 0 });
      }
      await this.#moveToTrash({ ...key, lengthBytes: namedBytes }, term, skipsTrash);
      await this.#makeRemovalDurable(key);
      health.noteTrashed();
      logger.info("chunkserver.copy_trimmed", { chunkId: key.chunkId, generation: key.generation, term });
      listener.trimmed({ ...key, lengthBytes: lengthBytes ?? 0 });
    });
  }

  async #moveToTrash(key: HeldChunk, term: number, skipsTrash: boolean): Promise<void> {
    const { disk, clock, paths, index, health, trash, replicas, leftoverFiles } = this.#options;
    const isInInventory = (): boolean => index.lengthOf(key) !== undefined;
    // A failed disk cannot be trusted to say whether a leftover file still exists.
    if (!isInInventory() && health.state === "failed") throw removalUncertain(key);
    const path = paths.file(key);
    const name = trashName(key, { term, trashedAtMs: Math.floor(clock.wallMs()) });
    try {
      const sizeBytes = (await disk.stat(path))?.sizeBytes ?? 0;
      if (skipsTrash) await disk.remove(path);
      else if ((await this.#renameOrDelete(path, name)) === "renamed") trash.add(name, sizeBytes);
    } catch (error) {
      // A leftover file is missing if an earlier trim moved it, or if its write never finished.
      if (isInInventory() || !isHoldfastError(error, "notFound")) throw error;
    }
    replicas.forget(key);
    // Until the folder is synced, a power cut can bring the old name back.
    leftoverFiles.add(key);
  }

  /** Deletes the file if the disk is too full even for a rename. Errors: notFound, diskFailed. */
  async #renameOrDelete(path: string, name: string): Promise<"renamed" | "deleted"> {
    const { disk, paths } = this.#options;
    try {
      await disk.rename(path, `${paths.trash}/${name}`);
      return "renamed";
    } catch (error) {
      if (!isHoldfastError(error, "noSpace")) throw error;
      await disk.remove(path);
      return "deleted";
    }
  }

  async #makeRemovalDurable(key: ChunkKey): Promise<void> {
    const { paths, health, prepared, leftoverFiles, syncFolder } = this.#options;
    if (health.state === "failed") throw removalUncertain(key);
    const syncing = syncFolder(paths.folder(key.chunkId)).catch(ignoringKinds("notFound"));
    await Promise.all([syncing, syncFolder(paths.trash)]);
    await prepared.forget(key);
    leftoverFiles.remove(key);
  }
}
