import type { Clock, Timers } from "@holdfast/runtime";

/** Well below Raft's heartbeat interval. */
const turnMsMax = 5;

/**
 * Tells how long the present turn of the event loop has been making direct calls. They run on promises alone, so a loop
 * of them would otherwise keep timers, sockets and disks of the whole process waiting.
 */
export class Turn {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #onEnd: () => void;
  #startedAtMs: number | undefined;
  #next: PromiseWithResolvers<void> | undefined;

  /** `onEnd` is called after each turn in which `pause` was. */
  constructor(ports: { readonly clock: Clock; readonly timers: Timers }, onEnd: () => void) {
    this.#clock = ports.clock;
    this.#timers = ports.timers;
    this.#onEnd = onEnd;
  }

  /** Undefined if work may go on. If the turn has been too long, a promise for the next one. */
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
