import { writeFile } from "node:fs/promises";
import { flushCompileCache } from "node:module";
import { isHoldfastError } from "@holdfast/base";
import { closeToOthers } from "./disk/private-files.ts";
import type { Settings, SettingsOf, SettingsTable } from "./settings/settings.ts";

/**
 * The methods of the `Logger` port that a program's runner needs. They are declared here because this package must not
 * import `@holdfast/observability`.
 */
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

/** Describes a Holdfast program, such as the master, so that `runMain` or a supervisor can run it. */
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
  /** Throws `invalidArgument` if `start` would refuse the settings. It writes nothing and opens no connection. */
  readonly checkSettings?: (values: SettingsOf<T>, logger: L) => Promise<void>;
  /**
   * Returns the program's data folders. Before the program starts, other users' permissions are removed from these
   * folders.
   */
  readonly ownFolders?: (values: SettingsOf<T>) => readonly string[];
  /** Returns the path of the file to which the process id is written, or undefined to write no such file. */
  readonly pidFile?: (values: SettingsOf<T>) => string | undefined;
  /** Returns the time limit for `stop`, after which the process exits with code 1. The default is 15 s. */
  readonly stopTimeoutMs?: (values: SettingsOf<T>) => number;
}

const stopTimeoutMsDefault = 15_000;
/** How long to wait for a start to finish if the program is asked to stop while it is starting. */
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

export interface ProgramRun<L extends MainLogger> {
  readonly logger: L;
  readonly stopWanted: Promise<void>;
  /**
   * Called after a successful start, with a function that stops the program within its stop timeout. If the program
   * fails later, the caller must call that function. Repeated calls share the outcome of the first call.
   */
  readonly onStarted?: (stop: () => Promise<void>) => void;
  /**
   * Called if a slow start is abandoned. The start continues in the background. `ended` resolves once the start has
   * failed, or once the program has started and been stopped again.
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
    let stopping: Promise<void> | undefined;
    const stop = (): Promise<void> =>
      (stopping ??= stopInTime(running, program.stopTimeoutMs?.(values) ?? stopTimeoutMsDefault));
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

/** Describes a thrown value for the log. */
export function logFieldsOf(error: unknown): Record<string, string> {
  if (!(error instanceof Error)) return { message: String(error) };
  return { message: error.message, kind: isHoldfastError(error) ? error.kind : error.name, stack: error.stack ?? "" };
}
