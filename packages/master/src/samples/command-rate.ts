import { isActorOfKind } from "@holdfast/base";
import type { Clock } from "@holdfast/runtime";
import type { AppliedBatch } from "../application/submission.ts";

/** Measures the rate of commands from clients. Commands from controllers and nodes are not counted. */
export class CommandRate {
  readonly #clock: Clock;
  #count = 0;
  #sinceMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#sinceMs = clock.monotonicMs();
  }

  /** Call this for every applied batch. */
  note({ actor }: Pick<AppliedBatch, "actor">): void {
    if (!isActorOfKind(actor, "controller") && !isActorOfKind(actor, "node")) this.#count += 1;
  }

  /** Returns the average rate since the previous call, and starts a new measurement. */
  perSecond(): number {
    const nowMs = this.#clock.monotonicMs();
    const rate = (this.#count * 1000) / Math.max(1, nowMs - this.#sinceMs);
    this.#count = 0;
    this.#sinceMs = nowMs;
    return rate;
  }
}
