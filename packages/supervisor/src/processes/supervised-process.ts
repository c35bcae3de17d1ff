import type { ChildProcess } from "node:child_process";
import { closeSync, openSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import path from "node:path";
import { errorMessageOf, ignoreSystemError, secondMs } from "@holdfast/base";
import { bulkOptions, type EnvironmentSettings, exitLasting, spawnWithSettings } from "@holdfast/runtime/node";
import type { Crash } from "./crashes.ts";
import { Deaths } from "./deaths.ts";
import { logSizeMaxBytes } from "./log-files.ts";

export interface ProcessPlan {
  /** For example "master-1", "node-3" or "gateway-1"; also the name of its pid file and log. */
  readonly name: string;
  /** The path of the process's `main.ts`. */
  readonly script: string;
  /** The command-line arguments, which are read again for each restart. */
  readonly parameters: readonly string[];
  /**
   * Settings that may contain secrets. They are passed through a pipe, because every user of the machine can read the
   * arguments of a process.
   */
  readonly settings: EnvironmentSettings;
}

export interface SupervisionOptions {
  readonly runPath: string;
  readonly nodePath: string;
  /** Whether a process that dies is restarted. */
  readonly isRestarted: boolean;
  /** Aborts when the whole cluster has to stop. No process is restarted after that. */
  readonly ending: AbortSignal;
  /** Called with messages about deaths and restarts. */
  readonly report: (line: string) => void;
  readonly onCrash: (crash: Crash) => void;
}

const pidRetryMs = 1_000;

/** A master, node or gateway, whether or not it has a process of its own. */
export type Supervised = Pick<SupervisedProcess, keyof SupervisedProcess>;

/** Runs a process and restarts it when it dies, unless it was stopped or a restart would not help. */
export class SupervisedProcess {
  readonly plan: ProcessPlan;
  readonly deaths = new Deaths();
  readonly #options: SupervisionOptions;
  #child: ChildProcess | undefined;
  #exited: Promise<void> = Promise.resolve();
  #restartTimer: NodeJS.Timeout | undefined;
  #isStopping = false;
  #refusal: string | undefined;

  constructor(plan: ProcessPlan, options: SupervisionOptions) {
    this.plan = plan;
    this.#options = options;
  }

  get state(): "running" | "stopped" | "restarting" {
    if (this.#child !== undefined) return "running";
    return this.#restartTimer !== undefined && !this.#isStopping ? "restarting" : "stopped";
  }

  /** The reason why the process cannot start, if it failed in a way that a restart cannot fix. Otherwise undefined. */
  get refusal(): string | undefined {
    return this.#refusal;
  }

  /** The process id, or 0 if the process is not running. */
  get pid(): number {
    return this.#child?.pid ?? 0;
  }

  /**
   * Starts the process. Call this method only once: if the start fails, for example because of a full disk, it is
   * retried automatically.
   */
  start(): void {
    this.#restartTimer = undefined;
    if (this.#options.ending.aborted) return;
    try {
      this.#spawn();
    } catch (error) {
      this.#scheduleRestart(`it could not be started: ${errorMessageOf(error)}`, 0);
    }
  }

  #spawn(): void {
    const logPath = path.join(this.#options.runPath, `${this.plan.name}.log`);
    const logStart = rotate(logPath);
    const child = this.#spawnLoggingTo(logPath);
    this.#child = child;
    const startedAtMs = performance.now();
    this.#writePid(child);
    this.#exited = new Promise((resolve) => {
      const ended = (description: string, code: number | null): void => {
        if (this.#child !== child) return;
        this.#child = undefined;
        this.#removePid();
        resolve();
        // During a shutdown, an exit is not a crash, because a service manager may signal all processes at the same
        // time.
        if (this.#isStopping || this.#options.ending.aborted) return;
        const message = code === null ? undefined : readLastError(logPath, logStart);
        if (code === exitLasting) this.#giveUp(message ?? `See ${logPath} for the reason.`);
        else this.#scheduleRestart(message ?? description, performance.now() - startedAtMs);
      };
      child.once("exit", (code, signal) => ended(signal === null ? `exit code ${code}` : `signal ${signal}`, code));
      child.once("error", (error) => ended(error.message, null));
    });
  }

  #spawnLoggingTo(logPath: string): ChildProcess {
    const { plan } = this;
    const log = openSync(logPath, "a");
    try {
      return spawnWithSettings({
        program: this.#options.nodePath,
        parameters: [...bulkOptions.nodeFlags, plan.script, ...plan.parameters],
        stdio: ["ignore", log, log],
        environment: bulkOptions.environment,
        settings: plan.settings,
      });
    } finally {
      closeSync(log);
    }
  }

  /** Writes the pid file. A failure is reported once, and the write is retried for as long as the process runs. */
  #writePid(child: ChildProcess, report = this.#options.report): void {
    if (child.pid === undefined || this.#child !== child) return;
    try {
      writeFileSync(this.#pidPath(), `${child.pid}\n`);
    } catch (error) {
      report(`${this.plan.name} is running, but its pid file cannot be written: ${errorMessageOf(error)}`);
      setTimeout(() => this.#writePid(child, () => undefined), pidRetryMs).unref();
    }
  }

  /** Removes the pid file. A failure is only reported, because the next start replaces a stale pid file. */
  #removePid(): void {
    try {
      rmSync(this.#pidPath(), { force: true });
    } catch (error) {
      this.#options.report(`${this.plan.name} exited, but its pid file cannot be removed: ${errorMessageOf(error)}`);
    }
  }

  #giveUp(reason: string): void {
    this.#refusal = reason;
    this.#options.onCrash({ name: this.plan.name, reason, isRestarted: false });
    this.#options.report(`${this.plan.name} cannot start: ${reason}`);
  }

  #scheduleRestart(description: string, livedMs: number): void {
    const delayMs = recordDeath(this, this.#options, { reason: description, livedMs });
    if (delayMs !== undefined) this.#restartTimer = setTimeout(() => this.start(), delayMs);
  }

  /** Sends SIGTERM, and SIGKILL after `graceMs`. Waits until the process has ended. Idempotent. */
  async stop(graceMs: number): Promise<void> {
    this.#isStopping = true;
    clearTimeout(this.#restartTimer);
    const child = this.#child;
    if (child === undefined) return;
    child.kill("SIGTERM");
    const force = setTimeout(() => {
      this.#options.report(`${this.plan.name} did not stop within ${graceMs / secondMs} s; killing it`);
      child.kill("SIGKILL");
    }, graceMs);
    await this.#exited;
    clearTimeout(force);
  }

  #pidPath(): string {
    return path.join(this.#options.runPath, `${this.plan.name}.pid`);
  }
}

/** Records and reports a death. Returns the delay before the restart, or undefined if restarts are turned off. */
export function recordDeath(
  { plan: { name }, deaths }: Supervised,
  { isRestarted, report, onCrash }: SupervisionOptions,
  { reason, livedMs }: { readonly reason: string; readonly livedMs: number },
): number | undefined {
  const delayMs = deaths.note(reason, livedMs);
  onCrash({ name, reason, isRestarted });
  const next = isRestarted ? `restarting it in ${delayMs / secondMs} s` : "not restarting it (--no-restart)";
  report(`${name} exited (${reason}); ${next}`);
  return isRestarted ? delayMs : undefined;
}

/**
 * Renames a long log, keeping one older file. Returns the size of the log, which is where the next process starts to
 * write.
 */
function rotate(logPath: string): number {
  const size = statSync(logPath, { throwIfNoEntry: false })?.size ?? 0;
  if (size <= logSizeMaxBytes) return size;
  renameSync(logPath, `${logPath}.1`);
  return 0;
}

/**
 * Returns the last error message that a process logged after `startByte`; undefined if there is none or the log is
 * unreadable.
 */
function readLastError(logPath: string, startByte: number): string | undefined {
  try {
    const lines = readFileSync(logPath).subarray(startByte).toString().split("\n");
    const message = lines.findLast((line) => /^holdfast-\w+ (failed|cannot start)/.test(line));
    return message?.replace(/^holdfast-\w+ failed: /, "");
  } catch (error) {
    return ignoreSystemError(error);
  }
}
