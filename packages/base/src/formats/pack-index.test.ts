import { expect, test } from "vitest";
import { decodePackIndex, encodePackIndex } from "./pack-index.ts";

function packOf(fileCount: number) {
  const entries = Array.from({ length: fileCount }, (_, at) => ({ versionId: BigInt(at + 1), lengthBytes: 1 }));
  return { entries, pack: Uint8Array.from([...new Uint8Array(fileCount), ...encodePackIndex(entries)]) };
}

test("a restore can read the index of a pack whose files have one byte each", () => {
  const { entries, pack } = packOf(256);
  expect(decodePackIndex(pack)).toEqual(entries);
});

test("an index is ignored if it has too many entries, or does not fit its chunk", () => {
  expect(decodePackIndex(packOf(5000).pack)).toEqual([]);
  for (const start of [1, 20]) expect(decodePackIndex(packOf(4).pack.subarray(start))).toEqual([]);
});
