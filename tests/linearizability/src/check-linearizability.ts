import type { Model } from "./model.ts";
import { partition, type History } from "./operation.ts";
import { reportFailure } from "./report.ts";
import { searchOrder } from "./search.ts";

export type LinearizabilityVerdict<Input, Output> =
  /** `steps`: number of model steps that were tried. */
  | { readonly kind: "linearizable"; readonly keys: number; readonly operations: number; readonly steps: number }
  /**
   * No order of operations explains this key's history. If several keys fail, the one with the fewest operations is
   * reported.
   */
  | {
      readonly kind: "notLinearizable";
      readonly key: string;
      /** The shortest failing prefix of the key's history, without unnecessary reads. */
      readonly history: History<Input, Output>;
      /** A human-readable description. */
      readonly report: string;
    }
  /** The limit was reached for these keys; all others are linearizable. */
  | { readonly kind: "undecided"; readonly keys: readonly string[]; readonly steps: number };

export interface CheckOptions {
  /** Maximum number of model steps per key. Default 2 million, which takes some seconds. */
  readonly stepsMax?: number;
}

const stepsMaxDefault = 2_000_000;

/**
 * Checks whether a history is linearizable (Herlihy and Wing 1990), which means that each operation seems to happen at
 * one moment between its call and its return. Keys are checked separately, because linearizability is a local property.
 * A broken key is reported even if others are undecided.
 */
export function checkLinearizability<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  options: CheckOptions = {},
): LinearizabilityVerdict<Input, Output> {
  const stepsMax = options.stepsMax ?? stepsMaxDefault;
  const parts = partition(history);
  const undecided: string[] = [];
  let broken: { readonly key: string; readonly part: History<Input, Output> } | undefined;
  let steps = 0;
  for (const [key, part] of parts) {
    if (broken !== undefined && part.length >= broken.part.length) continue;
    const outcome = searchOrder(model, part, stepsMax);
    steps += outcome.steps;
    if (outcome.kind === "undecided") undecided.push(key);
    if (outcome.kind === "notLinearizable") broken = { key, part };
  }
  if (broken !== undefined) {
    return { kind: "notLinearizable", key: broken.key, ...reportFailure(model, broken.part, stepsMax) };
  }
  if (undecided.length > 0) return { kind: "undecided", keys: undecided, steps };
  return { kind: "linearizable", keys: parts.size, operations: history.length, steps };
}
