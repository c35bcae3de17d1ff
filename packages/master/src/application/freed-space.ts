import type { Clock } from "@holdfast/runtime";
import type { DomainEvent } from "../domain/kernel/events.ts";

/**
 * How long nodes may take to report freed space. This allows for one garbage controller step, the trims, a heartbeat
 * and a safety margin.
 */
const arrivalMs = 5000;

/** Remembers whether files were permanently deleted a moment ago, so that space will be free soon. */
export class FreedSpace {
  readonly #clock: Clock;
  #freedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call it with the events of every applied batch. */
  note(events: readonly DomainEvent[]): void {
    if (events.some(freesSpace)) this.#freedAtMs = this.#clock.monotonicMs();
  }

  /** Whether a caller that lacks space should retry in a moment. */
  isComing(): boolean {
    return this.#clock.monotonicMs() - this.#freedAtMs < arrivalMs;
  }
}

/** The trim reasons that indicate freed space. Trimming a replica that another replica has replaced frees nothing. */
const freeingReasons: readonly string[] = ["purged", "upload-ended", "grant-expired", "grant-released"];

function freesSpace(event: DomainEvent): boolean {
  if (event.kind === "uploadEnded") return !event.isCommitted;
  if (event.kind === "trimOrdered") return freeingReasons.includes(event.reason);
  return event.kind === "extentsMoved" || event.kind === "entryPurged" || event.kind === "versionPurged";
}
