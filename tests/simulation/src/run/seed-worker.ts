import { withPlanted } from "@holdfast/tests-defects";
import { runSeed } from "./run-seed.ts";
import type { SeedAnswer, SeedRequest } from "./seed-pool.ts";

// Broken connections create thousands of errors, whose stack traces would be expensive.
Error.stackTraceLimit = 0;

/** Runs the requested seed. */
async function answer({ seed, defect }: SeedRequest): Promise<SeedAnswer> {
  const report = defect === undefined ? await runSeed(seed) : await withPlanted(defect, () => runSeed(seed));
  return { seed, defect, report };
}

async function serve(request: SeedRequest): Promise<void> {
  process.send?.(await answer(request));
}

process.on("message", (request) => {
  serve(request as SeedRequest).catch((error: unknown) => {
    throw error;
  });
});
