/**
 * A recorded operation. All times are from the same clock. If one operation ends at the moment when another one starts,
 * they count as concurrent.
 */
export interface Operation<Input, Output> {
  /** Name of the client; only for reports. */
  readonly process: string;
  /** Operations with different keys do not affect each other. */
  readonly key: string;
  readonly invokeAt: number;
  /**
   * The time at which the operation returned, or `Infinity` if its outcome is unknown. An operation with an unknown
   * outcome may take effect at any time after `invokeAt`, or never.
   */
  readonly returnAt: number;
  readonly input: Input;
  /** Undefined if and only if the outcome is unknown. */
  readonly output: Output | undefined;
}

/** A list of operations, in any order. */
export type History<Input, Output> = readonly Operation<Input, Output>[];

/** An operation in progress. */
export interface OpenOperation<Input> {
  readonly process: string;
  readonly key: string;
  readonly invokeAt: number;
  readonly input: Input;
}

/**
 * Records a history. An operation's outcome is unknown until `end` is called for it. Call `cancel` instead if the
 * operation certainly did not take effect.
 */
export class HistoryRecorder<Input, Output> {
  readonly #open = new Set<OpenOperation<Input>>();
  readonly #closed: Operation<Input, Output>[] = [];

  begin(operation: OpenOperation<Input>): OpenOperation<Input> {
    this.#open.add(operation);
    return operation;
  }

  /** Records the end of an operation. If it is called more than once for an operation, only the first call counts. */
  end(operation: OpenOperation<Input>, output: Output, returnAt: number): void {
    if (this.#open.delete(operation)) this.#closed.push({ ...operation, output, returnAt });
  }

  /** Cancels an operation that has not happened and never will. */
  cancel(operation: OpenOperation<Input>): void {
    this.#open.delete(operation);
  }

  /** All operations so far. Those in progress have an unknown outcome. */
  history(): History<Input, Output> {
    const unknown = [...this.#open].map((operation) => ({
      ...operation,
      output: undefined,
      returnAt: Number.POSITIVE_INFINITY,
    }));
    return [...this.#closed, ...unknown];
  }
}

/** Groups a history by key, in order of first appearance. */
export function partition<Input, Output>(history: History<Input, Output>): ReadonlyMap<string, History<Input, Output>> {
  const parts = new Map<string, Operation<Input, Output>[]>();
  for (const operation of history) {
    const part = parts.get(operation.key);
    if (part === undefined) parts.set(operation.key, [operation]);
    else part.push(operation);
  }
  return parts;
}
