import { existsSync } from "node:fs";
import { mkdir, readFile, rmdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { memoryGroupFolders } from "../../../packages/runtime/src/node/memory-limit.ts";
import { waitFor } from "./wait-for.ts";

/** A control group with a memory limit and without swap, like a container's. */
export interface MemoryGroup extends AsyncDisposable {
  /** A command that runs its arguments inside the group. */
  readonly wrapper: readonly string[];
  setLimit(limitBytes: number): Promise<void>;
  /** The number of processes that the kernel has killed because the group ran out of memory. */
  killCount(): Promise<number>;
  /** The memory that processes have allocated. Unlike the kernel's own peak, it excludes the page cache. */
  anonymousBytes(): Promise<number>;
}

const [ownFolder = "", ...ancestors] = memoryGroupFolders();
const isVersion1 = existsSync(path.join(ownFolder, "memory.limit_in_bytes"));
/** In cgroup v2, a group that contains processes cannot limit its children, so the new group goes below the root. */
const parent = isVersion1 ? ownFolder : (ancestors.at(-1) ?? ownFolder);
const files = isVersion1
  ? { limit: "memory.limit_in_bytes", swap: "memory.swappiness", events: "memory.oom_control" }
  : { limit: "memory.max", swap: "memory.swap.max", events: "memory.events" };

export const canLimitMemory = process.getuid?.() === 0 && ownFolder !== "";

/** Creates a group. This requires root. Stop its processes before you dispose of it. */
export async function createMemoryGroup(limitBytes: number): Promise<MemoryGroup> {
  const folder = path.join(parent, `holdfast-test-${process.pid}`);
  const read = (name: string): Promise<string> => readFile(path.join(folder, name), "utf8");
  const numberIn = async (name: string, row: RegExp): Promise<number> => Number(row.exec(await read(name))?.[1]);
  const setLimit = (bytes: number): Promise<void> => writeFile(path.join(folder, files.limit), String(bytes));
  await mkdir(folder);
  await setLimit(limitBytes);
  if (existsSync(path.join(folder, files.swap))) await writeFile(path.join(folder, files.swap), "0");
  return {
    wrapper: ["/bin/sh", "-c", 'echo $$ >"$0" && exec "$@"', path.join(folder, "cgroup.procs")],
    setLimit,
    killCount: () => numberIn(files.events, /^oom_kill (\d+)$/m),
    anonymousBytes: () => numberIn("memory.stat", /^(?:rss|anon) (\d+)$/m),
    async [Symbol.asyncDispose]() {
      await waitFor("the group's processes to end", async () => (await read("cgroup.procs")) === "");
      await rmdir(folder);
    },
  };
}
