import { errorMessageOf } from "@holdfast/base";
import { makeFilesPrivate } from "./disk/private-files.ts";
import { startReleasingMemory } from "./process-memory.ts";
import { backgroundInterval } from "./process-rest.ts";
import { isLasting, logFieldsOf, runProgram, type MainLogger, type MainProgram } from "./run-program.ts";
import { takeSettings, type EnvironmentSettings } from "./settings/process-settings.ts";
import type { SettingsTable } from "./settings/settings.ts";

/** The exit code for errors that a restart would not fix, such as wrong settings or another cluster's data. */
export const exitLasting = 2;
const parentCheckIntervalMs = { awake: 500, resting: 2500 };

/**
 * Runs a program as the main task of this process. The settings are parsed, and the program runs until SIGINT or
 * SIGTERM arrives or the parent process exits. An uncaught error is logged and ends the process. A second signal forces
 * an immediate exit, unless the process is controlled by a parent. The exit code is 0 after a clean stop, 1 after a
 * failure, and 2 after a failure that a restart would not fix.
 */
export async function runMain<T extends SettingsTable, L extends MainLogger>(
  program: MainProgram<T, L>,
): Promise<void> {
  ignoreDebugSignal();
  makeFilesPrivate();
  const environment = takeSettings();
  const parsed = program.settings.parse({ argv: process.argv.slice(2), env: environment });
  if (parsed.kind === "help") {
    process.stdout.write(`${program.name}\n${program.settings.help()}\n`);
    return;
  }
  if (parsed.kind === "problems") {
    process.stderr.write(
      `${program.name} cannot start because of invalid settings:\n${parsed.problems.map((problem) => `  ${problem}\n`).join("")}`,
    );
    process.exitCode = exitLasting;
    return;
  }
  const logger = program.createLogger(parsed.values);
  endOnUncaught(logger);
  try {
    const stopWanted = stopSignal(logger, environment);
    await runProgram(program, parsed.values, { logger, stopWanted, onStarted: startReleasingMemory });
    process.exit(0);
  } catch (error) {
    process.stderr.write(`${program.name} failed: ${errorMessageOf(error)}\n`);
    process.exit(isLasting(error) ? exitLasting : 1);
  }
}

/**
 * Ignores SIGUSR1, which log rotation scripts often send. By default, Node opens its debugger on that signal, which
 * lets every user of the machine run code in this process. `--inspect` still works.
 */
export function ignoreDebugSignal(): void {
  process.on("SIGUSR1", () => undefined);
}

function stopSignal(logger: MainLogger, environment: EnvironmentSettings): Promise<void> {
  return new Promise((resolve) => {
    let count = 0;
    for (const signal of ["SIGINT", "SIGTERM"] as const) {
      process.on(signal, () => {
        logger.info("process.stop_asked", { signal });
        count++;
        // A second signal forces an exit, unless this process has a supervisor. A supervised process can receive two
        // signals in a normal shutdown: one from a service manager that signals all processes at once, and one from the
        // supervisor, which stops the processes in order.
        if (count > 1 && environment["HOLDFAST_PARENT_PID"] === undefined) process.exit(1);
        resolve();
      });
    }
    followParent(environment, () => {
      logger.info("process.parent_gone");
      resolve();
    });
  });
}

/**
 * Calls `onGone` when the parent process has exited, so that this process can stop and release the ports and data
 * folders that Holdfast needs for its next start. Does nothing if `HOLDFAST_PARENT_PID` is not set.
 */
export function followParent(environment: EnvironmentSettings, onGone: () => void): void {
  const parent = Number(environment["HOLDFAST_PARENT_PID"] ?? "0");
  if (!Number.isSafeInteger(parent) || parent <= 1) return;
  const check = (): void => {
    if (process.ppid === parent) return;
    checks.cancel();
    onGone();
  };
  const checks = backgroundInterval(parentCheckIntervalMs.awake, check, parentCheckIntervalMs.resting);
}

function endOnUncaught(logger: MainLogger): void {
  const end = (error: unknown): void => {
    logger.error("process.uncaught", logFieldsOf(error));
    process.exit(1);
  };
  process.on("uncaughtException", end);
  process.on("unhandledRejection", end);
}
