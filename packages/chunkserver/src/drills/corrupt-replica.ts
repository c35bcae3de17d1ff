import { ignoringKinds } from "@holdfast/base";
import type { Disk, Random } from "@holdfast/runtime";
import { ChunkPaths } from "../store/chunk-paths.ts";
import type { HeldChunk } from "../store/chunk-store.ts";

export interface CorruptReplicaOptions {
  readonly disk: Disk;
  readonly random: Random;
  /** All of the node's data directories. Each is searched for the replica. */
  readonly dataDirectories: readonly string[];
}

/**
 * Flips one random bit of a replica's data on disk without telling the store. Returns false if there is no such
 * replica. Disk errors are passed on.
 */
export async function corruptReplica(
  { disk, random, dataDirectories }: CorruptReplicaOptions,
  chunk: HeldChunk,
): Promise<boolean> {
  for (const path of dataDirectories.flatMap((directory) => new ChunkPaths(directory).possibleFiles(chunk))) {
    const file = await disk.open(path, "readWrite").catch(ignoringKinds("notFound"));
    if (file === undefined) continue;
    try {
      const position = Math.floor(random.fraction() * chunk.lengthBytes);
      const [byte = 0] = await file.read(position, 1);
      const bitMask = 1 << Math.floor(random.fraction() * 8);
      await file.write(Uint8Array.of(byte ^ bitMask), position);
      await file.syncData();
      return true;
    } finally {
      await file.close();
    }
  }
  return false;
}
