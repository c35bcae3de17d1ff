/** Returned by `step` if an operation cannot have this output in this state. */
export const refusedStep: unique symbol = Symbol("refused");

/** The sequential specification of an object. States are immutable. */
export interface Model<State, Input, Output> {
  readonly initial: State;
  /**
   * Returns the next state, or `refusedStep` if `output` is impossible here. With `output` undefined the outcome is
   * unknown, and the operation is assumed to have happened.
   */
  step(state: State, input: Input, output: Output | undefined): State | typeof refusedStep;
  /** Two states have the same key if and only if they are equal. */
  keyOf(state: State): string;
  /** Whether the operation never changes the state. */
  isReadOnly(input: Input): boolean;
  /** For reports, such as `write 3 -> done`. */
  describe(input: Input, output: Output | undefined): string;
}
