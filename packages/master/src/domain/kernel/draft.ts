import type { Table, TableReader, Tables } from "../store/tables.ts";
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
}

/** An empty draft. `base` is never changed. */
export function createDraft(base: TableReader, { evolve }: MayDraft): Draft {
  const rows = new Map<string, unknown>();
  const events: DomainEvent[] = [];
  const tables: Tables = {
    get: <K extends readonly unknown[], V>(table: Table<K, V>, key: K) => {
      const name = rowName(table.tag, key);
      return rows.has(name) ? (rows.get(name) as V | undefined) : base.get(table, key);
    },
    set: (table, key, value) => void rows.set(rowName(table.tag, key), value),
    delete: (table, key) => void rows.set(rowName(table.tag, key), undefined),
  };
  return {
    tables,
    events,
    add(added) {
      for (const event of added) evolve(tables, event, { index: 0, atMs: 0, actor: "" });
      events.push(...added);
    },
    rowCount: () => rows.size,
  };
}

function rowName(tag: number, key: readonly unknown[]): string {
  return `${tag}${JSON.stringify(key)}`;
}
