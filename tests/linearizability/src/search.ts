import { refusedStep, type Model } from "./model.ts";
import type { History, Operation } from "./operation.ts";

export type SearchOutcome<Input, Output> =
  | { readonly kind: "linearizable"; readonly steps: number }
  /** `longest`: the longest order that could be explained. */
  | { readonly kind: "notLinearizable"; readonly steps: number; readonly longest: readonly Operation<Input, Output>[] }
  | { readonly kind: "undecided"; readonly steps: number };

/**
 * Searches for a sequential order in which each operation takes effect between its call and its return. It uses Wing
 * and Gong's algorithm with Lowe's cache of (operations done, state) pairs. `stepsMax` limits the number of model
 * steps. Operations with an unknown outcome may be omitted. Orders with fewer such operations are tried first, and an
 * order is skipped if the same state was already reached with a subset of its unknown operations. A hundred unknown
 * writes therefore cost a hundred attempts instead of 2^100.
 */
export function searchOrder<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  stepsMax: number,
): SearchOutcome<Input, Output> {
  return new OrderSearch(model, history, stepsMax).run();
}

/** The start of a possible order. Numbers are indexes of the sorted operations. */
interface Beginning<State> {
  readonly state: State;
  /** Every operation below this index that has a known outcome is already in the order. */
  readonly doneBelow: number;
  /**
   * The indexes above `doneBelow` whose operations have a known outcome and are already in the order. The list is
   * sorted.
   */
  readonly doneBeyond: readonly number[];
  /** The sorted indexes of the operations that have an unknown outcome and are assumed to have happened. */
  readonly happened: readonly number[];
  readonly length: number;
  readonly before: Beginning<State> | undefined;
  readonly isLastKnown: boolean;
  readonly lastPlace: number;
}

class OrderSearch<State, Input, Output> {
  readonly #model: Model<State, Input, Output>;
  readonly #stepsMax: number;
  /** Operations with an outcome, sorted by call. */
  readonly #known: History<Input, Output>;
  /**
   * The operations with an unknown outcome, sorted by the time of their call. Reads with an unknown outcome do not
   * affect the search.
   */
  readonly #unknown: History<Input, Output>;
  /**
   * The partial orders that remain to be extended. They are grouped by the number of unknown operations that they
   * contain, and the newest is last in each group.
   */
  readonly #open: Beginning<State>[][] = [];
  /**
   * Maps each visited combination of completed known operations and model state to the sets of unknown operations that
   * led to it.
   */
  readonly #seen = new Map<string, (readonly number[])[]>();
  #steps = 0;
  #longest: Beginning<State>;

