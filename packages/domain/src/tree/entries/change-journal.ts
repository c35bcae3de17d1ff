import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { isInitialised } from "../../kernel/feature-level.ts";
import type { JournalChange } from "../../kernel/feature.ts";
import { readCounter, setCounter } from "../../kernel/state.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { later, optionalBlob, record, uint } from "../../store/value-codec.ts";

/** One change. Exactly one of `entryId`, `emptiedOwnerId` and `rowKey` is set; an unset id is stored as 0. */
export interface JournalRow {
  /** An entry whose recovery record is out of date. */
  readonly entryId: number;
  /** An account that emptied its trash. */
  readonly emptiedOwnerId: number;
  /** Log index of the change. */
  readonly index: number;
  /** The key of a row that was written or deleted in another table. See `recorded-rows.ts`. */
  readonly rowKey?: Uint8Array | undefined;
}

/**
 * The latest moves, deletions and new folders; key: a sequence number that starts at 1. Machines read the journal to
 * keep their recovery records up to date (ADR 34). New files are not listed, because machines find them by version id.
 */
export const changeJournalTable = defineTable({
  name: "changeJournal",
  tag: 0x2c,
  keyParts: [idPart],
  value: record<JournalRow>({ entryId: uint, emptiedOwnerId: uint, index: uint, rowKey: later(optionalBlob) }),
});

/** The journal keeps this many rows. A machine that falls further behind must fetch all its recovery records again. */
export const journalRowsMax = 200_000;

const counter = "journal:last";

/** Returns the number of the newest row, or 0 if the journal is empty. */
export function lastChangeNumber(tables: TableReader): number {
  return readCounter(tables, counter);
}

/** Records the change made by an event that was just applied, unless the newest row already records it. */
export function journalChange(tables: Tables, change: JournalChange, { index }: EvolveContext): void {
  const { entryId, emptiedOwnerId } = { entryId: 0, emptiedOwnerId: 0, ...change };
  if (entryId === 0 && emptiedOwnerId === 0) return;
  const last = tables.get(changeJournalTable, [lastChangeNumber(tables)]);
  if (last?.index === index && last.entryId === entryId && last.emptiedOwnerId === emptiedOwnerId) return;
  append(tables, { entryId, emptiedOwnerId, index });
}

/** Records that a row of another table was just written or deleted. */
export function journalRow(tables: Tables, rowKey: Uint8Array, { index }: EvolveContext): void {
  if (isInitialised(tables)) append(tables, { entryId: 0, emptiedOwnerId: 0, index, rowKey });
}

function append(tables: Tables, row: JournalRow): void {
  const number = lastChangeNumber(tables) + 1;
  tables.set(changeJournalTable, [number], row);
  setCounter(tables, counter, number);
  if (number > journalRowsMax) tables.delete(changeJournalTable, [number - journalRowsMax]);
}
