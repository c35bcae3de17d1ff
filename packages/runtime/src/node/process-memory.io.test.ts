import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { bulkOptions } from "./bulk-options.ts";

/** Drops 60 MB of buffers that lie between buffers still in use, and keeps no object of an optimised class alive. */
const program = `
  import { processMemory } from "${new URL("process-memory.ts", import.meta.url).href}";
  class Point { constructor(x) { this.x = x; } }
  const xOf = (point) => point.x;
  %PrepareFunctionForOptimization(xOf);
  xOf(new Point(1));
  %OptimizeFunctionOnNextCall(xOf);
  xOf(new Point(2));
  globalThis.pairs = Array.from({ length: 60 }, () => [Buffer.alloc(1e6, 1), Buffer.alloc(2e5, 1)]);
  const beforeBytes = processMemory.residentBytes();
  for (const pair of pairs) pair.shift();
  const running = setInterval(() => {}, 1000);
  await processMemory.release();
  clearInterval(running);
  const hasShrunk = beforeBytes - processMemory.residentBytes() > 40e6;
  console.log(JSON.stringify({ hasShrunk, isOptimised: %ActiveTierIsTurbofan(xOf) }));`;

test.runIf(process.platform === "linux")(
  "a release returns the memory of dead buffers, and keeps optimised code",
  () => {
    const flags = [...bulkOptions.nodeFlags, "--allow-natives-syntax", "--input-type=module", "--eval", program];
    const output = execFileSync(process.execPath, flags, { env: { ...process.env, ...bulkOptions.environment } });
    expect(JSON.parse(output.toString())).toEqual({ hasShrunk: true, isOptimised: true });
  },
);
