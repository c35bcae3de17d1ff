import { HoldfastError } from "@holdfast/base";

/** Converts a 64-bit field of a request to a number. Throws `invalidArgument` if it is negative or above 2^53 - 1. */
export function requestInteger(value: bigint, name: string): number {
  if (value >= 0n && value <= BigInt(Number.MAX_SAFE_INTEGER)) return Number(value);
  throw new HoldfastError("invalidArgument", `The field ${name} is out of range.`);
}

/** Returns the requested page size, or the default if it is 0. Throws `invalidArgument` if it is above the maximum. */
export function pageLimit(limit: number, options: { readonly whenZero: number; readonly max: number }): number {
  if (limit === 0) return options.whenZero;
  if (limit <= options.max) return limit;
  throw new HoldfastError("invalidArgument", `The limit must not be greater than ${options.max}.`);
}
