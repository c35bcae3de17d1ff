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

/** The projects that wait for real time. `network` runs first, then the others from longest to shortest. */
const waitingProjects = ["network", "process", "browser", "io"];
/** The projects that only compute. None of their tests depends on timing. */
const computingProjects = ["sim", "unit", "defect"];
const projects = [...waitingProjects, ...computingProjects];

/**
 * The number of concurrent jobs. Process and browser tests spend about a third of their time waiting, so three jobs
 * keep two cores busy on average. A CPU-bound project runs in the background to use any idle time.
 */
const jobsAtOnce = 3;

/** A project or, if `shard` is set (for example to "1/2"), a subset of its files. */
interface Job {
  readonly project: string;
  readonly shard?: string;
}

/**
 * These projects run their files sequentially, so they would finish long after the other projects if they were not
 * split.
 */
const halvedProjects = ["process", "browser"];

/**
 * Returns the jobs for the chosen projects. If several projects are chosen, the longest ones are split in two so that
 * no core is left idle. The longest are those in `halvedProjects`, or `io` if neither of them is chosen.
 */
function jobsOf(chosen: readonly string[]): Job[] {
  const halved = halvedProjects.some((project) => chosen.includes(project)) ? halvedProjects : ["io"];
  return chosen.flatMap((project): Job[] =>
    halved.includes(project) && chosen.length > 1 ? ["1/2", "2/2"].map((shard) => ({ project, shard })) : [{ project }],
  );
}

/**
 * Runs the jobs in order, several at a time. Browser jobs wait until `network` has finished, because Chromium fails new
 * requests with ERR_NETWORK_CHANGED whenever this machine gains or loses an address, even requests to 127.0.0.1.
 */
async function runJobs(jobs: readonly Job[], run: TestRun): Promise<readonly TestTally[]> {
  const waiting = [...jobs];
  const tallies: TestTally[] = [];
  let networkJob: Promise<TestTally> | undefined;
  const work = async (ownProjects: readonly string[]): Promise<void> => {
    const own = () => waiting.filter(({ project }) => ownProjects.includes(project));
    while (own().length > 0) {
      const job = own().find(({ project }) => project !== "browser" || networkJob === undefined);
      if (job === undefined) {
        await networkJob;
        continue;
      }
      waiting.splice(waiting.indexOf(job), 1);
      let running = runJob(job, run);
      if (job.project === "network") networkJob = running = running.finally(() => (networkJob = undefined));
      tallies.push(await running);
    }
  };
  await Promise.all([...Array.from({ length: jobsAtOnce }, () => work(projects)), work(computingProjects)]);
  return tallies;
}

/** Runs a job. Additional command-line arguments filter the tests, as they do in vitest. */
async function runJob({ project, shard }: Job, run: TestRun): Promise<TestTally> {
  const startedAtMs = performance.now();
  const name = shard === undefined ? project : `${project} ${shard}`;
  const report = path.join(run.folder, `${name.replaceAll(/\W/g, "-")}.json`);
  const costsFile = `${report}.costs`;
  const step = {
    name,
    command: "vitest",
    environment: { TEST_COSTS_FILE: costsFile },
    isInBackground: computingProjects.includes(project) && !run.isAlone,
    parameters: [
      "run",
      "--project",
      project,
      ...(shard === undefined ? [] : ["--shard", shard]),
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
  if (!run.isAlone) console.log(`${name}: started; its output is printed when it finishes`);
  const code = await runStep(step, run.isAlone ? "live" : "atEnd");
  const tally = await readTally(name, report, code);
  const seconds = ((performance.now() - startedAtMs) / 1_000).toFixed(0);
  if (existsSync(costsFile)) console.log(describeCosts(await readCosts(costsFile)));
  console.log(`${name}: ${describeTally(tally)} in ${seconds} s`);
  return tally;
}

interface TestRun {
  /** Where reports are written. */
  readonly folder: string;
  readonly filters: readonly string[];
  /** Whether this is the only job, in which case its output is printed immediately. */
  readonly isAlone: boolean;
}

async function readTally(name: string, report: string, code: number): Promise<TestTally> {
  if (existsSync(report)) return tallyReport(JSON.parse(await readFile(report, "utf8")) as TestReport, code);
  // If vitest exits with code 0 and writes no report, no test matched the filters.
  const failures = code === 0 ? [] : [`FAILED ${name}: vitest ended with exit code ${code} and no report, see above`];
  return { passed: 0, failed: failures.length, skipped: 0, failures };
}

async function readCosts(file: string): Promise<readonly FileCost[]> {
  const lines = (await readFile(file, "utf8")).trim().split("\n");
  return lines.map((line) => JSON.parse(line) as FileCost);
}

async function main(): Promise<number> {
  const words = process.argv.slice(2);
  const named = projects.filter((project) => words.includes(`--${project}`));
  const chosen = named.length === 0 ? projects : named;
  const folder = await mkdtemp(path.join(tmpdir(), "holdfast-test-"));
  const run: TestRun = {
    folder,
    filters: words.filter((word) => !word.startsWith("--")),
    isAlone: chosen.length === 1,
  };
  let total: TestTally;
  try {
    await ensurePageBuilt(root, process.execPath, console.log);
    total = addTallies(await runJobs(jobsOf(chosen), run));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  // Repeat the failures at the end, because people and CI systems keep only the last lines of a long output.
  for (const failure of total.failures) console.log(failure);
  console.log(describeTally(total));
  return total.failed === 0 && total.passed > 0 ? 0 : 1;
}

exitOnSignals();
process.exitCode = await main();
