import { mkdtemp, rm } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import path from "node:path";
import { Lan } from "@holdfast/tests-harness";
import { listCases, type SweepCase } from "./cases.ts";
import { unknownFiles } from "./file-kinds.ts";
import { prepareFixture } from "./fixture.ts";
import { runCase, type CaseResult, type Outcome } from "./run-case.ts";
import { listStripeCases, type StripeCase } from "./stripe-cases.ts";
import { runStripeCases } from "./stripe-sweep.ts";

export interface SweepOptions {
  /** Selects cases by name. */
  readonly filter: RegExp;
  /**
   * The seed that determines the contents of the files and the positions of the damage. Keys and ids are new in every
   * run.
   */
  readonly seed: number;
  /** Called with a line for every case. */
  readonly report: (line: string) => void;
}

const columns: Readonly<Record<Outcome, string>> = {
  wrongBytes: "wrong bytes",
  silentLoss: "silent losses",
  deadEnd: "dead ends",
  internalError: "internal errors",
  healed: "healed by itself",
  wayOut: "stopped with a way out",
  reportedLoss: "only replica lost, and reported",
};
/**
 * The maximum number of cases that use one fixture. Copies of a fixture share ports and certificates, so they cannot
 * run in parallel. A longer list of cases is therefore split across several fixtures.
 */
const casesPerFixtureMax = 60;
/**
 * The number of cases that run in parallel. It can exceed the number of cores, because a case spends about half of its
 * time waiting for elections and heartbeats.
 */
const laneCount = Math.min(8, availableParallelism() + 1);

/** Runs the cases, several at a time. The data folder of a failed case is kept. Throws if it meets an unknown kind of file. */
export async function runSweep(options: SweepOptions): Promise<readonly CaseResult[]> {
  const cases = listCases(options.filter);
  const stripeCases = listStripeCases(options.filter);
  const names = [...cases, ...stripeCases].map(({ name }) => name);
  if (names.length === 0) throw new Error(`No case matches ${options.filter}. A name is like leveldb-journal/flip/3.`);
  const byShape = Map.groupBy(cases, ({ shape }) => `${shape.masterCount} ${shape.isAfterSnapshot}`);
  const waiting = [...byShape.values()].flatMap((list) => {
    const count = Math.ceil(list.length / casesPerFixtureMax);
    return [...Map.groupBy(list, (_, position) => position % count).values()];
  });
  // Sort the longest lists to the end, because lists are taken from the end and the longest should start first.
  waiting.sort((left, right) => left.length - right.length);
  const results: CaseResult[] = [];
  const runLane = async (): Promise<void> => {
    for (let list = waiting.pop(); list !== undefined; list = waiting.pop())
      results.push(...(await runOnOneFixture(list, options)));
  };
  const lanes = await Promise.allSettled(Array.from({ length: laneCount }, runLane));
  for (const lane of lanes) if (lane.status === "rejected") throw lane.reason;
  results.push(...(await runOnStripes(stripeCases, options)));
  return results.sort((left, right) => names.indexOf(left.sweepCase.name) - names.indexOf(right.sweepCase.name));
}

async function runOnStripes(cases: readonly StripeCase[], { seed, report }: SweepOptions): Promise<CaseResult[]> {
  const obstacle = cases.length === 0 ? undefined : await Lan.missing();
  if (obstacle !== undefined) {
    report(`skipped: ${cases.length} cases for stripes, whose machines are network namespaces (${obstacle})`);
    return [];
  }
  const results: CaseResult[] = [];
  for (const [storageClass, own] of Map.groupBy(cases, (one) => one.storageClass))
    for (const result of await runStripeCases(storageClass, own, { seed, isFailure })) {
      results.push(result);
      report(describeResult(result));
    }
  return results;
}

async function runOnOneFixture(cases: readonly SweepCase[], { seed, report }: SweepOptions): Promise<CaseResult[]> {
  const [first] = cases;
  if (first === undefined) return [];
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-bit-rot-"));
  const fixture = await prepareFixture(path.join(folder, "fixture"), first.shape, seed);
  const unknown = unknownFiles(fixture.paths);
  if (unknown.length > 0) throw new Error(`Add these files to file-kinds.ts: ${unknown.join(", ")}`);
  const results: CaseResult[] = [];
  for (const sweepCase of cases) {
    const dataPath = path.join(folder, sweepCase.name.replaceAll("/", "_"));
    const result = await runCase(sweepCase, fixture, { dataPath, seed });
    results.push(result);
    report(`${describeResult(result)}${isFailure(result) ? ` (kept: ${dataPath})` : ""}`);
    if (!isFailure(result)) await rm(dataPath, { recursive: true });
  }
  if (!results.some(isFailure)) await rm(folder, { recursive: true });
  return results;
}

/** Returns whether a case had an unacceptable outcome. */
export function isFailure({ outcome }: CaseResult): boolean {
  return outcome === "wrongBytes" || outcome === "silentLoss" || outcome === "deadEnd" || outcome === "internalError";
}

/** Describes the result of a case in one line. */
export function describeResult(result: CaseResult): string {
  return `${isFailure(result) ? "FAILED " : ""}${result.sweepCase.name}: ${result.outcome} (${result.detail})`;
}

/** Counts the outcomes for each kind of file, as a Markdown table. */
export function sweepTable(results: readonly CaseResult[]): string {
  const row = (cells: readonly (string | number)[]): string => `| ${cells.join(" | ")} |`;
  const counts = (label: string, list: readonly CaseResult[]): string =>
    row([
      label,
      list.length,
      ...Object.keys(columns).map((key) => list.filter(({ outcome }) => outcome === key).length),
    ]);
  const headings = ["file", "cases", ...Object.values(columns)];
  return [
    row(headings),
    `|${"---|".repeat(headings.length)}`,
    ...[...Map.groupBy(results, ({ sweepCase }) => sweepCase.kind.name)].map(([name, list]) => counts(name, list)),
    counts("**all**", results),
  ].join("\n");
}
