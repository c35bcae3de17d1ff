// `npm run soak` runs the third tier of tests. See docs/internals/testing.md.
import { randomInt } from "node:crypto";
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { availableParallelism } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { ensurePageBuilt } from "../../packages/supervisor/src/page-build.ts";
import { measureProcessorTime } from "../processor-time.ts";
import { exitOnSignals, root } from "../run-steps.ts";
import { describeBudget } from "../test-report.ts";
import { budgetMinutes, listParts, type Part } from "./parts.ts";
import { git, readPasses, readRevision, recordResult } from "./passes.ts";
import { canCreateNamespaces, runPart } from "./run-part.ts";
import { chooseNextPart, findPass, slotsFor, type Pass } from "./schedule.ts";

const folder = path.join(root, ".holdfast/soak");
const passesFile = path.join(folder, "passes.json");
const shownLinesMax = 40;

function refuse(problem: string): never {
  console.error(
    `${problem}\nUsage: npm run soak -- [PART...] [--seed NUMBER] [--minutes NUMBER] [--resume | --no-resume]`,
  );
  process.exit(2);
}

function readArguments() {
  const options = { seed: { type: "string" }, minutes: { type: "string" }, resume: { type: "boolean" } } as const;
  try {
    return parseArgs({ options, allowPositionals: true, allowNegative: true });
  } catch (error) {
    if (error instanceof TypeError) refuse(error.message);
    throw error;
  }
}

const { values, positionals: names } = readArguments();
const seed = Number(values.seed ?? randomInt(1, 1_000_000));
const minutes = Number(values.minutes ?? budgetMinutes);
if (!Number.isSafeInteger(seed) || seed < 0) refuse("--seed must be a whole number.");
if (!Number.isFinite(minutes) || minutes <= 0) refuse("--minutes must be a positive number.");
const isWhole = names.length === 0;
const isSingle = names.length === 1;
const revision = readRevision();
const hasNamespaces = canCreateNamespaces();

function describePass({ name, tookSeconds, reached, ...pass }: Pass): string {
  return `${name} (${tookSeconds} s, seed ${pass.seed}${reached === undefined ? "" : `, reached ${reached}`})`;
}

/** Returns the parts that are wanted and have not passed yet, together with the builds that they need. */
function selectParts(): readonly Part[] {
  const parts = listParts({
    seed,
    minutes,
    folder,
    workerCount: isSingle ? availableParallelism() : 1,
    longFormFiles: git(["grep", "-lF", 'inject("isSoak")', "--", "*.test.ts"]).split("\n"),
    releaseFolder: process.env["HOLDFAST_RELEASE_FOLDER"],
  });
  const known = parts.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) refuse(`There is no part "${unknown}". The parts are: ${known.join(", ")}.`);
  const passes = (values.resume ?? isWhole) ? readPasses(passesFile) : [];
  const remaining: Part[] = [];
  for (const part of parts.filter(({ name, isOnRequest }) => (isWhole ? isOnRequest !== true : names.includes(name)))) {
    const pass = findPass(passes, { ...part, revision, seed: values.seed === undefined ? undefined : seed });
    if (pass === undefined) remaining.push(part);
    else console.log(`ok     ${describePass(pass)} in an earlier run`);
  }
  return parts.filter((part) => remaining.includes(part) || remaining.some(({ needs }) => needs === part.name));
}

/** Runs a part, and prints and records its result. Returns whether it passed. */
async function runAndRecord(part: Part): Promise<boolean> {
  const { name, shareMinutes } = part;
  const logFile = path.join(folder, `${name}.log`);
  console.log(`start  ${name}`);
  const { isPassed, ...result } = await runPart(part, { seed, logFile, hasNamespaces, isPrinted: isSingle });
  if (!isPassed) {
    recordResult(passesFile, name, undefined);
    if (!isSingle) console.log(readFileSync(logFile, "utf8").split("\n").slice(-shownLinesMax).join("\n"));
    console.log(
      `FAILED ${name} (${result.tookSeconds} s). To repeat it: npm run soak -- ${name} --seed ${result.seed}`,
    );
    return false;
  }
  const pass = { name, revision, shareMinutes, ...result, seed };
  if (readRevision() === revision) recordResult(passesFile, name, pass);
  else console.log(`The checkout has changed since the soak started, so the result of ${name} is not recorded.`);
  console.log(`ok     ${describePass(pass)}`);
  return true;
}

/** Runs the parts as the scheduler decides. Returns the names of those that passed. */
async function runParts(parts: readonly Part[]): Promise<readonly string[]> {
  const slots = slotsFor(availableParallelism(), hasNamespaces);
  const pending = new Set(parts);
  const running = new Map<Part, Promise<void>>();
  const passed: string[] = [];
  const run = async (part: Part): Promise<void> => {
    pending.delete(part);
    if (await runAndRecord(part)) passed.push(part.name);
    running.delete(part);
  };
  for (;;) {
    const part = chooseNextPart({ pending: [...pending], running: [...running.keys()], passed }, slots);
    if (part !== undefined) running.set(part, run(part));
    else if (running.size > 0) await Promise.race(running.values());
    else break;
  }
  for (const { name, needs } of pending) console.log(`FAILED ${name} could not run, because ${needs} failed.`);
  return passed;
}

async function main(): Promise<number> {
  const parts = selectParts();
  console.log(`Testing ${revision} with seed ${seed}. The output of each part is in ${folder}.`);
  if (!hasNamespaces) console.log("Network namespaces require root and iproute2, so fewer parts run side by side.");
  mkdirSync(folder, { recursive: true });
  if (parts.some(({ name }) => name === "build-release"))
    rmSync(path.join(folder, "dist"), { recursive: true, force: true });
  await ensurePageBuilt(root, process.execPath, console.log);
  const startedAtMs = performance.now();
  const endMeasurement = measureProcessorTime({ isSampled: false });
  const passed = await runParts(parts);
  const cost = { processorMs: endMeasurement(), tookMs: performance.now() - startedAtMs };
  if (isWhole) console.log(describeBudget({ command: "npm run soak", budgetMinutes }, cost));
  const failed = parts.map(({ name }) => name).filter((name) => !passed.includes(name));
  console.log(failed.length === 0 ? "All parts passed." : `These parts failed: ${failed.join(", ")}.`);
  return failed.length === 0 ? 0 : 1;
}

exitOnSignals();
process.exitCode = await main();
