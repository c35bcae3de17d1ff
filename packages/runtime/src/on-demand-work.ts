import type { Clock } from "./ports/clock.ts";
import type { Timer, Timers } from "./ports/timers.ts";

/** What a job returns when nothing is left to do until something changes. */
export const untilWoken = Number.POSITIVE_INFINITY;

/** No job sleeps longer. That limits the harm of a missed wake-up, and is too long to hide one from a test. */
const sleepMsMax = 3_600_000;

export interface OnDemandWorkOptions {
  readonly timers: Timers;
  readonly clock: Pick<Clock, "monotonicMs">;
  /** The least pause between two runs, and the longest wait after `wake`. It is read before every pause. */
  readonly intervalMs: number;
}

/**
 * Runs a job when it is woken or its next deadline comes, and has no timer running out in between (ADR 56). Runs never
 * overlap. Any number of wake-ups before a run count as one, and one during a run causes another.
 */
export class OnDemandWork {
  readonly #options: OnDemandWorkOptions;
  readonly #work: () => Promise<number>;
  #isStarted = false;
  #isWoken = false;
  #endedAtMs = Number.NEGATIVE_INFINITY;
  #next: { readonly atMs: number; readonly timer: Timer } | undefined;
  #running: Promise<void> | undefined;

  /**
   * `work` returns in how many ms it has to run again even if nobody wakes it: 0 while work is left, or `untilWoken`. It
   * must handle its errors; an error that it throws is a bug and ends the process.
   */
  constructor(options: OnDemandWorkOptions, work: () => Promise<number>) {
    this.#options = options;
    this.#work = work;
  }

  /** Plans the first run. Call it once. */
  start(delayMs = 0): void {
    this.#isStarted = true;
    this.#isWoken = false;
    this.#runBy(this.#options.clock.monotonicMs() + Math.min(delayMs, sleepMsMax));
  }

  /**
   * Call it when something has changed that the job depends on. It is cheap enough for every request. The job waits for
   * the next multiple of its interval: it must not delay the request that woke it, and jobs then share their wake-ups.
   */
  wake(): void {
    if (this.#isWoken) return;
    this.#isWoken = true;
    if (!this.#isStarted || this.#running !== undefined) return;
    const { clock, intervalMs } = this.#options;
    this.#runBy(Math.max(this.#endedAtMs + intervalMs, Math.ceil(clock.monotonicMs() / intervalMs) * intervalMs));
  }

  /** Stops for good, and waits for a run in progress. Idempotent. */
  async stop(): Promise<void> {
    this.#isStarted = false;
    this.#next?.timer.cancel();
    await this.#running;
  }

  #runBy(atMs: number): void {
    if (this.#next !== undefined && this.#next.atMs <= atMs) return;
    const { timers, clock } = this.#options;
    this.#next?.timer.cancel();
    const timer = timers.after(Math.max(0, Math.ceil(atMs - clock.monotonicMs())), () => {
      this.#next = undefined;
      this.#isWoken = false;
      // The job begins after `#running` is set, because it may wake itself at once.
      this.#running = Promise.resolve().then(() => this.#run());
    });
    this.#next = { atMs, timer };
  }

  async #run(): Promise<void> {
    const dueInMs = await this.#work();
    const { clock, intervalMs } = this.#options;
    this.#running = undefined;
    this.#endedAtMs = clock.monotonicMs();
    if (!this.#isStarted) return;
    this.#runBy(this.#endedAtMs + Math.max(intervalMs, this.#isWoken ? 0 : Math.min(dueInMs, sleepMsMax)));
  }
}
