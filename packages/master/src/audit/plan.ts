import { dayMs, equalBytes, minuteMs } from "@holdfast/base";
import type { DigestAt } from "../application/recent-digests.ts";

/** The result of comparing this master's state with the other masters' states. */
export type Verdict =
  /**
   * No master differs. `index` is the newest log index at which a majority, including this master, had the same state.
   * It is 0 if too few masters answered.
   */
  | { readonly kind: "equal"; readonly index: number }
  /** A majority of all masters agrees on a different state, so this master's state is wrong. */
  | { readonly kind: "diverged"; readonly index: number }
  /** Another master has a different state, and no majority shows which one is right. */
  | { readonly kind: "disputed"; readonly index: number };

/**
 * Compares this master's digests with the other masters' digests at the same log indexes. A digest covers all rows, so
 * it is enough to compare recent indexes. `mastersCount` is the number of voters,
 * including this master.
 */
export function judge(
  own: readonly DigestAt[],
  others: readonly (readonly DigestAt[])[],
  mastersCount: number,
): Verdict {
  const majority = Math.floor(mastersCount / 2) + 1;
  let agreedIndex = 0;
  let disputedIndex = 0;
  for (const { index, digest } of own.toReversed()) {
    const reported = others.flatMap((digests) => digests.find((one) => one.index === index)?.digest ?? []);
    const differing = reported.filter((one) => !equalBytes(one, digest));
    const isOutvoted = differing.some((one) => differing.filter((other) => equalBytes(one, other)).length >= majority);
    if (isOutvoted) return { kind: "diverged", index };
    if (differing.length > 0) disputedIndex = Math.max(disputedIndex, index);
    if (1 + reported.length - differing.length >= majority) agreedIndex = Math.max(agreedIndex, index);
  }
  return disputedIndex > 0 ? { kind: "disputed", index: disputedIndex } : { kind: "equal", index: agreedIndex };
}

/** The input of `isSnapshotDue`. */
export interface SnapshotSituation {
  /** The log index of the snapshot file, or 0 if there is no file. */
  readonly fileIndex: number;
  /** The log no longer contains the entries up to this index. */
  readonly logStartIndex: number;
  readonly appliedIndex: number;
  readonly rowCount: number;
  /** The size of the log on disk. */
  readonly logBytes: number;
  /** The limits of what Raft keeps in its log. */
  readonly settings: {
    readonly retainedEntriesMin: number;
    readonly laggingEntriesMax: number;
    readonly retainedBytesMax: number;
  };
}

/**
 * Limits the cost of snapshots to this many written rows per log entry, on average. Larger tables therefore get a new
 * snapshot less often.
 */
const snapshotRowsPerEntry = 16;
/** The log may grow by this many bytes for each row before its size makes a snapshot due. */
const logBytesPerRow = 256;

/**
 * Returns whether to write a new snapshot file. A snapshot is due when the log no longer reaches back to the existing
 * file, or when many entries or bytes have been applied since that file was written.
 */
export function isSnapshotDue(situation: SnapshotSituation): boolean {
  const { fileIndex, logStartIndex, appliedIndex, rowCount, logBytes, settings } = situation;
  if (appliedIndex < logStartIndex) return false;
  const entriesMax = Math.max(
    settings.retainedEntriesMin,
    Math.min(rowCount / snapshotRowsPerEntry, settings.laggingEntriesMax),
  );
  if (fileIndex < logStartIndex || appliedIndex - fileIndex >= entriesMax) return true;
  const entryBytes = logBytes / Math.max(1, appliedIndex - logStartIndex);
  return (appliedIndex - fileIndex) * entryBytes >= Math.max(settings.retainedBytesMax, rowCount * logBytesPerRow);
}

/**
 * Returns the time between two scrubs, which is 5 ms per row up to a maximum of one day. Reading a row takes about 5
 * µs, so the master spends about 0.1 % of its time scrubbing.
 */
export function scrubIntervalMs(rowCount: number, intervalMsMin = minuteMs): number {
  return Math.min(Math.max(5 * rowCount, intervalMsMin), dayMs);
}
