import { expect, test } from "vitest";
import { duration, orZero, size, wholeNumber } from "./values.ts";

test("durations are whole milliseconds", () => {
  expect(["60s", "5m", "250ms", "2", "1.5h", "90d", "1.1s"].map(duration.parse)).toEqual([
    60_000, 300_000, 250, 2_000, 5_400_000, 7_776_000_000, 1_100,
  ]);
  expect(() => duration.parse("soon")).toThrow("not a valid duration");
});

test("sizes use powers of 1000, and zero can only be written as a word", () => {
  const quota = orZero("none", size);
  expect(["50GB", "1.5 tb", "12", "none"].map(quota.parse)).toEqual([50e9, 1.5e12, 12, 0]);
  expect(() => quota.parse("0")).toThrow("not a valid size");
});

test.each(["0", "10", "1.5", "1e0", ""])("%j is not a number from 1 to 9", (text) => {
  expect(() => wholeNumber(9).parse(text)).toThrow("from 1 to 9");
});
