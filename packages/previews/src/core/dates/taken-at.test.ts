import { expect, test } from "vitest";
import { parseTakenAt } from "./taken-at.ts";

test.each([
  ["2024:05:01 12:00:00+02:00", { takenAtMs: Date.UTC(2024, 4, 1, 10), takenAtOffsetMinutes: 120 }],
  ["2024-05-01T12:00:00.25-0330", { takenAtMs: Date.UTC(2024, 4, 1, 15, 30, 0, 250), takenAtOffsetMinutes: -210 }],
  ["2024:05:01 12:00:00", { takenAtMs: Date.UTC(2024, 4, 1, 12) }],
  ["2024:05:01 12:00:00   :  ", { takenAtMs: Date.UTC(2024, 4, 1, 12) }],
  ["2024-05-01T03:00:00.000000Z", { takenAtMs: Date.UTC(2024, 4, 1, 3), isTakenAtUtc: true }],
  ["1965-07", { takenAtMs: Date.UTC(1965, 6) }],
  ["1970", { takenAtMs: 0 }],
  // Cameras whose clocks were never set.
  ["0000:00:00 00:00:00", undefined],
  ["1904-01-01T00:00:00Z", undefined],
  ["2023:02:30 12:00:00", undefined],
  ["2023:02:01 25:00:00", undefined],
  ["+02:00", undefined],
])("%j", (text, expected) => {
  expect(parseTakenAt(text)).toEqual(expected);
});
