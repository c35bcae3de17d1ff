import { setImmediate } from "node:timers/promises";
import { withPlanted } from "@holdfast/tests-defects";
import { runSeed } from "./run-seed.ts";
import type { SeedAnswer, SeedRequest } from "./seed-pool.ts";

// Turn off stack traces, because broken connections create thousands of errors and capturing their traces would be
// expensive.
Error.stackTraceLimit = 0;

/** Errors that would have ended a real process, such as a broken invariant. They are violations of the running seed. */
const uncaught: string[] = [];
process.on("unhandledRejection", (error) => uncaught.push(`nobody caught ${String(error)}`));

/** Runs the requested seed. */
async function answer({ seed, defect }: SeedRequest): Promise<SeedAnswer> {
  const report = defect === undefined ? await runSeed(seed) : await withPlanted(defect, () => runSeed(seed));
  // Node.js reports unhandled rejections between two turns of its event loop.
  await setImmediate();
  return { seed, defect, report: { ...report, violations: [...uncaught.splice(0), ...report.violations] } };
}

async function serve(request: SeedRequest): Promise<void> {
  process.send?.(await answer(request));
}

process.on("message", (request) => {
  serve(request as SeedRequest).catch((error: unknown) => {
    console.error(error);
    process.exit(1);
  });
});
