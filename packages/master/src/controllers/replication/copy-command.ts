/** What a replica is made for; the reason in the log. */
export type CopyPurpose = "repair" | "replication" | "drain" | "balance";

/** A command to one node. */
export interface PlannedCopy {
  readonly chunkId: number;
  readonly targetId: number;
  /** Best first. */
  readonly sourceIds: readonly number[];
  /** The log does not name the target yet. */
  readonly isNewPlace: boolean;
  readonly purpose: CopyPurpose;
}

/** A replica that was requested and not confirmed yet. */
export interface ActiveCopy {
  readonly chunkId: number;
  readonly targetId: number;
  /** The first source named. */
  readonly sourceId: number;
  /** Since the last command. */
  readonly sentAgoMs: number;
}
