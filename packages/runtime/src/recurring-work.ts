import { alignedInterval, type IntervalPorts } from "./aligned-interval.ts";
import type { Timer } from "./ports/timers.ts";

/** Runs a job at aligned intervals (see `alignedInterval`). A run is skipped if the previous one has not ended. */
export class RecurringWork {
  readonly #ports: IntervalPorts;
  readonly #intervalMs: number;
  readonly #work: () => Promise<void>;
  #timer: Timer | undefined;
  #running: Promise<void> | undefined;

  /** `work` must handle its own errors, because an uncaught error is treated as a bug and ends the process. */
  constructor(ports: IntervalPorts, intervalMs: number, work: () => Promise<void>) {
    this.#ports = ports;
    this.#intervalMs = intervalMs;
    this.#work = work;
  }

  /** Starts the job, whose first run begins within one interval. Idempotent. */
  start(): void {
    this.#timer ??= alignedInterval(this.#ports, this.#intervalMs, () => {
      this.#running ??= this.#work().finally(() => (this.#running = undefined));
    });
  }

  /** Stops and waits for a run in progress. Idempotent. */
  async stop(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    await this.#running;
  }
}
