import { stat } from "node:fs/promises";
import { ignoreSystemError } from "@holdfast/base";

/**
 * Whether a local path is a folder, or a link to one. Returns false if the path cannot be examined. The caller reports
 * the error later, when it tries to read or write the path.
 */
export async function isLocalFolder(path: string | Buffer): Promise<boolean> {
  return (await stat(path).catch(ignoreSystemError))?.isDirectory() === true;
}
