import { PerformanceObserver } from "node:perf_hooks";
import { setTimeout as delay } from "node:timers/promises";
import { getHeapSpaceStatistics } from "node:v8";
import { measureMemory } from "node:vm";
import { mebibyte } from "@holdfast/base";
import { releaseMemoryAfterWork, type ProcessMemory } from "../memory-release.ts";
import { systemCalls } from "./system-calls.ts";

/**
 * V8 shrinks the young generation only in a collection, and only if less than 1 MB/s was allocated since the previous
 * one. An idle server allocates in bursts, so one of several short intervals is quiet enough.
 */
const shrinking = { attemptsMax: 20, intervalMs: 50, smallBytes: 4 * mebibyte };

/** These timers do not keep the process alive. */
const sleep = (ms: number): Promise<void> => delay(ms, undefined, { ref: false });

const caches = new Set<() => void>();

/** The memory of this process. See ADR 95 for the reasons behind each step of `release`. */
export const processMemory: ProcessMemory = {
  residentBytes: () => process.memoryUsage.rss(),
  youngGenerationBytes: () =>
    getHeapSpaceStatistics().find(({ space_name }) => space_name === "new_space")?.space_size ?? 0,
  cpuMs() {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  },
  onCollection(listener) {
    const observer = new PerformanceObserver(listener);
    observer.observe({ type: "gc" });
    return () => observer.disconnect();
  },
  async release() {
    for (const dropCache of caches) dropCache();
    // The measurement starts a full collection that marks objects in the background. `gc()` would block the event loop
    // for the whole collection, and its "last-resort" flavour would also discard optimised code.
    await measureMemory({ execution: "eager" });
    // The loop runs at least once, because V8 frees the memory of dead buffers shortly after the collection.
    for (let attempt = 0; attempt < shrinking.attemptsMax; attempt++) {
      await sleep(shrinking.intervalMs);
      globalThis.gc?.({ type: "minor" });
      if (processMemory.youngGenerationBytes() <= shrinking.smallBytes) break;
    }
    // Otherwise, Linux would slowly fill the gaps that trimming leaves, in order to form huge pages again.
    systemCalls()?.allowHugePages(false);
    systemCalls()?.trimHeap();
  },
  noteGrowth: () => systemCalls()?.allowHugePages(true),
};

/** Makes this process return unused memory to the operating system after work. Call it once, after startup. */
export function startReleasingMemory(): void {
  // A failure would be a bug, and is reported as an uncaught error.
  void releaseMemoryAfterWork(processMemory, { sleep });
}

/** Calls `dropCache` before each release of memory, until the returned function is called. */
export function beforeMemoryRelease(dropCache: () => void): () => void {
  caches.add(dropCache);
  return () => void caches.delete(dropCache);
}
