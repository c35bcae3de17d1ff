/** The position of an event in the log. It is the same for all events of a batch. */
export interface EvolveContext {
  /** The log index. In the leader's overlay it is only a prediction, so no decision may put it into an event. */
  readonly index: number;
  /** The leader time of the batch. Durations and expiry are measured with it. */
  readonly atMs: number;
  /** See `EventBatch.datedAtMs`. */
  readonly datedAtMs?: number;
  /** See EventBatch.actor. */
  readonly actor: string;
}

/** Returns the date of an event as users see it. */
export function dateOf({ atMs, datedAtMs = atMs }: Pick<EvolveContext, "atMs" | "datedAtMs">): number {
  return datedAtMs;
}

/** The actor of the events that a draft tries out. No committed batch has an empty actor. */
export const draftActor = "";
