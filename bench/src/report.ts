import { cpus, totalmem } from "node:os";
import type { Measurement } from "./measurement.ts";

/** Cores, memory, Node's version and the date. */
export function describeMachine(): string {
  const processor = cpus()[0]?.model.trim() ?? "unknown processor";
  return `${cpus().length} cores (${processor}), ${Math.round(totalmem() / 1024 ** 3)} GiB, Node ${process.version}, ${new Date().toISOString().slice(0, 10)}`;
}

/** Prints a table for docs/internals/performance.md, with machine and date. */
export function printReport(measurements: readonly Measurement[]): void {
  console.log(`\n${describeMachine()}\n`);
  console.log("| what | figure | detail |\n|---|---|---|");
  for (const { what, value, unit, detail } of measurements) {
    console.log(`| ${what} | ${Number.isInteger(value) ? value : value.toFixed(1)} ${unit} | ${detail ?? ""} |`);
  }
}
