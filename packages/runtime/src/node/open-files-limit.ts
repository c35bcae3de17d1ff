import { readFile } from "node:fs/promises";

/** How many files and sockets this process may have open (`ulimit -n`); infinite where the system does not tell. */
export async function readOpenFilesMax(): Promise<number> {
  const limits = await readFile("/proc/self/limits", "utf8").catch(() => "");
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Infinity);
}
