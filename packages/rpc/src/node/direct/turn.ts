import type { Clock, Timers } from "@holdfast/runtime";

/** How long direct calls may block the event loop. This is well below Raft's heartbeat interval. */
const turnMsMax = 5;

/**
 * Limits how long direct calls may run within one turn of the event loop. Direct calls use only promises, so without
 * this limit, a long series of calls would starve the timers, sockets and disk I/O of the whole process.
 */
export class Turn {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #onEnd: () => void;
  #startedAtMs: number | undefined;
  #next: PromiseWithResolvers<void> | undefined;

  /** `onEnd` is called at the end of each turn in which `pause` was called. */
  constructor(ports: { readonly clock: Clock; readonly timers: Timers }, onEnd: () => void) {
    this.#clock = ports.clock;
    this.#timers = ports.timers;
    this.#onEnd = onEnd;
  }

  /**
   * Returns undefined if the caller may continue immediately. If direct calls have already used up this turn, returns a
   * promise that resolves in the next turn.
   */
  pause(): Promise<void> | undefined {
    const nowMs = this.#clock.monotonicMs();
    if (this.#startedAtMs === undefined) {
      this.#startedAtMs = nowMs;
      this.#timers.after(0, () => this.#end());
    }
    if (nowMs - this.#startedAtMs <= turnMsMax) return undefined;
    this.#next ??= Promise.withResolvers();
    return this.#next.promise;
  }

  #end(): void {
    this.#startedAtMs = undefined;
    this.#next?.resolve();
    this.#next = undefined;
    this.#onEnd();
  }
}
