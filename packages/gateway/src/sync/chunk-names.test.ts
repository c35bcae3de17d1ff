import { expect, test } from "vitest";
import { chunkNumberOf, requireWholeFile } from "./chunk-names.ts";

test.each([
  ["00001", 1],
  ["0000000010000000", 10_000_000],
  ["000000010485760-000000020971519", 10_485_760],
  ["9007199254740990", 2 ** 53 - 2],
  ["9007199254740993", undefined],
  ["1e3", undefined],
  ["-1", undefined],
  ["", undefined],
])("the chunk %j has the number %s", (name, number) => expect(chunkNumberOf(name)).toBe(number));

/** Each chunk has ten bytes, unless its name ends with "!". */
test.each([
  ["0 1 2!", undefined, true],
  ["1 2 3", undefined, true],
  ["0 10 20", undefined, true],
  ["0-9 10-19", undefined, true],
  ["1 5 9", 30, true],
  ["", 0, true],
  ["", undefined, true],
  ["", 10, false],
  ["1 3", undefined, false],
  ["2 3", undefined, false],
  ["0 20", undefined, false],
  ["1 2", 30, false],
  ["1 2", 15, false],
  ["0-9 5-14 20-29", 30, false],
])("chunks %j with the stated size %s are a whole file: %s", (names, totalBytes, isWhole) => {
  const chunks = (names.match(/\S+/g) ?? []).map((name) => ({
    name,
    number: BigInt(Number.parseInt(name)),
    lengthBytes: name.endsWith("!") ? 0n : 10n,
  }));
  const check = expect(() => requireWholeFile(chunks, totalBytes));
  if (isWhole) check.not.toThrow();
  else check.toThrow(/No file was stored/);
});
