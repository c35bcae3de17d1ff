import { HoldfastError, isHoldfastError } from "@holdfast/base";

/** Wraps an unexpected error as `internal`, because only HoldfastErrors may be sent to other processes. */
export function toHoldfastError(thrown: unknown): HoldfastError {
  if (isHoldfastError(thrown)) return thrown;
  return new HoldfastError("internal", "An unexpected error occurred on this node. Nothing was acknowledged.", {
    cause: thrown,
  });
}
