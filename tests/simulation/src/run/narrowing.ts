import type { WorldShape } from "../world/world-shape.ts";
import type { RunOptions } from "./run-seed.ts";

/** Restricts a run. Missing fields are drawn from the seed. `--only` takes it as JSON. */
export interface Narrowing {
  /** Indexes of the planned faults that are applied. */
  readonly faults?: readonly number[];
  /** Number of steps of each client. */
  readonly steps?: number;
  readonly shape?: Partial<WorldShape>;
}

export function optionsOf(narrowing: Narrowing): RunOptions {
  const { faults, steps, shape } = narrowing;
  const kept = faults === undefined ? undefined : new Set(faults);
  return {
    ...(kept === undefined ? {} : { keepsFault: (index: number) => kept.has(index) }),
    ...(steps === undefined ? {} : { stepsMax: steps }),
    ...(shape === undefined ? {} : { shape }),
  };
}

/** Parses the value of `--only`. Throws a SyntaxError if it is invalid. */
export function parseNarrowing(text: string): Narrowing {
  const value: unknown = JSON.parse(text);
  if (typeof value !== "object" || value === null) throw new SyntaxError("--only needs a JSON object");
  return value;
}
