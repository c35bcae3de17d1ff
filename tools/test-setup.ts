import { appendFileSync } from "node:fs";
import fc from "fast-check";
import { afterAll, expect, inject, vi } from "vitest";
import { overwriteReleasedBuffers } from "../packages/runtime/src/buffer-pool.ts";
import { measureProcessorTime } from "./processor-time.ts";
import type { FileCost } from "./test-report.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** True in `npm run soak`, where a test runs its long form. */
    isSoak: boolean;
    /** The random seed. It is fixed in `npm test`, and different in each run of `npm run soak`. */
    seed: number;
    /** True in the projects whose tests start whole trees of processes. */
    startsProcesses?: boolean;
  }
}

fc.configureGlobal({ seed: inject("seed") });
overwriteReleasedBuffers();

// Vitest compares byte arrays one byte at a time, which takes seconds per megabyte, so this tester recognises equal
// arrays first. Unequal arrays are still left to Vitest, so that it can print a diff.
expect.addEqualityTesters([
  (one: unknown, other: unknown) =>
    one instanceof Uint8Array &&
    other instanceof Uint8Array &&
    one.constructor === other.constructor &&
    Buffer.compare(one, other) === 0
      ? true
      : undefined,
]);

// The next file may run in the same process.
afterAll(() => void vi.unstubAllEnvs());

const startedAtMs = performance.now();
const endMeasurement = measureProcessorTime({ isSampled: inject("startsProcesses") === true });
/** Set by `npm test`. */
const costsFile = process.env["TEST_COSTS_FILE"];
if (costsFile !== undefined) await import("./quick-imports.ts");

// oxlint-disable-next-line no-empty-pattern -- Vitest demands a pattern for its fixtures.
afterAll(({}, { name }) => {
  const cost: FileCost = {
    name,
    processorMs: endMeasurement(),
    tookMs: performance.now() - startedAtMs,
  };
  if (costsFile !== undefined) appendFileSync(costsFile, `${JSON.stringify(cost)}\n`);
});
