import { writeFile } from "node:fs/promises";
import { Session } from "node:inspector/promises";
import { monitorEventLoopDelay, PerformanceObserver } from "node:perf_hooks";

/** Requests from the parent process. */
export interface ProbeQuestion {
  readonly probe: "restart" | "read" | "profile" | "collect";
  /** Only for "profile": output file and duration. */
  readonly path?: string;
  readonly forMs?: number;
}

/** Measurements since the last "restart". */
export interface ProbeAnswer {
  /** CPU time of all threads. */
  readonly cpuMs: number;
  readonly wallMs: number;
  readonly heapUsedBytes: number;
  readonly heapTotalBytes: number;
  readonly externalBytes: number;
  /** Delay of timers: maximum and 99th percentile. */
  readonly stallMsMax: number;
  readonly stallMsP99: number;
  /** The longest pause of the garbage collector; it is part of the stall. */
  readonly collectionMsMax: number;
}

// Loaded with `node --import` before an unmodified `main.ts`. Answers requests of the parent process.
const resolutionMs = 5;
const delays = monitorEventLoopDelay({ resolution: resolutionMs });
delays.enable();
let collectionMsMax = 0;
new PerformanceObserver((list) => {
  for (const entry of list.getEntries()) collectionMsMax = Math.max(collectionMsMax, entry.duration);
}).observe({ entryTypes: ["gc"] });
let from = { cpu: process.cpuUsage(), atMs: performance.now() };

process.on("message", (question: ProbeQuestion) => {
  if (question.probe === "restart") {
    delays.reset();
    collectionMsMax = 0;
    from = { cpu: process.cpuUsage(), atMs: performance.now() };
  }
  if (question.probe === "collect") globalThis.gc?.();
  if (question.probe === "read") process.send?.(read());
  if (question.probe === "profile") void profile(question.path ?? "", question.forMs ?? 0);
});
// The channel must not keep the process running.
process.channel?.unref();

function read(): ProbeAnswer {
  const { user, system } = process.cpuUsage(from.cpu);
  const memory = process.memoryUsage();
  return {
    cpuMs: (user + system) / 1000,
    wallMs: performance.now() - from.atMs,
    heapUsedBytes: memory.heapUsed,
    heapTotalBytes: memory.heapTotal,
    externalBytes: memory.external,
    stallMsMax: Math.max(0, delays.max / 1e6 - resolutionMs),
    stallMsP99: Math.max(0, delays.percentile(99) / 1e6 - resolutionMs),
    collectionMsMax,
  };
}

async function profile(path: string, forMs: number): Promise<void> {
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.start");
  await new Promise((resolve) => setTimeout(resolve, forMs));
  const result = await session.post("Profiler.stop");
  session.disconnect();
  await writeFile(path, JSON.stringify(result.profile));
}
