import { spawn } from "node:child_process";
import { appendFileSync, writeFileSync } from "node:fs";
import { getPriority, setPriority } from "node:os";
import path from "node:path";

/** Root of the repository. */
export const root = path.resolve(import.meta.dirname, "..");

/** At this niceness, Linux gives a thread a third of the processor time of a normal thread. */
const backgroundNiceness = 5;

/** A command that runs as one step of a script. */
export interface Step {
  readonly name: string;
  readonly command: string;
  readonly parameters: readonly string[];
  /** Added to the environment of this process. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Runs the command at a low priority. */
  readonly isInBackground?: boolean;
  /**
   * A file that receives the command's output. The command then has no terminal, and runs in its own process group, so
   * that its descendants are stopped together with it.
   */
  readonly logFile?: string;
}

/**
 * Runs a command and resolves with its exit code. Its output is passed through by default. If `output` is a function, it
 * receives the whole output when the command exits, so that the outputs of several commands are not interleaved.
 */
export function runStep(step: Step, output: "live" | "never" | ((text: string) => void) = "live"): Promise<number> {
  const { logFile } = step;
  const isLogged = logFile !== undefined;
  if (isLogged) writeFileSync(logFile, "");
  return new Promise((resolve) => {
    const child = spawn(step.command, step.parameters, {
      cwd: root,
      env: { ...process.env, ...step.environment },
      detached: isLogged,
      stdio: output === "live" && !isLogged ? "inherit" : ["ignore", "pipe", "pipe"],
    });
    // Only root may raise a priority, so leave it unchanged if it is already lower.
    if (step.isInBackground === true && child.pid !== undefined)
      setPriority(child.pid, Math.max(getPriority(), backgroundNiceness));
    const held: Buffer[] = [];
    const stop = (): void => {
      if (child.pid !== undefined && child.kill(0)) process.kill(isLogged ? -child.pid : child.pid, "SIGTERM");
    };
    const collect = (chunk: Buffer): void => {
      if (isLogged) appendFileSync(logFile, chunk);
      if (output === "live") process.stdout.write(chunk);
      if (typeof output === "function") held.push(chunk);
    };
    const end = (code: number): void => {
      process.off("exit", stop);
      if (typeof output === "function") output(Buffer.concat(held).toString());
      resolve(code);
    };
    process.once("exit", stop);
    child.stdout?.on("data", collect);
    child.stderr?.on("data", collect);
    child.once("error", (error) => {
      console.error(`${step.name}: ${error.message}`);
      end(1);
    });
    child.once("close", (code) => end(code ?? 1));
  });
}

/** Makes a signal end this process through `exit`, which stops the commands that still run. */
export function exitOnSignals(): void {
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(signal, () => process.exit(130));
}

/** Runs all steps, even after a failure, and prints a summary. Returns the names of the steps that failed. */
export async function runSteps(steps: readonly Step[]): Promise<readonly string[]> {
  const failed: string[] = [];
  for (const step of steps) {
    const startedAtMs = performance.now();
    const code = await runStep(step);
    if (code !== 0) failed.push(step.name);
    console.log(
      `${code === 0 ? "ok    " : "FAILED"} ${step.name} (${((performance.now() - startedAtMs) / 1_000).toFixed(1)} s)`,
    );
  }
  return failed;
}
