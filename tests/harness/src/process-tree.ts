import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

/** Resident memory of several processes, in MiB. */
export interface Memory {
  /** The private memory of every process, plus each mapped file (such as the executable) counted once. */
  readonly mebibytes: number;
  /** The sum of what `ps` shows, which counts a program once for each process that runs it. */
  readonly rssMebibytes: number;
}

/** The parent of every process, cached because reading all processes each time would take many milliseconds. */
let parentPids = new Map<number, number>();

/** These processes and all their descendants. */
export function processTree(rootPids: readonly number[]): readonly number[] {
  const pids = readdirSync("/proc").map(Number).filter(Number.isInteger);
  parentPids = new Map(pids.map((pid) => [pid, parentPids.get(pid) ?? Number(readStat(pid)[1])]));
  const tree = pids.filter((pid) => rootPids.includes(pid));
  for (const parentPid of tree) tree.push(...pids.filter((pid) => parentPids.get(pid) === parentPid));
  return tree;
}

/**
 * Returns the processor time that a process tree has used so far, including children that have exited. The value
 * increases in steps of 10 ms.
 */
export function cpuMsOf(rootPids: readonly number[]): number {
  return cpuMsOfEach(processTree(rootPids));
}

/** Waits until a process tree uses less than a fifth of a core, because leftover work would slow down the next phase. */
export async function untilAtRest(pids: readonly number[], waitMsMax: number, periodMs = 1000): Promise<void> {
  for (let waitedMs = 0; waitedMs < waitMsMax; waitedMs += periodMs) {
    const cpuMs = cpuMsOf(pids);
    await delay(periodMs);
    if (cpuMsOf(pids) - cpuMs < periodMs / 5) return;
  }
  console.error("The cluster is still busy, so the next phase may be slower than it should be.");
}

/** Returns the processor time like `cpuMsOf`, but excludes children that are still running. */
export function cpuMsOfEach(pids: readonly number[]): number {
  const ticks = pids.flatMap((pid) => readStat(pid).slice(11, 15));
  return 10 * ticks.reduce((sum, field) => sum + Number(field), 0);
}

/** Returns the processor time that the main threads of these processes have used so far. */
export function mainThreadCpuMsOf(pids: readonly number[]): number {
  const ticks = pids.flatMap((pid) => readStat(pid, `task/${pid}/stat`).slice(11, 13));
  return 10 * ticks.reduce((sum, field) => sum + Number(field), 0);
}

/**
 * Returns the memory that a process tree uses. Unlike the proportional set size (PSS), this figure does not shrink when
 * an unrelated process runs the same executable.
 */
export function memoryOf(rootPids: readonly number[]): Memory {
  let [ownKibibytes, rssKibibytes] = [0, 0];
  const filesKibibytes = new Map<string, number>();
  for (const pid of processTree(rootPids)) {
    const mapped = new Map<string, number>();
    const mappings = /^\w+-\w+ \S+ \w+ (\S+ \d+)[^]*?^Rss: +(\d+)[^]*?^Anonymous: +(\d+)/gm;
    for (const [, file = "", rss, anonymous] of readProcessFile(pid, "smaps").matchAll(mappings)) {
      rssKibibytes += Number(rss);
      ownKibibytes += Number(anonymous);
      mapped.set(file, (mapped.get(file) ?? 0) + Number(rss) - Number(anonymous));
    }
    for (const [file, size] of mapped) filesKibibytes.set(file, Math.max(size, filesKibibytes.get(file) ?? 0));
  }
  const kibibytes = [...filesKibibytes.values()].reduce((sum, size) => sum + size, ownKibibytes);
  return { mebibytes: kibibytes / 1024, rssMebibytes: rssKibibytes / 1024 };
}

/** Returns the number of files and sockets that these processes have open. They must be running. */
export function openFileCountOf(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + readdirSync(`/proc/${pid}/fd`).length, 0);
}

/** The fields of `/proc/PID/stat` that follow the program's name. */
function readStat(pid: number, name = "stat"): readonly string[] {
  const stat = readProcessFile(pid, name);
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

function readProcessFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "latin1");
  } catch {
    // The process has ended.
    return "";
  }
}