  constructor(model: Model<State, Input, Output>, history: History<Input, Output>, stepsMax: number) {
    this.#model = model;
    this.#stepsMax = stepsMax;
    const sorted = [...history].sort((left, right) => left.invokeAt - right.invokeAt);
    this.#known = sorted.filter(({ returnAt }) => returnAt !== Infinity);
    this.#unknown = sorted.filter(({ returnAt, input }) => returnAt === Infinity && !model.isReadOnly(input));
    this.#longest = {
      state: model.initial,
      doneBelow: 0,
      doneBeyond: [],
      happened: [],
      length: 0,
      before: undefined,
      isLastKnown: false,
      lastPlace: 0,
    };
    this.#open.push([this.#longest]);
  }

  run(): SearchOutcome<Input, Output> {
    for (let level = 0; level < this.#open.length; level++) {
      // Start with the longest partial order, because one more operation may be enough to continue it.
      const stack = (this.#open[level] ?? []).sort((left, right) => left.length - right.length);
      for (let at = stack.pop(); at !== undefined; at = stack.pop()) {
        if (at.doneBelow === this.#known.length) return { kind: "linearizable", steps: this.#steps };
        if (this.#steps > this.#stepsMax) return { kind: "undecided", steps: this.#steps };
        this.#goOn(at);
      }
    }
    return { kind: "notLinearizable", steps: this.#steps, longest: this.#orderOf(this.#longest) };
  }

  #goOn(at: Beginning<State>): void {
    const { candidates, firstReturn } = this.#candidates(at);
    // If a read is valid in the current state, it can be placed next without ruling out any possible order.
    for (const place of candidates) {
      const operation = this.#known[place];
      if (operation === undefined || !this.#model.isReadOnly(operation.input)) continue;
      if (this.#tryKnown(at, place)) return;
    }
    this.#unknown.forEach((operation, place) => {
      if (operation.invokeAt <= firstReturn && !at.happened.includes(place)) this.#tryUnknown(at, place);
    });
    for (const place of candidates.reverse()) {
      const operation = this.#known[place];
      if (operation !== undefined && !this.#model.isReadOnly(operation.input)) this.#tryKnown(at, place);
    }
  }

  /**
   * Returns the known operations that can come next in the order. An operation qualifies if it was called before any
   * other remaining operation returned.
   */
  #candidates(at: Beginning<State>): { readonly candidates: number[]; readonly firstReturn: number } {
    const candidates: number[] = [];
    let firstReturn = Infinity;
    for (let place = at.doneBelow; place < this.#known.length; place++) {
      const operation = this.#known[place];
      if (operation === undefined || operation.invokeAt > firstReturn) break;
      if (at.doneBeyond.includes(place)) continue;
      candidates.push(place);
      firstReturn = Math.min(firstReturn, Math.max(operation.returnAt, operation.invokeAt));
    }
    const isInTime = (place: number): boolean => (this.#known[place]?.invokeAt ?? 0) <= firstReturn;
    return { candidates: candidates.filter(isInTime), firstReturn };
  }

  #tryKnown(at: Beginning<State>, place: number): boolean {
    const state = this.#step(at, this.#known[place]);
    if (state === refusedStep) return false;
    let { doneBelow } = at;
    const doneBeyond = insert(at.doneBeyond, place);
    while (doneBeyond[0] === doneBelow) {
      doneBeyond.shift();
      doneBelow++;
    }
    const { happened } = at;
    const length = at.length + 1;
    this.#add({ state, doneBelow, doneBeyond, happened, length, before: at, isLastKnown: true, lastPlace: place });
    return true;
  }

  #tryUnknown(at: Beginning<State>, place: number): void {
    const state = this.#step(at, this.#unknown[place]);
    if (state === refusedStep) return;
    const { doneBelow, doneBeyond } = at;
    const happened = insert(at.happened, place);
    const length = at.length + 1;
    this.#add({ state, doneBelow, doneBeyond, happened, length, before: at, isLastKnown: false, lastPlace: place });
  }

  #step(at: Beginning<State>, operation: Operation<Input, Output> | undefined): State | typeof refusedStep {
    if (operation === undefined) return refusedStep;
    this.#steps++;
    return this.#model.step(at.state, operation.input, operation.output);
  }

  #add(next: Beginning<State>): void {
    const key = `${next.doneBelow}:${next.doneBeyond.join()}|${this.#model.keyOf(next.state)}`;
    const known = this.#seen.get(key);
    if (known?.some((happened) => happened.every((place) => next.happened.includes(place))) === true) return;
    if (known === undefined) this.#seen.set(key, [next.happened]);
    else known.push(next.happened);
    const level = next.happened.length;
    (this.#open[level] ??= []).push(next);
    if (next.length > this.#longest.length) this.#longest = next;
  }

  #orderOf(end: Beginning<State>): readonly Operation<Input, Output>[] {
    const order: Operation<Input, Output>[] = [];
    for (let at: Beginning<State> | undefined = end; at !== undefined; at = at.before) {
      const operation = (at.isLastKnown ? this.#known : this.#unknown)[at.lastPlace];
      if (operation !== undefined && at.before !== undefined) order.push(operation);
    }
    return order.reverse();
  }
}

/** Inserts an index into a sorted list. */
function insert(places: readonly number[], place: number): number[] {
  const at = places.findIndex((other) => other > place);
  return at < 0 ? [...places, place] : [...places.slice(0, at), place, ...places.slice(at)];
}
