import { assert, ByteReader, ByteWriter } from "@holdfast/base";
import type { KeyPart } from "./key-codec.ts";
import { unmetered, type Meter } from "./step-meter.ts";
import type { ValueCodec } from "./value-codec.ts";

/**
 * A synchronous key-value store of bytes, which holds the tables that `decide` reads and `evolve` writes. A key
 * consists of the table's tag followed by the key parts, encoded so that byte order matches the table's sort order.
 * Tags are assigned as follows:
 * - 0x01-0x1f: files, accounts, uploads and the cluster
 * - 0x20-0x2f: chunks
 * - 0x30-0x3f: nodes
 * - 0x40-0x43: derived rows (0x42 is retired, but existing tables may still have its row)
 * - 0x44-0x5f: sign-in and devices
 * - 0x60-0x7f: projections, which `evolve` does not use
 * - 0x80-0xfd: all other tables
 * - 0xfe: reserved as the first byte of two-byte tags
 */
export interface ByteView {
  get(key: Uint8Array): Uint8Array | undefined;
  /** Reads a row and charges it to the meter. A view that keeps decoded rows offers this, and `readerOf` prefers it. */
  read?<K extends readonly unknown[], V>(table: Table<K, V>, key: K, meter: Meter): V | undefined;
}

/** A `ByteView` that can be changed. Changes are immediately visible to `get`. */
export interface MutableByteView extends ByteView {
  set(key: Uint8Array, value: Uint8Array): void;
  delete(key: Uint8Array): void;
}

/** Describes a table: its keys and how rows are encoded. */
export interface Table<K extends readonly unknown[], V> {
  readonly name: string;
  readonly tag: number;
  readonly keyParts: { readonly [I in keyof K]: KeyPart<K[I]> };
  readonly value: ValueCodec<V>;
  /** The number of bytes that cost as much as one more row. Lower it if the rows are slow to decode. */
  readonly bytesPerCost?: number;
}

/** The first tag of the tables that contain derived rows. Masters do not compare these rows with each other. */
export const firstDerivedTag = 0x40;
const lastDerivedTag = 0x43;

/**
 * Whether a key belongs to a row that is derived from other rows. In the key of an ordered set, the byte after the tag
 * is the set's family. The set counts as derived if that byte lies in the range of the derived tags.
 */
export function isDerivedKey(key: Uint8Array): boolean {
  const [tag = 0, family = 0] = key;
  const kind = tag === orderedNodeTag || tag === orderedCursorTag ? family : tag;
  return kind >= firstDerivedTag && kind <= lastDerivedTag;
}

/** Whether a tag belongs to a projection. The rows of projections may differ between masters. */
export function isProjectionTag(tag: number): boolean {
  return tag >= 0x60 && tag <= 0x7f;
}

/** The tag of the table that stores the nodes of ordered sets. */
export const orderedNodeTag = 0x05;
/** The tag of the table that stores the highest node number of each ordered set. */
export const orderedCursorTag = 0x06;

/** No table may use this tag, so that 256 more tables can be added once the one-byte tags have run out. */
const twoByteTagPrefix = 0xfe;

/** Declares a table. The types of key and value are inferred. */
export function defineTable<const K extends readonly unknown[], V>(table: Table<K, V>): Table<K, V> {
  assert(table.tag > 0 && table.tag < twoByteTagPrefix, "a table's tag is one byte below 0xfe");
  return table;
}

// All keys are written in one reused buffer, because millions of them are created.
const keyWriter = new ByteWriter(1024);

/** Returns the key of a row. If only the first parts are given, it returns the prefix that all matching rows share. */
export function tableKey<K extends readonly unknown[], V>(table: Table<K, V>, parts: Partial<K>): Uint8Array {
  keyWriter.restart();
  keyWriter.byte(table.tag);
  const codecs: readonly KeyPart<unknown>[] = table.keyParts;
  const values: readonly unknown[] = parts as readonly unknown[];
  for (let index = 0; index < values.length; index++) codecs[index]?.write(values[index], keyWriter);
  return keyWriter.take();
}

/** Decodes a key made by `tableKey`. */
export function parseTableKey<K extends readonly unknown[], V>(table: Table<K, V>, key: Uint8Array): K {
  const reader = new ByteReader(key);
  assert(reader.byte() === table.tag, "a key belongs to the table that parses it");
  const codecs: readonly KeyPart<unknown>[] = table.keyParts;
  const parts = codecs.map((codec) => codec.read(reader));
  assert(!reader.isFailed, "a key has all of its parts");
  return parts as unknown as K;
}

/** Typed read access, used by `decide` and queries. */
export interface TableReader {
  readonly meter: Meter;
  get<K extends readonly unknown[], V>(table: Table<K, V>, key: K): V | undefined;
}

/** Typed write access, used by `evolve`. */
export interface Tables extends TableReader {
  set<K extends readonly unknown[], V>(table: Table<K, V>, key: K, value: V): void;
  delete<K extends readonly unknown[], V>(table: Table<K, V>, key: K): void;
}

/** Returns the cost of reading or writing a row of this encoded size. */
export function rowCost(sizeBytes: number, bytesPerCost = 1024): number {
  return 1 + sizeBytes / bytesPerCost;
}

/** Charges a row to the meter, and then decodes it. */
export function decodeRow<K extends readonly unknown[], V>(
  table: Table<K, V>,
  bytes: Uint8Array | undefined,
  meter: Meter,
): V | undefined {
  meter.charge(rowCost(bytes?.length ?? 0, table.bytesPerCost));
  return bytes === undefined ? undefined : table.value.decode(bytes);
}

/** Returns typed read access to a byte view. */
export function readerOf(view: ByteView, meter = unmetered): TableReader {
  if (view.read !== undefined) return { meter, get: (table, key) => view.read?.(table, key, meter) };
  return { meter, get: (table, key) => decodeRow(table, view.get(tableKey(table, key)), meter) };
}

/** Returns typed read and write access to a byte view. */
export function tablesOf(view: MutableByteView, meter = unmetered): Tables {
  return {
    ...readerOf(view, meter),
    set(table, key, value) {
      const bytes = table.value.encode(value);
      meter.charge(rowCost(bytes.length));
      view.set(tableKey(table, key), bytes);
    },
    delete(table, key) {
      meter.charge(1);
      view.delete(tableKey(table, key));
    },
  };
}
