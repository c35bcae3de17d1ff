import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { ensurePageBuilt } from "../packages/supervisor/src/page-build.ts";
import { exitOnSignals, root, runStep } from "./run-steps.ts";
import {
  addTallies,
  describeCosts,
  describeTally,
  tallyReport,
  type FileCost,
  type TestReport,
  type TestTally,
} from "./test-report.ts";

/** Tests on real disks, sockets, processes and browsers. They wait a lot, and fail when they have to wait too long. */
const realProjects = ["io", "process", "browser"];

/** Tests that need nothing but a processor: they run beside the others. */
const pureProjects = ["unit", "sim", "defect"];

/** Runs one project of vitest.config.ts; words after the command name narrow it down as vitest does. */
async function runProject(project: string, run: TestRun): Promise<TestTally> {
  const startedAtMs = performance.now();
  const report = path.join(run.folder, `${project}.json`);
  const costsFile = path.join(run.folder, `${project}-costs.jsonl`);
  const step = {
    name: project,
    command: "vitest",
    environment: { TEST_COSTS_FILE: costsFile },
    parameters: [
      "run",
      "--project",
      project,
      "--passWithNoTests",
      "--reporter",
      "default",
      "--reporter",
      "json",
      "--outputFile",
      report,
      ...run.filters,
    ],
  };
  const code = await runStep(step, run.isAlone || realProjects.includes(project) ? "live" : "atEnd");
  const tally = await readTally(project, report, code);
  const seconds = ((performance.now() - startedAtMs) / 1_000).toFixed(0);
  if (existsSync(costsFile)) console.log(describeCosts(await readCosts(costsFile)));
  console.log(`${project}: ${describeTally(tally)} in ${seconds} s`);
  return tally;
}

interface TestRun {
  /** Where reports are written. */
  readonly folder: string;
  readonly filters: readonly string[];
  /** Nothing runs beside it: it may show its output as it comes, and take the whole machine. */
  readonly isAlone: boolean;
}

async function readTally(project: string, report: string, code: number): Promise<TestTally> {
  if (existsSync(report)) return tallyReport(JSON.parse(await readFile(report, "utf8")) as TestReport, code);
  // No report and exit code 0: no test matched the filters.
  const failures =
    code === 0 ? [] : [`FAILED ${project}: vitest ended with exit code ${code} and no report, see above`];
  return { passed: 0, failed: failures.length, skipped: 0, failures };
}

async function readCosts(file: string): Promise<readonly FileCost[]> {
  const lines = (await readFile(file, "utf8")).trim().split("\n");
  return lines.map((line) => JSON.parse(line) as FileCost);
}

async function runInOrder(projects: readonly string[], run: TestRun): Promise<TestTally> {
  const tallies: TestTally[] = [];
  for (const project of projects) tallies.push(await runProject(project, run));
  return addTallies(tallies);
}

async function main(): Promise<number> {
  const words = process.argv.slice(2);
  const named = [...pureProjects, ...realProjects].filter((project) => words.includes(`--${project}`));
  const isChosen = (project: string): boolean => named.length === 0 || named.includes(project);
  const pure = pureProjects.filter(isChosen);
  const real = realProjects.filter(isChosen);
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-test-"));
  const run: TestRun = {
    folder,
    filters: words.filter((word) => !word.startsWith("--")),
    isAlone: pure.length === 0 || real.length === 0,
  };
  let total: TestTally;
  try {
    await ensurePageBuilt(root, process.execPath, console.log);
    total = addTallies(await Promise.all([runInOrder(pure, run), runInOrder(real, run)]));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  // Said again at the end: of a long output people and CI keep the last lines.
  for (const failure of total.failures) console.log(failure);
  console.log(describeTally(total));
  return total.failed === 0 && total.passed > 0 ? 0 : 1;
}

exitOnSignals();
process.exitCode = await main();
