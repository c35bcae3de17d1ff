import type { Clock } from "@holdfast/runtime";

/**
 * How fast leader time advances, relative to real time, while the newest timestamp in the log is ahead of the clock.
 */
const slewPace = 0.5;

/** A clock that gives the best available estimate of the actual time. */
export interface TimeSource extends Clock {
  /** False until this clock has been compared with the other masters' clocks. */
  readonly isCompared?: boolean;
}

/**
 * The clock for leader time, which provides the timestamps of batches. It follows the masters' common clock, but never
 * falls behind the newest timestamp in the log.
 *
 * The log can get ahead if most masters' clocks were fast and were then set back. Leader time then runs at half speed
 * until the common clock catches up, as with adjtime(3). If it stopped instead, all events in that period would have
 * the same timestamp, and two nodes that failed an hour apart would appear to have failed together.
 *
 * Until this master's clock has been compared with the other masters' clocks, leader time continues from the newest
 * timestamp. Otherwise a single wrong clock could make sessions, uploads and tokens expire.
 */
export class LogClock implements Clock {
  readonly #machine: TimeSource;
  /** The most recent leader time, together with the monotonic time at which it was computed. */
  #reading: { readonly wallMs: number; readonly monotonicMs: number };

  /** `stampMs` is the timestamp of the newest applied batch, or 0 if no batch has been applied yet. */
  constructor(machine: TimeSource, stampMs: number) {
    this.#machine = machine;
    this.#reading = { wallMs: stampMs, monotonicMs: machine.monotonicMs() };
  }

  /** Returns the current leader time, which never moves backwards, even when another master becomes the leader. */
  wallMs(): number {
    const isClockTrusted = this.#machine.isCompared !== false || this.#reading.wallMs === 0;
    return Math.floor(isClockTrusted ? this.#advance(this.#machine.wallMs()) : this.#advance(0, 1));
  }

  /** Call this with the timestamp of every applied batch or snapshot, on followers as well as on the leader. */
  note(stampMs: number): void {
    this.#advance(stampMs);
  }

  monotonicMs(): number {
    return this.#machine.monotonicMs();
  }

  /** Advances the time at the given pace, but at least to `atLeastMs`, and returns it. */
  #advance(atLeastMs: number, pace = slewPace): number {
    const monotonicMs = this.#machine.monotonicMs();
    const slewedMs = this.#reading.wallMs + (monotonicMs - this.#reading.monotonicMs) * pace;
    const wallMs = Math.max(atLeastMs, slewedMs);
    this.#reading = { wallMs, monotonicMs };
    return wallMs;
  }
}
