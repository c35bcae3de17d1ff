import { readFileSync } from "node:fs";
import { parentPort, workerData } from "node:worker_threads";

/**
 * This thread measures the processes that `MemoryGuard` sends it, and kills those that break the budget. It imports no
 * project code and is written in plain JavaScript, so that Node does not have to load its TypeScript parser.
 */
const port = parentPort;
if (port === null) throw new Error("This module is started as a worker thread.");
const { totalBytes, processBytesMax, freeBytesMin, limitBytes, statFile } = workerData;

/** These three values must match memory-guard.ts. */
const cells = { rank: 0, verdict: 1 };
const verdicts = { overLimit: 1, displaced: 2 };
const releasedRank = -1;

/** The next measurement comes before processes that allocate at this rate can reach a limit. */
const growthBytesPerMs = 4 * 1024 * 1024;
const intervalMs = { min: 10, max: 200 };
/** The rows of `memory.stat` that the kernel cannot reclaim, in cgroup v1 and in cgroup v2. */
const unreclaimable = {
  version1: /^total_(?:rss|shmem) (\d+)$/gm,
  version2: /^(?:anon|shmem|sock|kernel_stack|pagetables|slab_unreclaimable) (\d+)$/gm,
};

let watched = [];
let timer;

/** Returns an empty string for a file that this system lacks, or that belongs to a process that has just ended. */
function read(file) {
  try {
    return readFileSync(file, "latin1");
  } catch {
    // ENOENT and ESRCH are expected, and no other error may stop the measurements.
    return "";
  }
}

function sum(numbers) {
  return numbers.reduce((total, number) => total + number, 0);
}

function sumOfMatches(text, pattern) {
  return sum([...text.matchAll(pattern)].map(([, digits]) => Number(digits)));
}

function withDescendants(pid) {
  const children = read(`/proc/${pid}/task/${pid}/children`).match(/\d+/g) ?? [];
  return [pid, ...children.map(Number).flatMap(withDescendants)];
}

/** Program code is not counted, because processes share it and the kernel can reclaim it. */
function privateBytesOf(pid) {
  return sumOfMatches(read(`/proc/${pid}/status`), /^(?:RssAnon|RssShmem|VmSwap):\s+(\d+) kB$/gm) * 1024;
}

/** Returns how much more memory the machine and the control group can provide. */
function freeBytes() {
  const onMachine = Number(/^MemAvailable:\s+(\d+) kB$/m.exec(read("/proc/meminfo"))?.[1] ?? Infinity) * 1024;
  if (statFile === undefined) return onMachine;
  const stat = read(statFile);
  const rows = stat.includes("total_rss") ? unreclaimable.version1 : unreclaimable.version2;
  return Math.min(onMachine, limitBytes - sumOfMatches(stat, rows));
}

function kill({ shared, pids }, verdict) {
  Atomics.store(shared, cells.verdict, verdict);
  for (const pid of pids) {
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // The process has already ended.
    }
  }
}

/** Kills processes until the rest fit. Returns the distance to the nearest limit, in bytes. */
function enforce() {
  const processes = watched.map(({ pid, shared }) => {
    const pids = withDescendants(pid);
    return { shared, pids, bytes: sum(pids.map(privateBytesOf)), rank: Atomics.load(shared, cells.rank) };
  });
  const bytesOf = (some) => sum(some.map(({ bytes }) => bytes));
  for (const each of processes) if (each.bytes > processBytesMax) kill(each, verdicts.overLimit);
  const living = processes.filter(({ shared }) => Atomics.load(shared, cells.verdict) === 0);
  // The memory of killed processes counts as free, because the kernel is about to release it.
  const dyingBytes = bytesOf(processes) - bytesOf(living);
  let spareBytes = Math.min(totalBytes - bytesOf(living), freeBytes() + dyingBytes - freeBytesMin);
  for (const each of living.toSorted((left, right) => left.rank - right.rank || right.bytes - left.bytes)) {
    if (spareBytes >= 0) break;
    kill(each, verdicts.displaced);
    spareBytes += each.bytes;
  }
  return Math.min(spareBytes, ...living.map(({ bytes }) => processBytesMax - bytes));
}

function check() {
  clearTimeout(timer);
  watched = watched.filter(({ shared }) => Atomics.load(shared, cells.rank) !== releasedRank);
  timer = setTimeout(check, Math.max(intervalMs.min, Math.min(intervalMs.max, enforce() / growthBytesPerMs)));
}

port.on("message", (added) => {
  watched.push(added);
  check();
});
