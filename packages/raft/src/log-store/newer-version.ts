import { HoldfastError } from "@holdfast/base";

/**
 * Returns the error for intact data that was written by a newer Holdfast version. Such data is not treated as damaged
 * and is left unchanged. The node refuses to start, and retrying would not help.
 */
export function writtenByNewerVersion(where: string, what: string): HoldfastError {
  return new HoldfastError(
    "invalidArgument",
    `${where} contains ${what}. A newer version of Holdfast wrote it. Nothing was changed. Start the newer version again.`,
  );
}
