import { containersMissing } from "@holdfast/tests-harness/containers";
import { expect, it } from "vitest";
import { tableOf } from "./report-table.ts";
import { runChaos } from "./run-chaos.ts";

/** Much more than needed on an idle machine. */
const timeout = 600_000;
const missing = await containersMissing();
if (missing !== undefined) process.stdout.write(`skipped: the container driver of the chaos suite ${missing}\n`);

it.skipIf(missing !== undefined)(
  "the cluster survives faults with each process in its own container",
  { timeout },
  async () => {
    const report = await runChaos({
      driver: "container",
      seed: 7,
      durationMs: 12_000,
      faultsMin: 5,
      clients: 4,
      // Rolling restarts are slow, and `npm run soak` tests them separately.
      without: ["rollingRestart"],
      report: (line) => process.stdout.write(`${line}\n`),
    });
    process.stdout.write(`${tableOf(report)}\n`);
    expect(report.violations, report.violations[0]?.detail).toEqual([]);
    expect(report.operations).toBeGreaterThan(10);
    expect(report.injected.length).toBeGreaterThan(1);
  },
);
