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
  #purgedAtMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call this with the events of every applied batch. */
  note(events: readonly DomainEvent[]): void {
    if (events.some(freesSpace)) this.#freedAtMs = this.#clock.monotonicMs();
    if (events.some(isPurge)) this.#purgedAtMs = this.#freedAtMs;
  }

  /** Whether space will soon be free, so that a caller that lacks space should try again shortly. */
  isComing(): boolean {
    return this.#clock.monotonicMs() - this.#freedAtMs < arrivalMs;
  }

  /** Like `isComing`, but only for deleted files and versions. Every failed write also releases a little space. */
  isComingFromFiles(): boolean {
    return this.#clock.monotonicMs() - this.#purgedAtMs < arrivalMs;
  }
}

/**
 * The reasons for deleting a replica that free up space. Deleting a replica that has moved to another node does not.
 */
const freeingReasons: readonly string[] = ["purged", "upload-ended", "grant-expired", "grant-released", "striped"];

function freesSpace(event: DomainEvent): boolean {
  if (event.kind === "uploadEnded") return !event.isCommitted;
  if (event.kind === "trimOrdered") return freeingReasons.includes(event.reason);
  return event.kind === "extentsMoved" || isPurge(event);
}

function isPurge({ kind }: DomainEvent): boolean {
  return kind === "entryPurged" || kind === "versionPurged";
}
