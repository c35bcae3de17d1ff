import { ByteReader } from "@holdfast/base";
import { idPart, keyText, type Table } from "@holdfast/domain/store";

/**
 * Identifies a row in the `RowMap`. Most keys consist of a table's tag and at most one id. They become numbers, which are
 * much cheaper to build and to look up than the text of an encoded key.
 */
export type RowId = number | string;

/** The length of an encoded key that consists of a tag and an id. */
const idKeyBytes = 9;
/** An id below this limit still fits into a safe integer together with a tag. */
const idLimit = 2 ** 45;

/** Returns the id of the row with this encoded key. */
export function rowIdOfKey(key: Uint8Array): RowId {
  const reader = new ByteReader(key);
  if (key.length === 1) return -reader.byte();
  return (key.length === idKeyBytes ? combine(reader.byte(), reader.bigEndian(8)) : undefined) ?? keyText(key);
}

/** Returns the same as `rowIdOfKey` without encoding the key, or undefined if that is not possible. */
export function rowIdOfParts<K extends readonly unknown[], V>(table: Table<K, V>, key: K): number | undefined {
  if (key.length === 0) return -table.tag;
  return key.length === 1 && table.keyParts[0] === idPart ? combine(table.tag, key[0] as number) : undefined;
}

function combine(tag: number, id: number): number | undefined {
  return Number.isInteger(id) && id >= 0 && id < idLimit ? id * 256 + tag : undefined;
}
