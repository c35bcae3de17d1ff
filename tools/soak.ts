import { randomInt } from "node:crypto";
import { tmpdir } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { exitOnSignals, runSteps, type Step } from "./run-steps.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seed: { type: "string", default: String(randomInt(1, 1_000_000)) } },
});
const { seed } = values;

/** A part that runs a script of this repository. */
function script(name: string, file: string, ...words: readonly string[]): Step {
  return { name, command: process.execPath, parameters: [file, ...words] };
}

/** A part that runs `npm test -- WORDS`. In these tests `inject("isSoak")` is true, and fast-check uses this run's seed. */
function tests(name: string, ...words: readonly string[]): Step {
  return { ...script(name, "tools/test.ts", ...words), environment: { SOAK_SEED: seed } };
}

function chaos(name: string, driver: string): Step {
  const report = path.join(tmpdir(), `holdfast-${name}-${seed}.json`);
  return script(
    name,
    "tests/chaos/src/main.ts",
    "--driver",
    driver,
    "--minutes",
    "2",
    "--seed",
    seed,
    "--json",
    report,
  );
}

const parts: readonly Step[] = [
  tests("properties", "--unit"),
  script("seeds", "tests/simulation/src/main.ts", "--seeds", "1000"),
  script("defects", "tests/simulation/src/main.ts", "--defects"),
  chaos("chaos", "process"),
  chaos("containers", "container"),
  script("month", "tests/chaos/src/main.ts", "--month"),
];

async function main(): Promise<number> {
  const names = parts.map(({ name }) => name);
  const unknown = positionals.filter((name) => !names.includes(name));
  if (unknown.length > 0 || !/^\d+$/.test(seed)) {
    console.error(`Usage: npm run soak -- [PART...] [--seed NUMBER]\nThe parts are: ${names.join(", ")}.`);
    return 2;
  }
  console.log(`Soak with seed ${seed}`);
  const failed = await runSteps(parts.filter(({ name }) => positionals.length === 0 || positionals.includes(name)));
  console.log(
    failed.length === 0 ? "All parts passed." : `FAILED. To repeat: npm run soak -- ${failed.join(" ")} --seed ${seed}`,
  );
  return failed.length === 0 ? 0 : 1;
}

exitOnSignals();
process.exitCode = await main();
