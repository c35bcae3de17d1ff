import { appendFileSync, existsSync, readFileSync } from "node:fs";
import fc from "fast-check";
import { afterAll, expect, inject } from "vitest";
import type { FileCost } from "./test-report.ts";

declare module "vitest" {
  interface ProvidedContext {
    /** True in `npm run soak`, where a test runs its long form. */
    isSoak: boolean;
    /** The same in every `npm test`, and new in every `npm run soak`. */
    seed: number;
  }
}

fc.configureGlobal({ seed: inject("seed") });

// Vitest compares bytes one by one, which takes seconds for a megabyte. Unequal arrays are left to it, for its message.
expect.addEqualityTesters([
  (one: unknown, other: unknown) =>
    one instanceof Uint8Array &&
    other instanceof Uint8Array &&
    one.constructor === other.constructor &&
    Buffer.compare(one, other) === 0
      ? true
      : undefined,
]);

/**
 * Processor time of this process and, on Linux, of all descendants that have ended. Containers and processes that
 * outlived their parent are not descendants.
 */
function processorMs(): number {
  const { user, system } = process.cpuUsage();
  const ownMs = (user + system) / 1_000;
  if (!existsSync("/proc/self/stat")) return ownMs;
  // proc_pid_stat(5): after the name come the fields from 3 on. 16 and 17 are the children's times, in ticks of 10 ms.
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return ownMs + (Number(fields[16 - 3]) + Number(fields[17 - 3])) * 10;
}

const start = { processorMs: processorMs(), atMs: performance.now() };
const costsFile = process.env["TEST_COSTS_FILE"];

// oxlint-disable-next-line no-empty-pattern -- Vitest demands a pattern for its fixtures.
afterAll(({}, { name }) => {
  const cost: FileCost = {
    name,
    processorMs: processorMs() - start.processorMs,
    tookMs: performance.now() - start.atMs,
  };
  if (costsFile !== undefined) appendFileSync(costsFile, `${JSON.stringify(cost)}\n`);
});
