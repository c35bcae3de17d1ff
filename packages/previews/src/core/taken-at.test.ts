import { expect, test } from "vitest";
import { takenAt } from "./taken-at.ts";

test.each([
  ["2024:05:01 12:00:00", "+02:00", { takenAtMs: Date.UTC(2024, 4, 1, 10), takenAtOffsetMinutes: 120 }],
  ["2024:05:01 12:00:00", "-03:30", { takenAtMs: Date.UTC(2024, 4, 1, 15, 30), takenAtOffsetMinutes: -210 }],
  ["2024:05:01 12:00:00", "", { takenAtMs: Date.UTC(2024, 4, 1, 12) }],
  // A camera whose clock was never set.
  ["0000:00:00 00:00:00", "", {}],
  ["", "+02:00", {}],
])("%j %j", (dateTime, offset, expected) => {
  expect(takenAt({ dateTime, offset })).toEqual(expected);
});
