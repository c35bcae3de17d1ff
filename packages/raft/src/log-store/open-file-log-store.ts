import { assert, HoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Clock, Disk, Random } from "@holdfast/runtime";
import type { SnapshotMeta } from "../core/log/entries.ts";
import { FileLogStore, type FileLogStoreDeps } from "./file-log-store.ts";
import { drawIdentity, readIdentity, writeIdentity, type LogPlace } from "./identity.ts";
import { chainBytes } from "./record.ts";
import { recoverLog } from "./recover.ts";
import { createSegment, listSegments, segmentPath } from "./segment-files.ts";
import { clusterIdBytesMax, segmentHeaderBytes, type LogIdentity } from "./segment-header.ts";

export interface FileLogStoreOptions extends LogPlace {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  /** The start of a new log: index 0, term 0 and the first membership. */
  readonly founding: SnapshotMeta;
  readonly segmentBytesMax: number;
  /** The size limit for `boot.window`, which holds the newest entries. */
  readonly windowBytesMax: number;
  /**
   * True if other members have the same log. Damaged entries are then reported in `boot.missing`, where that is safe,
   * instead of causing a `dataLoss` error.
   */
  readonly isRepairable?: boolean;
  /** The result of `findLostIdentity`. If it is given, the identity file is neither read nor written. */
  readonly lostIdentity?: LogIdentity | undefined;
  readonly onSynced?: NonNullable<FileLogStoreDeps["onSynced"]>;
}

export interface OpenedLog {
  readonly store: FileLogStore;
  /** The random id of the log folder. A folder that is deleted and created again gets a new id. */
  readonly incarnation: Uint8Array;
  /** The folder was created by this call. */
  readonly isNew: boolean;
  /**
   * True if the node has already decided whether to found a group or join one. A node with a new folder must ask the
   * other members before it can decide.
   */
  readonly isDecided: boolean;
}

/**
 * Opens the log in a folder, or creates a log if the folder is empty or missing. Throws `wrongCluster` if the log
 * belongs to another cluster or peer, and `dataLoss` if the log is damaged anywhere but at its end (see
 * `isRepairable`). Throws `invalidArgument` if a newer Holdfast version has written to the log, and `precondition` if
 * another process is using the log. Other errors: `diskFailed`, `noSpace`.
 */
export async function openFileLogStore(options: FileLogStoreOptions): Promise<OpenedLog> {
  const clusterIdBytes = new TextEncoder().encode(options.clusterId).length;
  assert(clusterIdBytes > 0 && clusterIdBytes <= clusterIdBytesMax, "a cluster id has 1 to 255 bytes");
  await options.disk.makeDirectory(options.directory);
  const lock = await options.disk.lockDirectory(options.directory);
  const unlock = (): Promise<void> => lock.release();
  try {
    const found = options.lostIdentity ?? (await readIdentity(options.disk, options));
    const identity = found ?? (await createLog(options));
    const recovered = await recoverLog({ ...options, identity });
    const store = new FileLogStore({ ...options, identity, recovered, unlock });
    return { store, incarnation: identity.incarnation, isNew: found === undefined, isDecided: recovered.isDecided };
  } catch (error) {
    await unlock();
    throw error;
  }
}

async function createLog(options: FileLogStoreOptions): Promise<LogIdentity> {
  const { disk, directory } = options;
  await removeUnfinishedLog(options);
  const identity = drawIdentity(options, options.random);
  const file = await createSegment(disk, directory, {
    identity,
    sequence: 1,
    nextIndex: 1,
    previousChain: new Uint8Array(chainBytes),
  });
  await file.close();
  await writeIdentity(disk, directory, identity);
  options.logger.info("raft.log_created", { directory });
  return identity;
}

/**
 * Removes the remains of a log whose creation was interrupted by a crash. Such a crash can leave only a first segment
 * without records. If the folder contains any other log data, it holds a real log that has lost its identity file.
 */
async function removeUnfinishedLog(options: FileLogStoreOptions): Promise<void> {
  const { disk, directory } = options;
  for (const sequence of await listSegments(disk, directory)) {
    const path = segmentPath(directory, sequence);
    const size = (await disk.stat(path))?.sizeBytes ?? 0;
    if (sequence > 1 || size > segmentHeaderBytes) {
      throw new HoldfastError("dataLoss", `${directory} contains a log, but its identity file is missing.`);
    }
    await disk.remove(path);
  }
}
