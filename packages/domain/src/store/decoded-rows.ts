import { cachedRowCost, StepMeter, type Meter } from "./step-meter.ts";
import { readerOf, type ByteView, type Table, type TableReader, type Tables } from "./tables.ts";

/** A row of a table. Its value is undefined if the row does not exist. */
export interface Row<K extends readonly unknown[] = readonly unknown[], V = unknown> {
  readonly table: Table<K, V>;
  readonly key: K;
  value: V | undefined;
}

/** Maps the first part of a key to its row. If the key has more parts, there is one nested map for each of them. */
type RowsByPart = Map<unknown, Row | RowsByPart>;

/**
 * The rows that one step has read or changed. The changes never reach the underlying tables, so a step that fails has
 * nothing to undo. The underlying tables must not change during the step.
 */
export class DecodedRows implements Tables {
  readonly meter: Meter;
  readonly #below: TableReader;
  readonly #rowsByTag: RowsByPart[] = [];
  /** Each changed row, with its normalised form if that is known. */
  readonly #changed = new Map<Row, Row | undefined>();
  #readCount = 0;

  constructor(below: TableReader) {
    this.meter = below.meter;
    this.#below = below;
  }

  get<K extends readonly unknown[], V>(table: Table<K, V>, key: K): V | undefined {
    return this.#row(table, key, true).value as V | undefined;
  }

  set<K extends readonly unknown[], V>(table: Table<K, V>, key: K, value: V | undefined): void {
    const row = this.#row(table, key, false);
    row.value = value;
    this.#changed.set(row, undefined);
  }

  delete<K extends readonly unknown[], V>(table: Table<K, V>, key: K): void {
    this.set(table, key, undefined);
  }

  /** Repeats the `changes` of another step. */
  include(changes: readonly Row[]): void {
    for (const change of changes) {
      const row = this.#row(change.table, change.key, false);
      row.value = change.value;
      this.#changed.set(row, change);
    }
  }

  /** Returns the number of distinct rows that have been read from the underlying tables. */
  readCount(): number {
    return this.#readCount;
  }

  /** Returns the number of rows that have been changed. */
  changedCount(): number {
    return this.#changed.size;
  }

  /** Returns the changed rows, with the values that a reader would decode. Throws if a value cannot be encoded. */
  changes(): readonly Row[] {
    return Array.from(this.#changed, ([{ table, key, value }, normalised]) => {
      if (normalised !== undefined) return normalised;
      if (value === undefined) return { table, key, value };
      const { normalise, encode, decode } = table.value;
      return { table, key, value: normalise?.(value) ?? decode(encode(value)) };
    });
  }

  #row<K extends readonly unknown[], V>(table: Table<K, V>, key: K, isRead: boolean): Row {
    this.meter.charge(cachedRowCost);
    let rows = this.#rowsByTag[table.tag] ?? (new Map() as RowsByPart);
    this.#rowsByTag[table.tag] = rows;
    for (let position = 0; position < key.length - 1; position++) {
      const part = comparable(key[position]);
      if (!rows.has(part)) rows.set(part, new Map());
      rows = rows.get(part) as RowsByPart;
    }
    const lastPart = comparable(key.at(-1));
    const known = rows.get(lastPart) as Row | undefined;
    if (known !== undefined) return known;
    const row = { table, key, value: isRead ? this.#below.get(table, key) : undefined } as Row;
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
  return new DecodedRows(tables);
}

/** Returns the rows that belong to one table. */
export function rowsOfTable<K extends readonly unknown[], V>(rows: readonly Row[], table: Table<K, V>): Row<K, V>[] {
  return rows.filter((row) => row.table.tag === table.tag) as unknown as Row<K, V>[];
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
