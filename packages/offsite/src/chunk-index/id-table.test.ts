import { randomBytes } from "node:crypto";
import { plainBytes } from "@holdfast/base";
import { expect, test } from "vitest";
import { IdTable } from "./id-table.ts";

test("every entry is found after the table has outgrown its memory, including repeated and similar ids", () => {
  const bytes = plainBytes(randomBytes(16 * 10_000));
  const ids = Array.from({ length: 10_000 }, (_, at) => bytes.subarray(at * 16, at * 16 + 16));
  const table = new IdTable(64);
  const placeOf = (at: number) => ({ objectNumber: at, offsetBytes: 2 ** 32 - 1, lengthBytes: 7 });
  for (const [at, id] of ids.entries()) table.add(id, placeOf(at));
  expect(ids.flatMap((id) => table.find(id))).toEqual(ids.map((_, entry) => ({ entry, ...placeOf(entry) })));
  const last = bytes.subarray(-16);
  table.add(last);
  expect(table.find(last).map(({ entry }) => entry)).toEqual([9999, 10_000]);
  expect([table.idAt(9999), table.slice(9999, 1)]).toEqual([last, [{ entry: 9999, ...placeOf(9999) }]]);
  expect(table.find(last.map((byte, at) => (at === 15 ? byte ^ 1 : byte)))).toEqual([]);
});
