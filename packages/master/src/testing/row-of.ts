import type { Row, Table } from "@holdfast/domain/store";

/** Returns a change for `RowMap.apply`. An undefined value deletes the row. */
export function rowOf<K extends readonly unknown[], V>(table: Table<K, V>, key: K, value: V | undefined): Row {
  return { table, key, value } as unknown as Row;
}
