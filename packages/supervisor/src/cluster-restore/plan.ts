/** The pure decisions and messages of a restore from an off-site backup. */
import { counted, formatBytes, placementFillMax, utcMinuteText } from "@holdfast/base";
import type { Snapshot } from "@holdfast/offsite/core";

/** A disk that this machine stores data on. */
export interface DiskSpace {
  readonly sizeBytes: number;
  readonly freeBytes: number;
}

/** What a machine will store of a snapshot. */
export interface SpaceRequest {
  readonly snapshot: Pick<Snapshot, "chunkBytes" | "metadataBytes">;
  readonly masterCount: number;
  /** The number of replicas of each chunk that this machine stores while it is alone. */
  readonly replicaCount: number;
  /** The disk of the data folder comes first. */
  readonly disks: readonly DiskSpace[];
  /** Whether other machines can reach this one, and so can join and add their disks. */
  readonly canOthersJoin: boolean;
}

/** Each master stores its tables and a snapshot file, and needs room to replace that file. */
const metadataCopiesPerMaster = 3;
const listedSnapshotsMax = 30;

/**
 * Returns undefined if the snapshot fits on this machine. Otherwise the restore is refused, unless only the chunks do not
 * fit and other machines can join.
 */
export function judgeSpace(
  request: SpaceRequest,
): { readonly isRefused: boolean; readonly message: string } | undefined {
  const { snapshot, masterCount, replicaCount, disks, canOthersJoin } = request;
  const metadataBytes = snapshot.metadataBytes * masterCount * metadataCopiesPerMaster;
  const ownFreeBytes = disks[0]?.freeBytes ?? 0;
  if (metadataBytes > ownFreeBytes)
    return {
      isRefused: true,
      message: `The disk is too small for this backup. Its metadata alone needs about ${formatBytes(metadataBytes)}, but only ${formatBytes(ownFreeBytes)} is free. Use a larger disk.`,
    };
  const neededBytes = metadataBytes + snapshot.chunkBytes * replicaCount;
  const usableBytes = disks.reduce(
    (sum, disk) => sum + Math.max(0, disk.freeBytes - (1 - placementFillMax) * disk.sizeBytes),
    0,
  );
  if (snapshot.chunkBytes === 0 || neededBytes <= usableBytes) return undefined;
  const shortage = `The disk is too small for this backup. With ${counted(replicaCount, "replica")} of each file, the restore needs about ${formatBytes(neededBytes)}, but only ${formatBytes(usableBytes)} is available, because nodes keep a tenth of each disk free.`;
  if (canOthersJoin)
    return {
      isRefused: false,
      message: `${shortage} The restore will pause when the disk is full, until you add machines.`,
    };
  const fewer = replicaCount > 1 ? " To store only one replica on this machine, add --small." : "";
  return {
    isRefused: true,
    message: `${shortage} Use a larger disk, add disks with --more-data, or set --advertise-host so that other machines can join during the restore.${fewer}`,
  };
}

/** Describes a snapshot in a phrase such as "2030-01-31 12:00 UTC (1,200 files, 3.4 GB)". */
export function describeSnapshot({ createdAtMs, fileCount, fileBytes }: Snapshot): string {
  return `${utcMinuteText(createdAtMs)} UTC (${counted(fileCount, "file")}, ${formatBytes(fileBytes)})`;
}

/** Lists the newest snapshots for an error message. `snapshots` has the oldest first. */
export function describeChoices(snapshots: readonly Snapshot[]): string {
  const lines = snapshots.slice(-listedSnapshotsMax).map((each) => `\n  ${each.id}  ${describeSnapshot(each)}`);
  return lines.length === 0
    ? ""
    : ` You can choose one of these with --restore-snapshot:${lines.toReversed().join("")}\n`;
}

/** Warns about what the chosen snapshot is known to lack. */
export function warnAboutSnapshot(snapshot: Snapshot, damagedIds: readonly string[]): readonly string[] {
  const warnings: string[] = [];
  if (damagedIds.length > 0)
    warnings.push(
      `Warning: The backup also contains ${counted(damagedIds.length, "damaged snapshot")}, which cannot be restored and may be newer than this one.`,
    );
  if (snapshot.unreadableChunkCount > 0)
    warnings.push(
      "Warning: The cluster could not read some files when it took this snapshot. They are restored only if an older snapshot has their contents.",
    );
  return warnings;
}
