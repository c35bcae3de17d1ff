import type { BatchChanger } from "./changer.ts";
import type { DomainEvent } from "./events.ts";

/** The position of an event in the log. It is the same for all events of a batch. */
export interface EvolveContext {
  /**
   * The log index of the batch. The leader can only predict it before the commit, so it must not appear in an event.
   */
  readonly index: number;
  /** The leader time of the batch. Durations and expiry are measured with it. */
  readonly atMs: number;
  /** See `EventBatch.datedAtMs`. */
  readonly datedAtMs?: number | undefined;
  /** See EventBatch.actor. */
  readonly actor: string;
  /** See `Decision.changer`. Use `changerOf`, which also covers the batches that have only an actor. */
  readonly changer?: BatchChanger | undefined;
  /** All events of the batch. A draft does not know them. */
  readonly events?: readonly DomainEvent[] | undefined;
}

/** The leader time of a batch, and its date if that is earlier. */
export type BatchTime = Pick<EvolveContext, "atMs" | "datedAtMs">;

/**
 * Returns the date of an event or a decision as users see it. Compare stored dates with this, because leader time stays
 * ahead after a clock that was ahead has been corrected.
 */
export function dateOf({ atMs, datedAtMs = atMs }: BatchTime): number {
  return datedAtMs;
}

/** The actor of the events that are applied to a draft. A committed batch never has an empty actor. */
export const draftActor = "";
