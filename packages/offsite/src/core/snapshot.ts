import { counted, HoldfastError, utcMinuteText } from "@holdfast/base";

/** The description of a complete snapshot. */
export interface Snapshot {
  /** 32 random hexadecimal digits. */
  readonly id: string;
  /** One more than the highest number on the target when the snapshot was finished. It orders snapshots without a clock. */
  readonly sequence: number;
  readonly clusterId: string;
  /** Identifies a cluster during one epoch. It is the same on all machines, and changes with a restore or a move. */
  readonly writerId: string;
  /** Identifies the job that wrote the snapshot. Earlier builds stored neither this field nor `divergedIds`. */
  readonly runId?: string | undefined;
  /** The earlier snapshots on the target that are not part of this snapshot's history, and may have changes it lacks. */
  readonly divergedIds?: readonly string[] | undefined;
  /** The moment whose state the snapshot contains, according to the writer's clock. */
  readonly createdAtMs: number;
  /** The number and total size of the files, as stated by the writer. */
  readonly fileCount: number;
  readonly fileBytes: number;
  /** The number and total size of the chunks that the snapshot needs, including those shared with other snapshots. */
  readonly chunkCount: number;
  readonly chunkBytes: number;
  /** The number of these chunks that were not backed up, because the cluster itself could not read them. */
  readonly unreadableChunkCount: number;
  /** The size of the metadata before compression. */
  readonly metadataBytes: number;
  /** The bytes that the run added to the target. */
  readonly uploadedBytes: number;
}

/** The fields that order snapshots. */
export type SnapshotPosition = Pick<Snapshot, "id" | "sequence" | "createdAtMs">;

/** Sorts snapshots from the oldest to the newest. */
export function compareSnapshots(left: SnapshotPosition, right: SnapshotPosition): number {
  return left.sequence - right.sequence || left.createdAtMs - right.createdAtMs || (left.id < right.id ? -1 : 1);
}

/**
 * Returns the snapshot whose id starts with `wanted`, or the newest one if `wanted` is "latest" or undefined. Throws
 * `notFound`, `invalidArgument` if several ids match, or `precondition` if histories have diverged and no id is given.
 */
export function selectSnapshot(snapshots: readonly Snapshot[], wanted = "latest"): Snapshot {
  const isLatest = wanted === "latest";
  const [match, another] = isLatest
    ? snapshots.toSorted(compareSnapshots).slice(-1)
    : snapshots.filter(({ id }) => id.startsWith(wanted.toLowerCase()));
  if (another !== undefined)
    throw new HoldfastError("invalidArgument", `Several snapshot ids start with "${wanted}". Enter more of the id.`);
  if (match !== undefined && isLatest) requireOneHistory(snapshots, match);
  if (match !== undefined) return match;
  throw new HoldfastError(
    "notFound",
    isLatest
      ? "This backup location does not contain a complete snapshot."
      : `This backup location has no snapshot "${wanted}". It may have expired.`,
  );
}

function requireOneHistory(snapshots: readonly Snapshot[], newest: Snapshot): void {
  // Two snapshots have the same sequence number if they were finished at the same moment.
  const rival = snapshots
    .toSorted(compareSnapshots)
    .findLast(
      ({ id, sequence }) => newest.divergedIds?.includes(id) || (sequence === newest.sequence && id !== newest.id),
    );
  if (rival === undefined) return;
  const [first, second] = [newest, rival].map(
    ({ id, createdAtMs, fileCount }) =>
      `${id.slice(0, 8)} (${utcMinuteText(createdAtMs)} UTC, ${counted(fileCount, "file")})`,
  );
  throw new HoldfastError(
    "precondition",
    `The histories in this backup have diverged, because a copied or restored cluster has written to it. The newest snapshot, ${first}, may lack changes that are in ${second}. Choose a snapshot by its id.`,
  );
}
