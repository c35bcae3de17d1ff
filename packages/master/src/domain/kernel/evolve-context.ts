/** Where in the log an event stands; the same for all events of a batch. */
export interface EvolveContext {
  /** Log index. In the leader's overlay it is a forecast: no decision may put it into an event. */
  readonly index: number;
  /** Leader time of the batch: what lasts is measured by it. */
  readonly atMs: number;
  /** See EventBatch. */
  readonly datedAtMs?: number;
  /** See EventBatch.actor. */
  readonly actor: string;
}

/** When it happened, as people are shown it. */
export function dateOf({ atMs, datedAtMs = atMs }: Pick<EvolveContext, "atMs" | "datedAtMs">): number {
  return datedAtMs;
}

/** The actor of the events that a restore, a recovery or a rollback writes. */
export const recoveryActor = "recovery";
