import { HoldfastError, ignoringKinds } from "@holdfast/base";
import { replaceFile, type Disk, type Random } from "@holdfast/runtime";
import { writtenByNewerVersion } from "./newer-version.ts";
import { chainBytes } from "./record.ts";
import { listSegments, segmentPath } from "./segment-files.ts";
import {
  decodeSegmentHeader,
  encodeSegmentHeader,
  incarnationBytes,
  isNewerSegmentHeader,
  type LogIdentity,
} from "./segment-header.ts";

/** The name of the file that records which cluster and peer a log belongs to. */
export const identityName = "identity";

/** The folder of a log, and the cluster and peer that it must belong to. */
export interface LogPlace {
  readonly directory: string;
  readonly clusterId: string;
  readonly peer: number;
}

/**
 * Reads the identity of the log in a folder, or returns undefined if the log was never completely created. The identity
 * file has the same format as a segment header with sequence number 0. Throws `invalidArgument` if a newer Holdfast
 * version wrote the file, and `dataLoss` if the file is damaged.
 */
export async function findIdentity(disk: Disk, directory: string): Promise<LogIdentity | undefined> {
  const path = `${directory}/${identityName}`;
  if ((await disk.stat(path)) === undefined) return undefined;
  const bytes = await disk.readFile(path);
  if (isNewerSegmentHeader(bytes)) throw writtenByNewerVersion(path, "an identity in a newer format");
  const header = decodeSegmentHeader(bytes);
  if (header?.sequence !== 0) {
    throw new HoldfastError("dataLoss", `${path} is damaged, so the master and cluster that own this log are unknown.`);
  }
  return header.identity;
}

/** Reads the identity like `findIdentity`, and throws `wrongCluster` if the log belongs to another cluster or peer. */
export async function readIdentity(disk: Disk, place: LogPlace): Promise<LogIdentity | undefined> {
  const identity = await findIdentity(disk, place.directory);
  if (identity === undefined) return undefined;
  const { clusterId, peer } = identity;
  if (clusterId !== place.clusterId || peer !== place.peer) {
    const found = `master ${peer} of cluster "${clusterId}"`;
    throw new HoldfastError(
      "wrongCluster",
      `${place.directory} holds the log of ${found}, not of master ${place.peer} of cluster "${place.clusterId}". Nothing was changed. Check the data directory and the ids.`,
    );
  }
  return identity;
}

/**
 * Rebuilds a missing or damaged identity file from a segment header. This is meant for a log that cannot be fetched
 * again from another member. Returns true if the file was rewritten. Throws `invalidArgument` if a newer Holdfast
 * version wrote the file, and passes on disk errors.
 */
export async function restoreIdentity(disk: Disk, directory: string): Promise<boolean> {
  const identity = await findLostIdentity(disk, directory);
  if (identity !== undefined) await writeIdentity(disk, directory, identity);
  return identity !== undefined;
}

/**
 * Returns the identity that `restoreIdentity` would write, without changing anything. Returns undefined if the identity
 * file is intact, or if no segment header is readable.
 */
export async function findLostIdentity(disk: Disk, directory: string): Promise<LogIdentity | undefined> {
  const found = await findIdentity(disk, directory).catch(ignoringKinds("dataLoss"));
  if (found !== undefined || (await disk.stat(directory)) === undefined) return undefined;
  for (const sequence of await listSegments(disk, directory)) {
    const header = decodeSegmentHeader(await disk.readFile(segmentPath(directory, sequence)));
    if (header !== undefined) return header.identity;
  }
  return undefined;
}

/** Creates a new identity in memory. */
export function drawIdentity(place: LogPlace, random: Random): LogIdentity {
  return { clusterId: place.clusterId, peer: place.peer, incarnation: random.bytes(incarnationBytes) };
}

/**
 * Writes the identity durably. This is the last step of creating a log folder, so a folder with an identity always has
 * a first segment.
 */
export async function writeIdentity(disk: Disk, directory: string, identity: LogIdentity): Promise<void> {
  const header = encodeSegmentHeader({
    identity,
    sequence: 0,
    nextIndex: 0,
    previousChain: new Uint8Array(chainBytes),
  });
  await replaceFile(disk, `${directory}/${identityName}`, header);
}
