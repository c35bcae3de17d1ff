import { assert } from "@holdfast/base";
import { cachedRowCost, StepMeter, type Meter } from "./step-meter.ts";
import { readerOf, type ByteView, type Table, type TableReader, type Tables } from "./tables.ts";

interface Row<K extends readonly unknown[], V> {
  readonly table: Table<K, V>;
  readonly key: K;
  value: V | undefined;
}

type AnyRow = Row<readonly unknown[], unknown>;

/** Maps the first part of a key to its row. If the key has more parts, there is one nested map for each of them. */
type RowsByPart = Map<unknown, AnyRow | RowsByPart>;

/**
 * Caches decoded rows, and delays writes until `flush` is called. A batch of many files changes the same counters and
 * folders hundreds of times, and the cache ensures that each row is decoded and encoded only once. The underlying
 * tables must not change while the cache is in use.
 */
export class DecodedRows implements Tables {
  readonly meter: Meter;
  readonly #below: Tables;
  readonly #rowsByTag: RowsByPart[] = [];
  readonly #changed = new Set<AnyRow>();
  #readCount = 0;

  constructor(below: Tables) {
    this.meter = below.meter;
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

  /** Returns the number of distinct rows that have been read from the underlying tables. */
  readCount(): number {
    return this.#readCount;
  }

  /** Returns the number of rows that `flush` would write. */
  changedCount(): number {
    return this.#changed.size;
  }

  /**
   * Writes the changed rows to the underlying tables, in the order in which they were first changed. The state hash
   * depends on this order.
   */
  flush(): void {
    for (const { table, key, value } of this.#changed) {
      if (value === undefined) this.#below.delete(table, key);
      else this.#below.set(table, key, value);
    }
    this.#changed.clear();
  }

  #row<K extends readonly unknown[], V>(table: Table<K, V>, key: K, isRead: boolean): AnyRow {
    this.meter.charge(cachedRowCost);
    let rows = this.#rowsByTag[table.tag] ?? (new Map() as RowsByPart);
    this.#rowsByTag[table.tag] = rows;
    for (let position = 0; position < key.length - 1; position++) {
      const part = comparable(key[position]);
      if (!rows.has(part)) rows.set(part, new Map());
      rows = rows.get(part) as RowsByPart;
    }
    const lastPart = comparable(key.at(-1));
    const known = rows.get(lastPart) as AnyRow | undefined;
    if (known !== undefined) return known;
    const row = { table, key, value: isRead ? this.#below.get(table, key) : undefined } as AnyRow;
    if (isRead) this.#readCount++;
    rows.set(lastPart, row);
    return row;
  }
}

/**
 * Returns a reader that reads and decodes each row only once. The reader should be short-lived, because it keeps every
 * row in memory, and because the tables must not change during its lifetime.
 */
export function decodingOnce(tables: TableReader): TableReader {
  return new DecodedRows(readOnly(tables));
}

/** Wraps a reader in the `Tables` interface, for a cache that is never flushed. Any write fails an assertion. */
export function readOnly(tables: TableReader): Tables {
  return { meter: tables.meter, get: (table, key) => tables.get(table, key), set: neverWritten, delete: neverWritten };
}

function neverWritten(): void {
  assert(false, "a reader writes nothing");
}

/**
 * Converts a key part to a value that can be used as a map key. Byte arrays become strings, because a map would compare
 * them by identity.
 */
function comparable(part: unknown): unknown {
  return part instanceof Uint8Array ? part.join() : part;
}

/** Returns the tables for one step of background work that only reads, such as a controller's search for work. */
export function stepReader(view: ByteView): TableReader {
  return decodingOnce(readerOf(view, new StepMeter()));
}
