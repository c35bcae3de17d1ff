import { HoldfastError } from "@holdfast/base";
import type { GetEntryResponse } from "@holdfast/proto/drive/v1/drive";

/**
 * Returns the epoch of an answer. Throws `precondition` if there is none, because a machine with version 0.2.0 may then
 * be running, which would silently ignore a condition of our deletions.
 */
export function requireEpoch({ epoch }: GetEntryResponse): string {
  if (epoch !== undefined) return epoch;
  throw new HoldfastError(
    "precondition",
    "The server is too old for `holdfast sync`. Nothing was changed. Ask your administrator to upgrade all its machines.",
  );
}
