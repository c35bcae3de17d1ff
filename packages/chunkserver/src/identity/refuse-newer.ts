import { HoldfastError } from "@holdfast/base";

/** The newest format of a node's files, including chunk files, that this version can read. */
const formatVersion = 1;

/**
 * Throws `invalidArgument` if a newer version of Holdfast wrote the file. `advice` is appended to the error message.
 */
export function refuseNewer(
  fileName: string,
  content: Readonly<Record<string, unknown>> | undefined,
  advice = "",
): void {
  const found = content?.["formatVersion"];
  if (typeof found !== "number" || found <= formatVersion) return;
  throw new HoldfastError(
    "invalidArgument",
    `${fileName} was written by a newer version of Holdfast (format ${found}, but this version supports only format ${formatVersion}). Nothing was changed. Start the newer version again.${advice}`,
  );
}
