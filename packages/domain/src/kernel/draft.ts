import { DecodedRows } from "../store/decoded-rows.ts";
import type { TableReader } from "../store/tables.ts";
import type { DomainEvent } from "./events.ts";
import { draftActor, type EvolveContext } from "./evolve-context.ts";
import type { MayDraft } from "./feature.ts";

/** A decision that is built in steps, because its later events depend on the effects of its earlier events. */
export interface Draft {
  /** The tables with `events` applied. Their times and revisions are only placeholders. */
  readonly tables: TableReader;
  readonly events: readonly DomainEvent[];
  add(events: readonly DomainEvent[]): void;
  /** Returns the number of rows that `events` change. */
  rowCount(): number;
  /** Returns the number of rows that have been read from the base tables. */
  readCount(): number;
}

const placeholders: Omit<EvolveContext, "actor"> = { index: 0, atMs: 0 };

/**
 * Creates an empty draft. It never changes `base`, and `base` must not change while the draft is in use. Pass
 * `position` if later decisions depend on the index, time or changer that the events record.
 */
export function createDraft(base: TableReader, { evolve }: MayDraft, position = placeholders): Draft {
  const tables = new DecodedRows(base);
  const events: DomainEvent[] = [];
  const context = { ...position, actor: draftActor };
  return {
    tables,
    events,
    add(added) {
      for (const event of added) {
        evolve(tables, event, context);
        events.push(event);
      }
    },
    rowCount: () => tables.changedCount(),
    readCount: () => tables.readCount(),
  };
}
