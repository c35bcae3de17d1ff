import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { bulkOptions } from "./bulk-options.ts";

/**
 * Drops buffers and objects that lie between others still in use. It keeps an optimised class alive, but no object of
 * that class. The code is optimised last, so that only the collections of the release can discard it.
 */
const program = `
  import { processMemory } from "${new URL("process-memory.ts", import.meta.url).href}";
  import { releaseBuffer, takeBuffer } from "${new URL("../buffer-pool.ts", import.meta.url).href}";
  globalThis.Point = class { constructor(x) { this.x = x; } };
  const xOf = (point) => point.x;
  globalThis.pairs = Array.from({ length: 60 }, () => [Buffer.alloc(1e6, 1), Buffer.alloc(2e5, 1)]);
  globalThis.rows = Array.from({ length: 2e5 }, (_, id) => ({ id, values: [id] }));
  gc({ type: "minor" });
  gc({ type: "minor" });
  rows = rows.filter(({ id }) => id % 2 === 0);
  %PrepareFunctionForOptimization(xOf);
  xOf(new Point(1));
  %OptimizeFunctionOnNextCall(xOf);
  xOf(new Point(2));
  const wasOptimised = %ActiveTierIsTurbofan(xOf);
  Array.from({ length: 35 }, () => takeBuffer(1e6).fill(1)).forEach(releaseBuffer);
  const beforeBytes = processMemory.residentBytes();
  for (const pair of pairs) pair.shift();
  const running = setInterval(() => {}, 1000);
  await processMemory.release();
  clearInterval(running);
  const releasedBytes = beforeBytes - processMemory.residentBytes();
  const old = process.getBuiltinModule("v8").getHeapSpaceStatistics().find(({ space_name }) => space_name === "old_space");
  const unusedBytes = old.space_size - old.space_used_size;
  console.log(JSON.stringify({ releasedBytes, unusedBytes, wasOptimised, isOptimised: %ActiveTierIsTurbofan(xOf) }));`;

/**
 * V8 keeps the hidden class of `Point` only if it has marked the constructor before the final pause of a collection
 * (`ShouldRetainMap` in mark-compact.cc). On a busy machine, a background thread that has been preempted misses that
 * moment in about one of 40 runs. Marking on the main thread always finishes before the pause.
 */
const testFlags = ["--no-concurrent-marking", "--allow-natives-syntax"];

test.runIf(process.platform === "linux")(
  "a release returns the memory of dead objects and of dead or idle buffers, and keeps optimised code",
  () => {
    const flags = [...bulkOptions.nodeFlags, ...testFlags, "--input-type=module", "--eval", program];
    const output = execFileSync(process.execPath, flags, { env: { ...process.env, ...bulkOptions.environment } });
    const { releasedBytes, unusedBytes, ...code } = JSON.parse(output.toString()) as Record<string, unknown>;
    expect(releasedBytes).toBeGreaterThan(75e6);
    expect(unusedBytes).toBeLessThan(6e6);
    expect(code).toEqual({ wasOptimised: true, isOptimised: true });
  },
);

test.runIf(process.platform === "linux")("memory can be measured when no more files can be opened", () => {
  const exhausting = `
    import { openSync } from "node:fs";
    import { processMemory } from "${new URL("process-memory.ts", import.meta.url).href}";
    const beforeBytes = processMemory.residentBytes();
    try { for (;;) openSync("/dev/null"); } catch (error) { if (error.code !== "EMFILE") throw error; }
    process.exitCode = processMemory.residentBytes() === beforeBytes ? 0 : 2;`;
  const node = [process.execPath, "--input-type=module", "--eval", exhausting];
  expect(() => execFileSync("sh", ["-c", 'ulimit -n 256; exec "$@"', "sh", ...node])).not.toThrow();
});
