import type { Table, Tables } from "./tables.ts";

interface Row<K extends readonly unknown[], V> {
  readonly table: Table<K, V>;
  readonly key: K;
  value: V | undefined;
}

type AnyRow = Row<readonly unknown[], unknown>;

/**
 * Keeps the rows that were read or written as values until `flush`. A batch of many files changes the same counters and
 * folders hundreds of times; each is decoded and encoded only once. The tables below must not change meanwhile.
 */
export class DecodedRows implements Tables {
  readonly #below: Tables;
  readonly #rowsByTag: Map<unknown, AnyRow>[] = [];
  readonly #changed = new Set<AnyRow>();

  constructor(below: Tables) {
    this.#below = below;
  }

  get<K extends readonly unknown[], V>(table: Table<K, V>, key: K): V | undefined {
    return this.#row(table, key, true).value as V | undefined;
  }

  set<K extends readonly unknown[], V>(table: Table<K, V>, key: K, value: V | undefined): void {
    const row = this.#row(table, key, false);
    row.value = value;
    this.#changed.add(row);
  }

  delete<K extends readonly unknown[], V>(table: Table<K, V>, key: K): void {
    this.set(table, key, undefined);
  }

  /** Writes the changed rows below, in the order of their first change, on which the state hash depends. */
  flush(): void {
    for (const { table, key, value } of this.#changed) {
      if (value === undefined) this.#below.delete(table, key);
      else this.#below.set(table, key, value);
    }
    this.#changed.clear();
  }

  #row<K extends readonly unknown[], V>(table: Table<K, V>, key: K, isRead: boolean): AnyRow {
    const rows = (this.#rowsByTag[table.tag] ??= new Map<unknown, AnyRow>());
    // No part of a key contains NUL.
    const id = key.length === 1 && typeof key[0] !== "object" ? key[0] : key.join("\0");
    const known = rows.get(id);
    if (known !== undefined) return known;
    const row = { table, key, value: isRead ? this.#below.get(table, key) : undefined } as AnyRow;
    rows.set(id, row);
    return row;
  }
}
