import { decodeBatch, evolveBatch } from "@holdfast/domain";
import {
  evolveDedup,
  needsUpgrade,
  progressTable,
  type EventBatch,
  type ProgressRecord,
} from "@holdfast/domain/kernel";
import type { DecodedRows, TableReader } from "@holdfast/domain/store";
import type { CommittedEntry } from "@holdfast/raft";
import type { Clock } from "@holdfast/runtime";
import type { Proposal } from "./proposals.ts";

/** The progress row that is assumed until the first entry has been applied. */
const noProgress: ProgressRecord = { appliedIndex: 0, atMs: 0, leadTerm: 0, leadSequence: 0 };

/** Returns the index and the time of the last entry that was applied to the tables. */
export function readProgress(tables: TableReader): ProgressRecord {
  return tables.get(progressTable, []) ?? noProgress;
}

/** Returns the current leader time, which is never earlier than the time of the last batch in the tables. */
export function leaderTimeMs(clock: Clock, tables: TableReader): number {
  return Math.max(Math.floor(clock.wallMs()), readProgress(tables).atMs);
}

export interface FoldedEntry {
  readonly batch: EventBatch;
  /** True if the entry changed nothing, because it depends on an earlier batch that never reached the log. */
  readonly isVoid: boolean;
  /** True if the changes of the proposal were used. */
  readonly isReused: boolean;
}

/**
 * Applies one committed entry to the tables, and updates the progress row.
 *
 * The leader numbers the batches of its term consecutively. A gap in the numbers means that this batch depends on an
 * earlier batch that never reached the log. Such a batch is void, and every master skips its events.
 *
 * Errors from `decodeBatch` are passed on. In that case nothing has been changed, and the caller must stop.
 */
export function foldEntry(tables: DecodedRows, entry: CommittedEntry, proposal?: Proposal): FoldedEntry {
  const { index, term } = entry;
  const before = readProgress(tables);
  const batch = proposal?.batch ?? decodeBatch(entry.data);
  const { atMs, actor, sequence } = batch;
  if (sequence !== (before.leadTerm === term ? before.leadSequence + 1 : 1)) {
    tables.set(progressTable, [], { ...before, appliedIndex: index });
    return { batch, isVoid: true, isReused: false };
  }
  // An upgrade reads the progress row, which proposals do not update.
  const isReused = proposal !== undefined && !needsUpgrade(tables);
  if (isReused) {
    tables.include(proposal.changes);
    evolveDedup(tables, batch, { index, atMs, actor });
  } else evolveBatch(tables, batch, { index, atMs, actor });
  tables.set(progressTable, [], { appliedIndex: index, atMs, leadTerm: term, leadSequence: sequence });
  return { batch, isVoid: false, isReused };
}
