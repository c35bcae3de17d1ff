import { extractionLimits, mebibyte } from "@holdfast/base";
import { expect, test } from "vitest";
import { memoryLimitsFor } from "./memory-limits.ts";

test("a gateway with little memory extracts fewer items at a time", () => {
  const itemsMax = [256, 512, 2048].map((size) => memoryLimitsFor(size * mebibyte).itemsMax);
  expect(itemsMax).toEqual([31_000, 31_000, 125_000]);
  expect(memoryLimitsFor(512 * mebibyte).windowBytesMax).toBe(16 * mebibyte);
  expect(extractionLimits).toMatchObject(memoryLimitsFor(16_384 * mebibyte));
});
