import { formatBytes } from "../wording/format-bytes.ts";
import { spanText } from "../wording/span-text.ts";

/** The fields of `holdfast.recovery.v1.ClusterRestoreProgress` that say how far a restore has got. */
interface RestoreProgress {
  readonly totalBytes: bigint;
  readonly missingBytes: bigint;
  readonly remainingMs?: bigint | undefined;
}

/** Returns a sentence such as "Restored 1.2 GB of 3.0 GB (40 %), with about 5 minutes left." */
export function describeRestoreProgress({ totalBytes, missingBytes, remainingMs }: RestoreProgress): string {
  const restoredBytes = totalBytes - missingBytes;
  const percent = totalBytes === 0n ? 100n : (100n * restoredBytes) / totalBytes;
  const done = `Restored ${formatBytes(Number(restoredBytes))} of ${formatBytes(Number(totalBytes))} (${percent} %)`;
  return remainingMs === undefined ? `${done}.` : `${done}, with about ${spanText(Number(remainingMs))} left.`;
}
