import { existsSync, readdirSync, readFileSync } from "node:fs";

/** Linux reports process times in ticks of this length, regardless of the kernel's internal tick rate. */
const tickMs = 10;
const sampleIntervalMs = 300;

interface ProcessTimes {
  readonly pid: number;
  readonly parentPid: number;
  readonly ownMs: number;
  /** The processor time of the children that this process has waited for, including their descendants. */
  readonly childrenMs: number;
}

/** Undefined if the process has ended, or this is not Linux. */
function timesOf(pid: number): ProcessTimes | undefined {
  let text: string;
  try {
    text = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    return undefined;
  }
  // proc_pid_stat(5): the fields from 3 on follow the name, which may hold spaces.
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const field = (number: number): number => Number(fields[number - 3]);
  return {
    pid,
    parentPid: field(4),
    ownMs: (field(14) + field(15)) * tickMs,
    childrenMs: (field(16) + field(17)) * tickMs,
  };
}

/**
 * Measures the processor time of this process and, on Linux, of its descendants. Returns a function that ends the
 * measurement and returns the time in ms. The kernel counts a descendant only if its parent waited for it, which
 * excludes Chromium's renderers and the children of a killed supervisor. With `isSampled`, the descendants are also
 * sampled regularly, although sampling misses the time that a process uses after its last sample. The larger of the two
 * totals is used. Containers are not descendants, so they are not counted.
 */
export function measureProcessorTime({ isSampled }: { readonly isSampled: boolean }): () => number {
  const ownAtStart = process.cpuUsage();
  const awaitedMs = (): number => timesOf(process.pid)?.childrenMs ?? 0;
  const awaitedAtStartMs = awaitedMs();
  const sampledMsByPid = new Map<number, number>();
  /**
   * The processes that are not descendants of this one. Each is read only once, because reading them all for every
   * sample would use as much processor time as a test file.
   */
  const unrelatedPids = new Set<number>();
  const sample = (): void => {
    const pids = readdirSync("/proc")
      .map(Number)
      .filter((pid) => Number.isInteger(pid) && !unrelatedPids.has(pid));
    for (const { pid, parentPid, ownMs } of pids.flatMap((one) => timesOf(one) ?? [])) {
      if (parentPid === process.pid || sampledMsByPid.has(parentPid) || sampledMsByPid.has(pid))
        sampledMsByPid.set(pid, ownMs);
      else if (parentPid <= 1 || unrelatedPids.has(parentPid)) unrelatedPids.add(pid);
    }
  };
  const timer = isSampled && existsSync("/proc/self") ? setInterval(sample, sampleIntervalMs).unref() : undefined;
  return () => {
    clearInterval(timer);
    const { user, system } = process.cpuUsage(ownAtStart);
    const sampledMs = [...sampledMsByPid.values()].reduce((sum, ms) => sum + ms, 0);
    return (user + system) / 1_000 + Math.max(awaitedMs() - awaitedAtStartMs, sampledMs);
  };
}
