import { expect, it } from "vitest";
import { tableOf } from "./report-table.ts";
import { runChaos } from "./run-chaos.ts";

function report(line: string): void {
  process.stdout.write(`${line}\n`);
}

it("the one process of npm start is killed and paused, its nodes fail, and nothing is lost", async () => {
  const result = await runChaos({ driver: "machine", seed: 23, durationMs: 5_000, faultsMin: 4, clients: 3, report });
  report(tableOf(result));
  expect(result.violations).toEqual([]);
  expect(result.operations).toBeGreaterThan(10);
  expect(Object.keys(result.faults)).toEqual(expect.arrayContaining(["killProcess", "pauseProcess"]));
}, 600_000);
