import { DecodedRows, readOnly } from "../store/decoded-rows.ts";
import type { TableReader } from "../store/tables.ts";
import type { DomainEvent } from "./events.ts";
import type { MayDraft } from "./feature.ts";

/** A decision in the making, whose later events depend on its earlier ones. */
export interface Draft {
  /** As they will be after `events`, except for times and revisions. */
  readonly tables: TableReader;
  readonly events: readonly DomainEvent[];
  add(events: readonly DomainEvent[]): void;
  /** Rows that `events` change. */
  rowCount(): number;
  /** Rows of the base that were read so far. */
  readCount(): number;
}

/** An empty draft. It never changes `base`, and `base` must not change while the draft is in use. */
export function createDraft(base: TableReader, { evolve }: MayDraft): Draft {
  const tables = new DecodedRows(readOnly(base));
  const events: DomainEvent[] = [];
  return {
    tables,
    events,
    add(added) {
      for (const event of added) {
        evolve(tables, event, { index: 0, atMs: 0, actor: "" });
        events.push(event);
      }
    },
    rowCount: () => tables.changedCount(),
    readCount: () => tables.readCount(),
  };
}
