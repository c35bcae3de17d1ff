import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import type { JournalChange } from "../../kernel/feature.ts";
import { counterTable, readCounter } from "../../kernel/state.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { later, optionalBlob, record, uint } from "../../store/value-codec.ts";

/** Only one of `entryId`, `emptiedOwnerId` and `rowKey` is set. */
export interface JournalRow {
  /** An entry whose recovery record is out of date. */
  readonly entryId: number;
  /** An account that emptied its trash. */
  readonly emptiedOwnerId: number;
  /** Log index of the change. */
  readonly index: number;
  /** From feature level 10: the key of a row that was written or deleted. See `recorded-rows.ts`. */
  readonly rowKey?: Uint8Array | undefined;
}

/**
 * The latest moves, deletions and new folders; key: a running number from 1. Machines follow it to
 * keep their recovery records up to date (ADR 34). New files are not in it, because they are found by their version ids.
 */
export const changeJournalTable = defineTable({
  name: "changeJournal",
  tag: 0x2c,
  keyParts: [idPart],
  value: record<JournalRow>({ entryId: uint, emptiedOwnerId: uint, index: uint, rowKey: later(optionalBlob) }),
});

/** A machine that is further behind fetches all its records again. */
export const journalRowsMax = 200_000;

const counter = "journal:last";

/** The number of the newest row; 0 if there is none. */
export function lastChangeNumber(tables: TableReader): number {
  return readCounter(tables, counter);
}

/** Adds a row for an event that was just applied, and drops the oldest. */
export function journalChange(tables: Tables, change: JournalChange, { index }: EvolveContext): void {
  const { entryId, emptiedOwnerId } = { entryId: 0, emptiedOwnerId: 0, ...change };
  if (entryId === 0 && emptiedOwnerId === 0) return;
  const last = tables.get(changeJournalTable, [lastChangeNumber(tables)]);
  if (last?.index === index && last.entryId === entryId && last.emptiedOwnerId === emptiedOwnerId) return;
  append(tables, { entryId, emptiedOwnerId, index });
}

/** Adds a row for another row that was just written or deleted. */
export function journalRow(tables: Tables, rowKey: Uint8Array, { index }: EvolveContext): void {
  if (hasLevel(tables, featureLevels.isolation)) append(tables, { entryId: 0, emptiedOwnerId: 0, index, rowKey });
}

/** The `journal` of an event that changes what an entry is as an S3 object, which is recorded from feature level 10. */
export function journalObject({ entryId }: { readonly entryId: number }, tables: TableReader): JournalChange {
  return { entryId: hasLevel(tables, featureLevels.isolation) ? entryId : 0 };
}

function append(tables: Tables, row: JournalRow): void {
  const number = lastChangeNumber(tables) + 1;
  tables.set(changeJournalTable, [number], row);
  tables.set(counterTable, [counter], { value: number });
  if (number > journalRowsMax) tables.delete(changeJournalTable, [number - journalRowsMax]);
}
