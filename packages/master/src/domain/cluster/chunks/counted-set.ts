/** A copy set: the chunks whose confirmed replicas are on exactly the same nodes. */
export interface CountedSet {
  /** The set's key in `copySetTable`. */
  readonly key: string;
  readonly nodeIds: readonly number[];
  /** Number of needed chunks. */
  readonly heldCount: number;
  /** Their size, counting each chunk once. */
  readonly heldBytes: number;
}
