import { decodeBatch, evolveBatch } from "@holdfast/domain";
import {
  evolveDedup,
  needsUpgrade,
  progressTable,
  type EventBatch,
  type ProgressRecord,
} from "@holdfast/domain/kernel";
import {
  DecodedRows,
  isDerivedKey,
  readerOf,
  tablesOf,
  WriteBuffer,
  type MutableByteView,
  type RowChange,
  type TableReader,
} from "@holdfast/domain/store";
import type { CommittedEntry } from "@holdfast/raft";
import type { Clock } from "@holdfast/runtime";
import { emptyStateHash, nextStateHash } from "./state-hash.ts";

/** The progress row that is assumed until the first entry has been applied. */
const noProgress: ProgressRecord = {
  appliedIndex: 0,
  atMs: 0,
  stateHash: emptyStateHash,
  leadTerm: 0,
  leadSequence: 0,
};

/** Returns the index and the state hash of the last entry that was applied to the tables. */
export function readProgress(tables: TableReader): ProgressRecord {
  return tables.get(progressTable, []) ?? noProgress;
}

/** Returns the current leader time, which is never earlier than the time of the last batch in the tables. */
export function leaderTimeMs(clock: Clock, tables: TableReader): number {
  return Math.max(Math.floor(clock.wallMs()), readProgress(tables).atMs);
}

export interface FoldedEntry {
  readonly batch: EventBatch;
  /** The applied index and state hash before this entry was applied. */
  readonly before: ProgressRecord;
  /** True if the entry changed nothing, because it depends on an earlier batch that never reached the log. */
  readonly isVoid: boolean;
  /**
   * The state of the tables after this entry was applied. The rows that the entry touched are already decoded. This
   * view is valid only until the next entry is applied.
   */
  readonly tables: TableReader;
}

/** The row changes that the leader computed for an entry before proposing it. */
export interface FoldedAhead {
  /** The applied index of the tables that the leader read. The changes are valid only for the very next index. */
  readonly afterIndex: number;
  readonly batch: EventBatch;
  /** The changes that the events cause. The commands' outcomes are not included. */
  readonly changes: WriteBuffer;
}

/**
 * Applies one committed entry to the tables, and updates the progress row and the state hash.
 *
 * The leader numbers the batches of its term consecutively. A gap in the numbers means that this batch depends on an
 * earlier batch that never reached the log. Such a batch is void, and every master skips its events.
 *
 * The leader can pass the changes that it has already computed as `ahead`. They are ignored unless they were computed
 * for this entry's index.
 *
 * Errors from `decodeBatch` are passed on. In that case nothing has been written, and the caller must stop.
 */
export function foldEntry(view: MutableByteView, entry: CommittedEntry, ahead?: FoldedAhead): FoldedEntry {
  const before = readProgress(readerOf(view));
  const isFoldedAhead = ahead?.afterIndex === before.appliedIndex && entry.index === before.appliedIndex + 1;
  const batch = isFoldedAhead ? ahead.batch : decodeBatch(entry.data);
  const expected = before.leadTerm === entry.term ? before.leadSequence + 1 : 1;
  const isVoid = batch.sequence !== expected;
  const buffer = new WriteBuffer(view);
  const rows = new DecodedRows(tablesOf(buffer));
  if (!isVoid) {
    if (isFoldedAhead) ahead.changes.copyTo(buffer);
    const context = { index: entry.index, atMs: batch.atMs, actor: batch.actor };
    // If the leader has already applied the events, only the commands' outcomes still have to be stored.
    if (isFoldedAhead) evolveDedup(rows, batch, context);
    else evolveBatch(rows, batch, context);
  }
  rows.flush();
  // The hash restarts at an upgrade, because two builds may have applied the earlier entries differently.
  const isUpgrade = batch.events[0]?.kind === "featureLevelRaised" && needsUpgrade(readerOf(view));
  const stateHash = isUpgrade
    ? emptyStateHash
    : nextStateHash(before.stateHash, entry.index, buffer.changes().filter(isCompared));
  buffer.copyTo(view);
  const after = {
    appliedIndex: entry.index,
    atMs: isVoid ? before.atMs : batch.atMs,
    stateHash,
    leadTerm: isVoid ? before.leadTerm : entry.term,
    leadSequence: isVoid ? before.leadSequence : batch.sequence,
  };
  tablesOf(view).set(progressTable, [], after);
  return { batch, before, isVoid, tables: rows };
}

/** Derived rows may differ between masters, so the state hash leaves them out. */
function isCompared({ key }: RowChange): boolean {
  return !isDerivedKey(key);
}
