import { HoldfastError } from "@holdfast/base";

/**
 * The error for data that is intact but was written by a newer version. This is not damage: nothing is changed, the
 * node does not start, and a retry would not help.
 */
export function writtenByNewerVersion(where: string, what: string): HoldfastError {
  return new HoldfastError(
    "invalidArgument",
    `${where} contains ${what}. A newer version of Holdfast wrote it. Nothing was changed. Start the newer version again.`,
  );
}
