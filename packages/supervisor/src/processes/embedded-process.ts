import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { errorMessageOf, HoldfastError, isHoldfastError, secondMs } from "@holdfast/base";
import { openLogFile } from "@holdfast/observability/node";
import { isLasting, runProgram, type MainLogger, type MainProgram, type SettingsTable } from "@holdfast/runtime/node";
import { Deaths } from "./deaths.ts";
import { recordDeath, type ProcessPlan, type Supervised, type SupervisionOptions } from "./supervised-process.ts";

/**
 * Runs a master, node or gateway inside the supervisor's own process. If the role fails, only that role is restarted.
 * An uncaught error ends the whole process, which the launcher then restarts.
 */
export class EmbeddedProcess implements Supervised {
  readonly plan: ProcessPlan;
  readonly deaths = new Deaths();
  state: Supervised["state"] = "stopped";
  refusal: string | undefined;
  readonly #options: SupervisionOptions;
  readonly #stopWanted = Promise.withResolvers<void>();
  #isStopping = false;
  /**
   * Whether the role failed and could not be stopped afterwards, in which case it may still hold its folder or ports.
   */
  #hasLeftovers = false;
  #ended: Promise<void> = Promise.resolve();
  /**
   * Set if the role was stopped while it was still starting. The start continues to use the role's folder until this
   * promise resolves.
   */
  #abandonedStart: Promise<void> | undefined;

  constructor(plan: ProcessPlan, options: SupervisionOptions) {
    this.plan = plan;
    this.#options = options;
  }

  get pid(): number {
    return this.state === "running" ? process.pid : 0;
  }

  start(): void {
    this.#ended = this.#supervise().finally(() => {
      if (this.#abandonedStart === undefined) this.state = "stopped";
      else void this.#abandonedStart.then(() => (this.state = "stopped"));
    });
  }

  /**
   * Stops the role, and waits for at most `graceMs`. Giving up is safe, because the next start recovers in the same way
   * as after a crash.
   */
  async stop(graceMs: number): Promise<void> {
    this.#isStopping = true;
    this.#stopWanted.resolve();
    const isLate = await Promise.race([this.#ended, delay(graceMs, true, { ref: false })]);
    if (isLate === true) this.#options.report(`${this.plan.name} did not stop within ${graceMs / secondMs} s`);
  }

  async #supervise(): Promise<void> {
    const { report, ending, onCrash } = this.#options;
    const { name } = this.plan;
    while (!this.#isStopping && !ending.aborted) {
      const startedAtMs = performance.now();
      this.state = "running";
      try {
        return await this.#run();
      } catch (error) {
        if (this.#isStopping || ending.aborted) return;
        const reason = errorMessageOf(error);
        // Nothing handles this error, so it deliberately crashes the whole process. That is the only way to release the
        // folder and ports that the failed role still holds.
        if (this.#hasLeftovers && isHoldfastError(error, "precondition"))
          throw new Error(`${name} cannot be restarted alone: ${reason}`, { cause: error });
        if (isLasting(error)) {
          onCrash({ name, reason, isRestarted: false });
          this.refusal = reason;
          return report(`${name} cannot start: ${reason}`);
        }
        const delayMs = recordDeath(this, this.#options, { reason, livedMs: performance.now() - startedAtMs });
        if (delayMs === undefined) return;
        this.state = "restarting";
        await Promise.race([this.#stopWanted.promise, delay(delayMs)]);
      }
    }
  }

  async #run(): Promise<void> {
    const { name, script, parameters, settings } = this.plan;
    const { program } = (await import(pathToFileURL(script).href)) as {
      program: MainProgram<SettingsTable, MainLogger>;
    };
    const parsed = program.settings.parse({ argv: parameters, env: settings });
    if (parsed.kind !== "values")
      throw new HoldfastError(
        "invalidArgument",
        `Invalid settings: ${parsed.kind === "problems" ? parsed.problems.join("; ") : "--help"}`,
      );
    using log = openLogFile(path.join(this.#options.runPath, `${name}.log`));
    const logger = program.createLogger(parsed.values, log.write);
    let stop = async (): Promise<void> => undefined;
    const onStarted = (stopStarted: typeof stop): void => {
      stop = stopStarted;
      this.#hasLeftovers = false;
    };
    const onAbandoned = (ended: Promise<void>): void => {
      this.#abandonedStart = ended;
    };
    const stopWanted = this.#stopWanted.promise;
    try {
      await runProgram(program, parsed.values, { logger, stopWanted, onStarted, onAbandoned });
    } catch (error) {
      await stop().catch((thrown: unknown) => {
        this.#hasLeftovers = true;
        logger.error("process.stop_failed", { message: String(thrown) });
      });
      throw error;
    }
  }
}
