import type { DomainEvent } from "@holdfast/domain/kernel";
import type { Clock } from "@holdfast/runtime";

/**
 * How long it can take until nodes report the space that a deletion has freed. In this time the garbage controller runs
 * once, the nodes delete the replicas and send a heartbeat. The value includes a safety margin.
 */
const arrivalMs = 5000;

/** Remembers whether files were permanently deleted recently, which means that space will soon be free. */
export class FreedSpace {
  readonly #clock: Clock;
  #freedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call this with the events of every applied batch. */
  note(events: readonly DomainEvent[]): void {
    if (events.some(freesSpace)) this.#freedAtMs = this.#clock.monotonicMs();
  }

  /** Whether space will soon be free, so that a caller that lacks space should try again shortly. */
  isComing(): boolean {
    return this.#clock.monotonicMs() - this.#freedAtMs < arrivalMs;
  }
}

/**
 * The reasons for deleting a replica that free up space. Deleting a replica that has moved to another node does not.
 */
const freeingReasons: readonly string[] = ["purged", "upload-ended", "grant-expired", "grant-released", "striped"];

function freesSpace(event: DomainEvent): boolean {
  if (event.kind === "uploadEnded") return !event.isCommitted;
  if (event.kind === "trimOrdered") return freeingReasons.includes(event.reason);
  return event.kind === "extentsMoved" || event.kind === "entryPurged" || event.kind === "versionPurged";
}
