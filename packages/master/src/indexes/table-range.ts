import { parseTableKey, tableKey, type Table } from "@holdfast/domain/store";
import type { KeyValueStore } from "@holdfast/runtime";

export interface TableRange<K extends readonly unknown[]> {
  /** The leading key parts of the first rows to return. By default, the whole table is returned. */
  readonly prefix?: Partial<K>;
  /** The leading key parts of the last rows to return. The default is `prefix`, so that all returned rows share it. */
  readonly through?: Partial<K>;
  readonly limit?: number;
}

/** Reads a table's rows in key order, from a consistent snapshot of the applied state. */
export async function* tableRange<K extends readonly unknown[], V>(
  store: Pick<KeyValueStore, "range">,
  table: Table<K, V>,
  range: TableRange<K> = {},
): AsyncGenerator<readonly [key: K, value: V], undefined, undefined> {
  const start = tableKey(table, range.prefix ?? ([] as unknown as Partial<K>));
  const { limit } = range;
  const end = afterPrefix(range.through === undefined ? start : tableKey(table, range.through));
  for await (const [key, value] of store.range(limit === undefined ? { start, end } : { start, end, limit }))
    yield [parseTableKey(table, key), table.value.decode(value)];
}

/**
 * Returns the first key that sorts after all keys with this prefix. Such a key always exists, because table tags are
 * below 0xff.
 */
function afterPrefix(prefix: Uint8Array): Uint8Array {
  const end = new Uint8Array(prefix);
  for (let at = end.length - 1; at >= 0; at--) {
    const byte = end[at] ?? 0;
    if (byte < 0xff) {
      end[at] = byte + 1;
      return end.slice(0, at + 1);
    }
  }
  return end;
}
