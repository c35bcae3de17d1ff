/** The implementations of the `Rest` port, and the times at which a resting machine does its periodic work. */
import { minuteMs, secondMs } from "@holdfast/base";
import type { Clock } from "./ports/clock.ts";
import type { Rest, RestState } from "./ports/rest.ts";

/** At rest, heartbeats between machines are sent at this interval. */
export const restHeartbeatMs = 5 * secondMs;
/** At rest, all other periodic work runs at this interval. */
export const restIntervalMs = minuteMs;

const awakeMsMax = 30 * secondMs;
const busyAfterMs = 10 * secondMs;
/** A shorter wait is skipped, because it usually means that the timer for that moment has just fired a little early. */
const waitMsMin = 100;

/**
 * Returns the time until the wall clock reaches the next multiple of the interval. All machines use the same moments,
 * so that each of them wakes once for its own work and for the others' messages.
 */
export function untilRestTickMs(clock: Pick<Clock, "wallMs">, intervalMs: number): number {
  return intervalMs - ((clock.wallMs() + waitMsMin) % intervalMs) + waitMsMin;
}

/** The port for a program that never rests, such as a test of one component. */
export const neverRests: Rest = {
  isResting: false,
  isBusy: true,
  onWake: () => () => undefined,
  noteWork: () => undefined,
  keepAwake: () => undefined,
};

abstract class WakeNotifier implements RestState {
  protected readonly clock: Pick<Clock, "monotonicMs">;
  readonly #listeners = new Set<() => void>();
  #wokeAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Pick<Clock, "monotonicMs">) {
    this.clock = clock;
  }

  abstract get isResting(): boolean;

  get isBusy(): boolean {
    return !this.isResting && this.clock.monotonicMs() - this.#wokeAtMs >= busyAfterMs;
  }

  onWake(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  protected notify(): void {
    this.#wokeAtMs = this.clock.monotonicMs();
    for (const listener of this.#listeners) listener();
  }
}

/**
 * Lets a machine rest once its recent work is used up. A fixed idle period would not do, because a client that polls
 * more often would prevent all rest.
 */
export class MachineRest extends WakeNotifier implements Rest {
  #awakeUntilMs: number;

  /** The machine is awake for the first `startupMs`. */
  constructor(clock: Pick<Clock, "monotonicMs">, startupMs = awakeMsMax) {
    super(clock);
    this.#awakeUntilMs = clock.monotonicMs() + startupMs;
  }

  get isResting(): boolean {
    return this.clock.monotonicMs() >= this.#awakeUntilMs;
  }

  noteWork(): void {
    const leftMs = Math.max(0, this.#awakeUntilMs - this.clock.monotonicMs());
    this.keepAwake(Math.min(leftMs + secondMs, awakeMsMax));
  }

  keepAwake(durationMs = secondMs): void {
    const nowMs = this.clock.monotonicMs();
    const wasResting = nowMs >= this.#awakeUntilMs;
    this.#awakeUntilMs = Math.max(this.#awakeUntilMs, nowMs + durationMs);
    if (wasResting) this.notify();
  }
}

/** The rest of a role that other processes watch. It rests only while its machine does and they have agreed. */
export class AgreedRest extends WakeNotifier implements Disposable {
  readonly #machine: RestState;
  readonly #unsubscribe: () => void;
  #isAgreed = false;

  constructor(clock: Pick<Clock, "monotonicMs">, machine: RestState) {
    super(clock);
    this.#machine = machine;
    this.#unsubscribe = machine.onWake(() => {
      if (this.#isAgreed) this.notify();
    });
  }

  get isResting(): boolean {
    return this.#isAgreed && this.#machine.isResting;
  }

  [Symbol.dispose](): void {
    this.#unsubscribe();
  }

  setAgreed(isAgreed: boolean): void {
    const wasResting = this.isResting;
    this.#isAgreed = isAgreed;
    if (wasResting && !isAgreed) this.notify();
  }
}
