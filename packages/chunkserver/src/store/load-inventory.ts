import { isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Disk } from "@holdfast/runtime";
import { chunkLengthFromFileSize } from "./chunk-file.ts";
import type { ChunkIndex } from "./chunk-index.ts";
import { chunkKeyFromFileName, type ChunkPaths } from "./chunk-paths.ts";
import type { Quarantine } from "./quarantine.ts";

export interface LoadInventoryOptions {
  readonly disk: Disk;
  readonly quarantine: Quarantine;
  readonly logger: Logger;
  readonly paths: ChunkPaths;
  readonly index: ChunkIndex;
}

/**
 * Reads the inventory from file names and sizes, without opening files. A file with an impossible size is moved to
 * quarantine; one with an unknown name is ignored and logged. Every folder is synced, because a killed process may have
 * renamed a file without a sync.
 * A folder that cannot be listed is skipped and logged. Other disk errors are thrown.
 */
export async function loadInventory(options: LoadInventoryOptions): Promise<void> {
  const { disk, paths } = options;
  for (const upper of await disk.list(paths.chunks)) {
    for (const folder of await listOrSkip(options, `${paths.chunks}/${upper}`)) {
      await loadFolder(options, `${paths.chunks}/${upper}/${folder}`);
    }
  }
}

async function loadFolder(options: LoadInventoryOptions, folder: string): Promise<void> {
  const { disk, logger, index, paths, quarantine } = options;
  const names = await listOrSkip(options, folder);
  const stats = await Promise.all(names.map((name) => disk.stat(`${folder}/${name}`)));
  for (const [position, name] of names.entries()) {
    const key = chunkKeyFromFileName(name);
    const stat = stats[position];
    if (key === undefined || stat?.kind !== "file" || paths.file(key) !== `${folder}/${name}`) {
      logger.warn("chunkserver.foreign_file", { path: `${folder}/${name}` });
      continue;
    }
    const lengthBytes = chunkLengthFromFileSize(stat.sizeBytes);
    if (lengthBytes === undefined) {
      logger.warn("chunkserver.torn_file", { name });
      await quarantine.take(`${folder}/${name}`, name);
    } else index.add({ ...key, lengthBytes });
  }
  if (names.length > 0) await disk.syncDirectory(folder);
}

async function listOrSkip({ disk, logger }: LoadInventoryOptions, folder: string): Promise<readonly string[]> {
  // A stray file in place of a folder, or one unreadable folder, must not prevent the start. The leader repairs the
  // replicas that are missing as a result.
  try {
    return await disk.list(folder);
  } catch (error) {
    if (!isHoldfastError(error, "notFound", "precondition", "diskFailed")) throw error;
    logger.warn("chunkserver.folder_unreadable", { path: folder, reason: error.message });
    return [];
  }
}
