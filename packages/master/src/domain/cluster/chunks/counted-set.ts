/** A copy set: the chunks whose confirmed replicas are on exactly the same nodes. */
export interface CountedSet {
  /** The set's key in `copySetTable`. */
  readonly key: string;
  /** In ascending order. */
  readonly nodeIds: readonly number[];
  /** The number of chunks that an upload or a file needs. */
  readonly heldCount: number;
  /** The total size of those chunks, counting each chunk once. */
  readonly heldBytes: number;
}
