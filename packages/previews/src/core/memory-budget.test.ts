import { mebibyte } from "@holdfast/base";
import { expect, test } from "vitest";
import { heapMebibytesFor, memoryBudgetFor, reasonForExceeding } from "./memory-budget.ts";

test.each([
  [512, 256, 224, 1, "notEnoughMemory"],
  [1023, 511.5, 479.5, 1, "notEnoughMemory"],
  [1024, 512, 480, 2, "notEnoughMemory"],
  [2048, 1024, 992, 4, "notEnoughMemory"],
  [4096, 2048, 1024, 8, "tooMuchMemory"],
])("with %d MiB, the workers share %d MiB and one may use %d MiB", (limit, total, single, workersMax, reason) => {
  const budget = memoryBudgetFor(limit * mebibyte);
  expect(budget).toMatchObject({ totalBytes: total * mebibyte, processBytesMax: single * mebibyte, workersMax });
  expect(reasonForExceeding(budget)).toBe(reason);
});

test("every budget fits its limit, and more memory never gives a smaller budget", () => {
  for (let limitBytes = 256 * mebibyte; limitBytes < 2 ** 40; limitBytes = Math.ceil(limitBytes * 1.07)) {
    const [budget, larger] = [memoryBudgetFor(limitBytes), memoryBudgetFor(limitBytes * 1.07)];
    expect(budget.totalBytes + budget.freeBytesMin).toBeLessThan(limitBytes);
    expect(budget.processBytesMax).toBeLessThan(budget.totalBytes);
    expect(heapMebibytesFor(budget) * mebibyte).toBeLessThan(budget.processBytesMax);
    expect(larger.processBytesMax).toBeGreaterThanOrEqual(budget.processBytesMax);
    expect(larger.workersMax).toBeGreaterThanOrEqual(budget.workersMax);
  }
});
