import { dayMs, hourMs } from "@holdfast/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { defaultRetention, planRetention } from "./retention.ts";
import { selectSnapshot, type Snapshot } from "./snapshot.ts";

function snapshotAt(createdAtMs: number, sequence: number, more: Partial<Snapshot> = {}): Snapshot {
  const sizes = { fileCount: 0, fileBytes: 0, chunkCount: 0, chunkBytes: 0, metadataBytes: 0, uploadedBytes: 0 };
  const names = { id: String(sequence), clusterId: "c", writerId: "w" };
  return { ...sizes, ...names, unreadableChunkCount: 0, createdAtMs, sequence, ...more };
}

/** Takes a snapshot at each time, and applies the default policy after each one. */
function keptAfter(times: readonly number[]): Snapshot[] {
  return times.reduce<Snapshot[]>((kept, atMs, sequence) => {
    const all = [...kept, snapshotAt(atMs, sequence)];
    const expired = planRetention(all, defaultRetention);
    return all.filter((snapshot) => !expired.includes(snapshot));
  }, []);
}

const daysFrom = (date: string, count: number) =>
  Array.from({ length: count }, (_, day) => Date.parse(date) + day * dayMs);
const datesOf = (kept: readonly Snapshot[]) =>
  kept.map(({ createdAtMs }) => new Date(createdAtMs).toISOString().slice(0, 10));
const twoYears = daysFrom("2025-01-01T02:00Z", 730);

test("daily backups leave the last of 7 days, 5 weeks and 12 months", () => {
  const monthEnds = "01-31 02-28 03-31 04-30 05-31 06-30 07-31 08-31 09-30 10-31 11-30";
  const sundaysAndDays = "12-06 12-13 12-20 12-25 12-26 12-27 12-28 12-29 12-30 12-31";
  expect(datesOf(keptAfter(twoYears))).toEqual(`${monthEnds} ${sundaysAndDays}`.split(" ").map((day) => `2026-${day}`));
});

test("a clock that is a year ahead expires only one daily, one weekly and one monthly snapshot", () => {
  const before = datesOf(keptAfter(twoYears));
  const after = datesOf(keptAfter([...twoYears, Date.parse("2028-01-01T02:00Z")]));
  expect(before.filter((date) => !after.includes(date))).toEqual(["2026-01-31", "2026-12-06", "2026-12-25"]);
});

test("after the clock is corrected, snapshots from the future are not the latest, and eventually expire", () => {
  const times = [...daysFrom("2026-01-01", 30), ...daysFrom("2036-01-31", 10), ...daysFrom("2026-02-10", 400)];
  expect(datesOf([selectSnapshot(keptAfter(times.slice(0, 41)))])).toEqual(["2026-02-10"]);
  expect(datesOf(keptAfter(times)).filter((date) => date.startsWith("2036"))).toEqual([]);
});

test("backups every 15 minutes leave the three newest snapshots, and one for each of 24 hours", () => {
  const kept = keptAfter(Array.from({ length: 4 * 36 }, (_, run) => (run * hourMs) / 4));
  const hours = kept.map(({ createdAtMs }) => createdAtMs / hourMs);
  expect(hours.filter((hour) => Number.isInteger(hour))).toEqual(Array.from({ length: 24 }, (_, hour) => 12 + hour));
  expect(hours.filter((hour) => !Number.isInteger(hour))).toEqual([23.75, 35.25, 35.5, 35.75]);
});

test("no policy expires the newest snapshot or the newest whole one", () => {
  const count = fc.nat(3);
  const details = fc.record({ unreadableChunkCount: fc.nat(1) });
  const history = fc.array(fc.tuple(fc.nat(800), details), { maxLength: 30 });
  fc.assert(
    fc.property(history, fc.record({ daily: count, weekly: count, monthly: count }), (runs, policy) => {
      const all = runs.map(([day, more], sequence) => snapshotAt(day * dayMs, sequence, more));
      const expired = planRetention(all, policy);
      expect(expired).not.toContain(all.at(-1));
      expect(expired).not.toContain(all.findLast(({ unreadableChunkCount }) => unreadableChunkCount === 0));
      const kept = all.filter((snapshot) => !expired.includes(snapshot));
      expect(planRetention(kept, policy)).toEqual([]);
    }),
  );
});

test("a snapshot is selected by the start of its id", () => {
  const snapshots = [snapshotAt(0, 1, { id: "ab12" }), snapshotAt(0, 2, { id: "ab34" })];
  expect(selectSnapshot(snapshots, "AB1").id).toBe("ab12");
  expect(() => selectSnapshot(snapshots, "ab")).toThrow("Several snapshot ids");
  expect(() => selectSnapshot(snapshots, "c")).toThrow('no snapshot "c"');
  expect(() => selectSnapshot([])).toThrow("does not contain a complete snapshot");
});
