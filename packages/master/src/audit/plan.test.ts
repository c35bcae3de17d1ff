import { describe, expect, it } from "vitest";
import type { DigestAt } from "../application/recent-digests.ts";
import { judge, isSnapshotDue } from "./plan.ts";

/** Hashes of 32 equal bytes at the indexes 64, 128, and so on. `undefined` leaves an index out. */
function hashes(...values: readonly (number | undefined)[]): readonly DigestAt[] {
  return values.flatMap((value, position) =>
    value === undefined ? [] : [{ index: 64 * (position + 1), digest: new Uint8Array(32).fill(value) }],
  );
}

describe("judge", () => {
  it.each([
    ["all say the same", hashes(1, 2), [hashes(1, 2), hashes(1, 2)], 3, { kind: "equal", index: 128 }],
    ["one of two others is there, and is behind", hashes(1, 2), [hashes(1), []], 3, { kind: "equal", index: 64 }],
    ["nobody is there", hashes(1, 2), [[], []], 3, { kind: "equal", index: 0 }],
    ["no index in common", hashes(1), [hashes(undefined, 2), []], 3, { kind: "equal", index: 0 }],
    [
      "the others agree on another state",
      hashes(1, 9),
      [hashes(1, 2), hashes(1, 2)],
      3,
      { kind: "diverged", index: 128 },
    ],
    [
      "the newest index has only one other",
      hashes(1, 9, 9),
      [hashes(1, 2, 3), hashes(1, 2)],
      3,
      { kind: "diverged", index: 128 },
    ],
    ["one differs and one agrees", hashes(1, 2), [hashes(1, 9), hashes(1, 2)], 3, { kind: "disputed", index: 128 }],
    ["one differs and one is away", hashes(1, 2), [hashes(1, 9), []], 3, { kind: "disputed", index: 128 }],
    ["all three differ", hashes(1), [hashes(2), hashes(3)], 3, { kind: "disputed", index: 64 }],
    ["of five, three agree", hashes(9), [hashes(1), hashes(1), hashes(1), []], 5, { kind: "diverged", index: 64 }],
    ["of five, two agree", hashes(9), [hashes(1), hashes(1), hashes(9), []], 5, { kind: "disputed", index: 64 }],
    ["two masters cannot outvote each other", hashes(1), [hashes(2)], 2, { kind: "disputed", index: 64 }],
  ] as const)("%s", (_what, own, others, mastersCount, verdict) => {
    expect(judge(own, others, mastersCount)).toEqual(verdict);
  });
});

it("a snapshot is due after a few large entries, unless the tables are larger still", () => {
  const settings = { retainedEntriesMin: 20_000, laggingEntriesMax: 200_000, retainedBytesMax: 1e6 };
  const large = { fileIndex: 0, logStartIndex: 0, appliedIndex: 100, rowCount: 10, logBytes: 2e6, settings };
  const changes = [{}, { logBytes: 9e5 }, { fileIndex: 60 }, { rowCount: 1e5 }];
  expect(changes.map((change) => isSnapshotDue({ ...large, ...change }))).toEqual([true, false, false, false]);
});
