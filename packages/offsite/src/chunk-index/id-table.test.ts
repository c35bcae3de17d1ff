import { randomBytes } from "node:crypto";
import { plainBytes } from "@holdfast/base";
import { expect, test } from "vitest";
import { IdTable } from "./id-table.ts";

test("every entry is found after the table has grown, including repeated and similar ids", () => {
  const bytes = plainBytes(randomBytes(16 * 10_000));
  const ids = Array.from({ length: 10_000 }, (_, at) => bytes.subarray(at * 16, at * 16 + 16));
  const table = new IdTable(2);
  for (const [at, id] of ids.entries()) table.add(id, at, 2 ** 32 - 1);
  expect(ids.filter((id, at) => table.find(id).join() !== String(at) || table.valueAt(at, 0) !== at)).toEqual([]);
  const last = bytes.subarray(-16);
  table.add(last, 0, 0);
  expect(table.find(last).sort((left, right) => left - right)).toEqual([9999, 10_000]);
  expect([table.idAt(9999), table.valueAt(9999, 1)]).toEqual([last, 2 ** 32 - 1]);
  expect(table.find(last.map((byte, at) => (at === 15 ? byte ^ 1 : byte)))).toEqual([]);
});
