import { assert, equalBytes } from "@holdfast/base";
import type { DecodedRows, Row } from "../store/decoded-rows.ts";
import type { Tables } from "../store/tables.ts";

/**
 * Asserts that a value equals its decoded encoding, because masters would otherwise differ by what they have in memory.
 * It also freezes the value, so that a reader that modifies it fails. Byte arrays cannot be frozen.
 */
export function checkRow({ table, value }: Row): void {
  if (value === undefined) return;
  const decoded = table.value.decode(table.value.encode(value));
  assert(freezeAndCompare(value, decoded), `a row of ${table.name} equals its decoded encoding`);
}

function freezeAndCompare(value: unknown, other: unknown): boolean {
  if (value instanceof Uint8Array) return other instanceof Uint8Array && (value === other || equalBytes(value, other));
  if (!(value instanceof Object && other instanceof Object)) return Object.is(value, other);
  const keys = Object.keys(Object.freeze(value));
  return (
    keys.length === Object.keys(other).length &&
    keys.every((key) => freezeAndCompare(Reflect.get(value, key), Reflect.get(other, key)))
  );
}

/** Writes the changes of a step to tables. */
export function writeChanges(rows: DecodedRows, tables: Tables): void {
  for (const { table, key, value } of rows.changes())
    if (value === undefined) tables.delete(table, key);
    else tables.set(table, key, value);
}
