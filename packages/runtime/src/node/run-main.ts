import { writeFile } from "node:fs/promises";
import { flushCompileCache } from "node:module";
import { errorMessageOf, isHoldfastError } from "@holdfast/base";
import { untilNextMultipleMs } from "../aligned-interval.ts";
import { takeSettings, type EnvironmentSettings } from "./process-settings.ts";
import { closeToOthers, makeFilesPrivate } from "./private-files.ts";
import type { Settings, SettingsOf, SettingsTable } from "./settings.ts";

/** The part of the `Logger` port that `runMain` needs; runtime must not import `@holdfast/observability`. */
export interface MainLogger {
  info(event: string, fields?: Readonly<Record<string, string | number | boolean | undefined>>): void;
  error(event: string, fields?: Readonly<Record<string, string | number | boolean | undefined>>): void;
}

export interface RunningProcess {
  /** Called once, when the process has to end. */
  stop(): Promise<void>;
  /** Rejects if the program cannot continue. The process then ends as if `start` had thrown that error. */
  readonly failed?: Promise<never>;
}

/** Describes a process of Holdfast for `runMain`. */
export interface MainProgram<T extends SettingsTable, L extends MainLogger> {
  /** Used in messages, for example "holdfast-master". */
  readonly name: string;
  readonly settings: Settings<T>;
  /** Creates the logger. `write` receives each line; if it is undefined, the log goes to standard error. */
  readonly createLogger: (values: SettingsOf<T>, write?: (line: string) => void) => L;
  /**
   * Starts the process. If this function throws a `HoldfastError`, the process prints the message and exits, normally
   * with code 1. The exit code is 2 for errors that a restart would not fix: `invalidArgument` (a setting or file is
   * invalid or comes from a newer version), `wrongCluster` and `dataLoss`. A failed start must leave nothing open,
   * because the supervisor may try again in the same process.
   */
  readonly start: (values: SettingsOf<T>, logger: L) => Promise<RunningProcess>;
  /** Data folders of this process. Permissions of other users are removed from them. */
  readonly ownFolders?: (values: SettingsOf<T>) => readonly string[];
  /** Path of a file for the process id, if any. */
  readonly pidFile?: (values: SettingsOf<T>) => string | undefined;
  /** If `stop` takes longer, the process ends with exit code 1. Default 15 s. */
  readonly stopTimeoutMs?: number;
}

/** The exit code for errors that a restart would not fix, such as wrong settings or another cluster's data. */
export const exitLasting = 2;
const stopTimeoutMsDefault = 15_000;
const parentCheckIntervalMs = 500;
/** How long a program that is still starting may continue to start after it has been asked to stop. */
const startGraceMs = 3000;

/** Declares a program. The types of its settings and logger are inferred. */
export function defineProgram<T extends SettingsTable, L extends MainLogger>(
  program: MainProgram<T, L>,
): MainProgram<T, L> {
  return program;
}

/** Whether a program that failed with this error would fail again after a restart. */
export function isLasting(error: unknown): boolean {
  return isHoldfastError(error, "invalidArgument", "wrongCluster", "dataLoss");
}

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
    await runProgram(program, parsed.values, { logger, stopWanted: stopSignal(logger, environment) });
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

export interface ProgramRun<L extends MainLogger> {
  readonly logger: L;
  readonly stopWanted: Promise<void>;
  /**
   * Called after a successful start. The `stop` argument stops the program, subject to the program's stop timeout. If
   * the program fails later, the caller is responsible for stopping it.
   */
  readonly onStarted?: (stop: () => Promise<void>) => void;
  /**
   * Called if a slow start is abandoned. The start continues in the background, and `ended` resolves when it has failed
   * or the program has been stopped.
   */
  readonly onAbandoned?: (ended: Promise<void>) => void;
}

/**
 * Runs a program until it has stopped, and logs each step. If a stop is requested during a slow start, the start is
 * abandoned after a grace period. Errors from `start`, `stop` and `failed` are passed on.
 */
export async function runProgram<T extends SettingsTable, L extends MainLogger>(
  program: MainProgram<T, L>,
  values: SettingsOf<T>,
  { logger, stopWanted, onStarted, onAbandoned }: ProgramRun<L>,
): Promise<void> {
  logger.info("process.starting", { ...program.settings.printable(values), pid: process.pid });
  try {
    for (const folder of program.ownFolders?.(values) ?? []) {
      const reason = await closeToOthers(folder);
      if (reason !== undefined) logger.error("process.folder_open_to_others", { folder, reason });
    }
    const starting = program.start(values, logger);
    const running = await Promise.race([starting, stopWanted.then(() => startedInTime(starting))]);
    if (running === undefined) {
      const ended = starting
        .then((late) => late.stop())
        .catch((error: unknown) => logger.error("process.failed", logFieldsOf(error)));
      onAbandoned?.(ended);
      return logger.info("process.stopped_while_starting", { name: program.name });
    }
    const stop = (): Promise<void> => stopInTime(running, program.stopTimeoutMs ?? stopTimeoutMsDefault);
    onStarted?.(stop);
    const pidFile = program.pidFile?.(values);
    if (pidFile !== undefined) await writeFile(pidFile, `${process.pid}\n`);
    logger.info("process.started", { name: program.name });
    // Save the compile cache now. Node saves it only on a clean exit, but the cache is most useful when restarting
    // after a crash.
    flushCompileCache();
    await Promise.race([stopWanted, ...(running.failed === undefined ? [] : [running.failed])]);
    await stop();
    logger.info("process.stopped", { name: program.name });
  } catch (error) {
    logger.error("process.failed", logFieldsOf(error));
    throw error;
  }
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
  const checkLater = (): void => {
    const waitMs = untilNextMultipleMs(performance.now(), parentCheckIntervalMs);
    setTimeout(() => (process.ppid === parent ? checkLater() : onGone()), waitMs).unref();
  };
  checkLater();
}

/**
 * Waits up to `startGraceMs` for the program to start, and returns undefined if it takes longer. Abandoning startup is
 * safe, because the program can recover from a crash at any point.
 */
async function startedInTime(starting: Promise<RunningProcess>): Promise<RunningProcess | undefined> {
  const timeout = new Promise<undefined>((resolve) => void setTimeout(() => resolve(undefined), startGraceMs).unref());
  return Promise.race([starting, timeout]);
}

function stopInTime(running: RunningProcess, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(`the process did not stop within ${timeoutMs} ms`)), timeoutMs);
    running
      .stop()
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

function endOnUncaught(logger: MainLogger): void {
  const end = (error: unknown): void => {
    logger.error("process.uncaught", logFieldsOf(error));
    process.exit(1);
  };
  process.on("uncaughtException", end);
  process.on("unhandledRejection", end);
}

function logFieldsOf(error: unknown): Record<string, string> {
  if (!(error instanceof Error)) return { message: String(error) };
  return { message: error.message, kind: isHoldfastError(error) ? error.kind : error.name, stack: error.stack ?? "" };
}
