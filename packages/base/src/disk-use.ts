import { sumOf } from "./sum-of.ts";

/** The figures that a node reports for one of its disks. See `Disk` in model.proto. */
interface ReportedDisk {
  readonly path: string;
  readonly fileSystemId: string;
  readonly state: string;
  readonly sizeBytes: number | bigint;
  readonly usedBytes: number | bigint;
  readonly waitingBytes: number | bigint;
  readonly freeBytes: number | bigint;
}

/** The use of one disk, which several nodes may share. Used, waiting, other and free bytes add up to its size. */
export interface DiskUse {
  /** The data folder of the first node on this disk. */
  readonly path: string;
  readonly sizeBytes: number;
  /** The space taken by the nodes' replicas. */
  readonly usedBytes: number;
  /** The space taken by trimmed replicas that have not been deleted yet. */
  readonly waitingBytes: number;
  /** The space taken by all other files. */
  readonly otherBytes: number;
  readonly freeBytes: number;
}

/** Returns the usage of each disk, counting a shared disk only once. Offline nodes and failed disks are skipped. */
export function measureDisks(
  nodes: readonly { readonly isSilent: boolean; readonly disks: readonly ReportedDisk[] }[],
): readonly DiskUse[] {
  const reports = nodes
    .flatMap(({ isSilent, disks }) => (isSilent ? [] : disks))
    .filter(({ state }) => state !== "failed");
  // A report without a file system id counts as a separate disk.
  return [...Map.groupBy(reports, (disk) => disk.fileSystemId || disk).values()].map(combineReports);
}

/** Combines the reports of all nodes that share one disk. */
function combineReports(reports: readonly ReportedDisk[]): DiskUse {
  const usedBytes = sumOf(reports, (disk) => Number(disk.usedBytes));
  const waitingBytes = sumOf(reports, (disk) => Number(disk.waitingBytes));
  // The nodes measured the free space at different times, so use the smallest value, which is the safest.
  const freeBytes = Math.min(...reports.map((disk) => Number(disk.freeBytes)));
  const ownBytes = usedBytes + waitingBytes + freeBytes;
  const sizesBytes = reports.map((disk) => Number(disk.sizeBytes));
  const isSizeKnown = !sizesBytes.includes(0);
  const sizeBytes = isSizeKnown ? Math.max(ownBytes, ...sizesBytes) : ownBytes;
  const otherBytes = sizeBytes - ownBytes;
  return { path: reports[0]?.path ?? "", sizeBytes, usedBytes, waitingBytes, otherBytes, freeBytes };
}

/** Adds up the use of several disks. */
export function sumDisks(disks: readonly DiskUse[]): Omit<DiskUse, "path"> {
  return {
    sizeBytes: sumOf(disks, (disk) => disk.sizeBytes),
    usedBytes: sumOf(disks, (disk) => disk.usedBytes),
    waitingBytes: sumOf(disks, (disk) => disk.waitingBytes),
    otherBytes: sumOf(disks, (disk) => disk.otherBytes),
    freeBytes: sumOf(disks, (disk) => disk.freeBytes),
  };
}
