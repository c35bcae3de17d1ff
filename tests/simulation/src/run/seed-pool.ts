import { type ChildProcess, fork } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { SimulationReport } from "./seed-report.ts";

/** A request to a worker. */
export interface SeedRequest {
  readonly seed: number;
  /** Name of a defect to plant. */
  readonly defect?: string | undefined;
}

export interface SeedAnswer extends SeedRequest {
  readonly report: SimulationReport;
}

export interface SeedPoolOptions {
  readonly workers: number;
  /** Returns the next seed; undefined if none is left. */
  readonly next: () => SeedRequest | undefined;
  readonly onAnswer: (answer: SeedAnswer) => void;
  /** Whether requests can name defects. If so, the workers run the patched product. */
  readonly plantsDefects?: boolean;
}

/** These flags make garbage collection less frequent, and keep its threads from competing with other workers. */
const nodeFlags = [
  "--external-memory-accounted-in-global-limit",
  "--initial-old-space-size=512",
  "--min-semi-space-size=32",
  "--no-parallel-scavenge",
  "--no-flush-bytecode",
  "--disable-warning=ExperimentalWarning",
];

/** Runs seeds in several worker processes until none is left. Fails if a worker dies. */
export async function runSeedPool(options: SeedPoolOptions): Promise<void> {
  const workers = Array.from({ length: options.workers }, () => runWorker(options));
  await Promise.all(workers);
}

function runWorker({ next, onAnswer, plantsDefects = false }: SeedPoolOptions): Promise<void> {
  return new Promise((resolve, reject) => {
    const path = fileURLToPath(new URL("seed-worker.ts", import.meta.url));
    const child: ChildProcess = fork(path, [], {
      execArgv: plantsDefects
        ? [...nodeFlags, "--import", import.meta.resolve("@holdfast/tests-defects/load")]
        : nodeFlags,
    });
    let current: SeedRequest | undefined;
    const give = (): void => {
      current = next();
      if (current === undefined) child.disconnect();
      else child.send(current);
    };
    child.on("message", (answer) => {
      onAnswer(answer as SeedAnswer);
      give();
    });
    child.on("error", reject);
    child.on("exit", (code) => {
      if (current === undefined && code === 0) resolve();
      else reject(new Error(`the process that ran seed ${current?.seed ?? "none"} ended with ${code ?? "a signal"}`));
    });
    give();
  });
}
