import { expect, test } from "vitest";
import { conditionsOf, fits, type ChosenFilters } from "./filters.ts";

const nowMs = new Date(2026, 2, 3, 15).getTime();
const midnight = (year: number, month: number, day: number) => BigInt(new Date(year, month - 1, day).getTime());

test("the filters in a URL are combined, and unknown values are ignored", () => {
  expect(conditionsOf({ type: "pdf", modified: "week", size: "10mb" }, nowMs)).toEqual({
    kinds: ["pdf"],
    modifiedFromMs: midnight(2026, 2, 25),
    modifiedBeforeMs: midnight(2026, 3, 4),
    sizeFromBytes: 10_000_000n,
  });
  expect(conditionsOf({ type: "constructor", modified: "last-year" }, nowMs)).toEqual({
    modifiedFromMs: midnight(2025, 1, 1),
    modifiedBeforeMs: midnight(2026, 1, 1),
  });
  expect(conditionsOf({ size: "huge" }, nowMs)).toBeUndefined();
});

test("the conditions also filter a folder's entries, and size filters match only files", () => {
  const file = { kind: "file", name: "plan.pdf", modifiedAtMs: nowMs, sizeBytes: 1_000_000 } as const;
  const passes = (chosen: ChosenFilters) => fits(file, conditionsOf(chosen, nowMs));
  expect([{}, { type: "pdf", modified: "today", size: "1mb" }].map(passes)).toEqual([true, true]);
  expect([{ type: "picture" }, { modified: "last-year" }, { size: "under-1mb" }].filter(passes)).toEqual([]);
  expect(fits({ ...file, kind: "folder", sizeBytes: 0 }, conditionsOf({ size: "under-1mb" }, nowMs))).toBe(false);
});
