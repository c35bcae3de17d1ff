import type { CommittedEntry } from "@holdfast/raft";
import { evolveBatch } from "../domain/features.ts";
import type { EventBatch } from "../domain/kernel/events.ts";
import { progressTable, type ProgressRecord } from "../domain/kernel/state.ts";
import { DecodedRows } from "../domain/store/decoded-rows.ts";
import { isDerivedKey, readerOf, tablesOf, type MutableByteView, type TableReader } from "../domain/store/tables.ts";
import { decodeBatch } from "../event-codec/event-codec.ts";
import { emptyStateHash, nextStateHash } from "./state-hash.ts";
import { WriteBuffer, type RowChange } from "./write-buffer.ts";

/** Progress before the first entry. */
const noProgress: ProgressRecord = {
  appliedIndex: 0,
  atMs: 0,
  stateHash: emptyStateHash,
  leadTerm: 0,
  leadSequence: 0,
};

/** Up to where the tables contain the log. */
export function readProgress(tables: TableReader): ProgressRecord {
  return tables.get(progressTable, []) ?? noProgress;
}

export interface FoldedEntry {
  readonly batch: EventBatch;
  /** The progress before this entry. */
  readonly before: ProgressRecord;
  /** An earlier batch is missing in the log, so this entry changed nothing. */
  readonly isVoid: boolean;
  /** The tables after this entry, with the rows that it touched already decoded. Valid until the next entry. */
  readonly tables: TableReader;
}

/** What the leader has computed for an entry before it proposed it. */
export interface FoldedAhead {
  /** The applied index of the tables that it read. It expected the entry right after that. */
  readonly afterIndex: number;
  readonly batch: EventBatch;
  /** The changes by the events, without the outcomes. */
  readonly changes: WriteBuffer;
}

/**
 * Applies one committed entry and the new progress. A batch whose sequence number is not the next one of its leader's
 * term was decided on top of a batch that never reached the log, so it is void: it changes nothing, on every master.
 * `ahead` saves the work if it was computed from these very tables for this very index.
 * Errors: see `decodeBatch`. In that case nothing was written, and the caller stops.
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
    // If the events were folded ahead, only the outcomes are left to store.
    evolveBatch(rows, isFoldedAhead ? { ...batch, events: [] } : batch, context);
  }
  rows.flush();
  const stateHash = nextStateHash(before.stateHash, entry.index, buffer.changes().filter(isCompared));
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

function isCompared({ key }: RowChange): boolean {
  return !isDerivedKey(key);
}
