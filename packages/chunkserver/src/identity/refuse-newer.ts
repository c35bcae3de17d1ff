import { HoldfastError } from "@holdfast/base";

/** The newest format of a node's files, including chunk files, that this version can read. */
export const nodeFormatVersion = 2;

/**
 * Throws `invalidArgument` if a newer version of Holdfast wrote the file. `advice` is appended to the error message.
 */
export function refuseNewer(
  fileName: string,
  content: Readonly<Record<string, unknown>> | undefined,
  advice = "",
): void {
  const found = content?.["formatVersion"];
  if (typeof found !== "number" || found <= nodeFormatVersion) return;
  throw new HoldfastError(
    "invalidArgument",
    `${fileName} was written by a newer version of Holdfast (format ${found}, but this version supports only format ${nodeFormatVersion}). Nothing was changed. Start the newer version again.${advice}`,
  );
}
