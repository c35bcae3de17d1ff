import { readFile } from "node:fs/promises";
import { ignoreSystemError } from "@holdfast/base";

/** Returns how many files and sockets this process may have open (`ulimit -n`), or Infinity if that is unknown. */
export async function readOpenFilesMax(): Promise<number> {
  const limits = (await readFile("/proc/self/limits", "utf8").catch(ignoreSystemError)) ?? "";
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
}
