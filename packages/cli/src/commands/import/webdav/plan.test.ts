import { expect, test } from "vitest";
import { chooseForFile, chooseVersions, fingerprintOf, type Existing, type Recorded } from "./plan.ts";

const stamp = (second: number) => ({ sizeBytes: 5, modifiedAtMs: second * 1000 });
const source = { ...stamp(9), etag: "new" };
const stored = (versionId: bigint, second: number): Existing => ({
  entryId: 1n,
  versionId,
  isLost: false,
  ...stamp(second),
});
const nothing: Recorded = { copied: undefined, started: [] };
const current: Recorded = { ...nothing, copied: { fingerprint: fingerprintOf(source), versionId: 7n } };
const outdated: Recorded = { ...nothing, copied: { fingerprint: "old", versionId: 7n } };

test.each([
  ["a new file", undefined, nothing, "copy", "copy"],
  ["an imported file", stored(7n, 9), current, "unchanged", "unchanged"],
  ["a change on the source", stored(7n, 1), outdated, "copy", "copy"],
  ["a change on the source that kept the size and time", stored(7n, 9), outdated, "copy", "copy"],
  ["a change in Holdfast", stored(8n, 20), current, "unchanged", "unchanged"],
  ["a change on both sides", stored(8n, 20), outdated, "conflict", "copy"],
  ["a deletion in Holdfast", undefined, current, "removed", "copy"],
  ["a deletion in Holdfast and a change on the source", undefined, outdated, "conflict", "copy"],
  ["a different file of the same name", stored(8n, 20), nothing, "conflict", "copy"],
  ["the same file from another tool", stored(8n, 9), nothing, "adopt", "adopt"],
  ["a folder of the same name", stored(0n, 9), nothing, "conflict", "conflict"],
  ["an interrupted copy", stored(8n, 3), { ...nothing, started: [stamp(3)] }, "copy", "copy"],
  ["an edit after an interrupted copy", stored(8n, 20), { ...nothing, started: [stamp(3)] }, "conflict", "copy"],
  ["lost content", { ...stored(7n, 9), isLost: true }, current, "copy", "copy"],
] as const)("the choice for %s", (...[, existing, recorded, usual, overwriting]) => {
  expect([false, true].map((overwrites) => chooseForFile(source, existing, recorded, overwrites))).toEqual([
    usual,
    overwriting,
  ]);
});

test.each([
  { existing: undefined, repeatsExisting: false, countMax: 9, seconds: [1, 3, 5], omittedCount: 0 },
  { existing: undefined, repeatsExisting: false, countMax: 2, seconds: [3, 5], omittedCount: 1 },
  { existing: stamp(3), repeatsExisting: false, countMax: 9, seconds: [5], omittedCount: 0 },
  { existing: stamp(3), repeatsExisting: true, countMax: 9, seconds: [3, 5], omittedCount: 0 },
  { existing: stamp(2), repeatsExisting: false, countMax: 9, seconds: [3, 5], omittedCount: 0 },
  { existing: stamp(9), repeatsExisting: true, countMax: 9, seconds: [], omittedCount: 0 },
])("the versions that follow $existing are $seconds", ({ countMax, seconds, omittedCount, ...file }) => {
  const choice = chooseVersions([1, 3, 5, 9].map(stamp), { ...file, current: source }, countMax);
  expect(choice).toEqual({ chosen: seconds.map(stamp), omittedCount });
});
