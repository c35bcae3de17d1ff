import { monitorEventLoopDelay, performance } from "node:perf_hooks";
import { untilNextMultipleMs } from "@holdfast/runtime";
import { backgroundInterval, processRest } from "@holdfast/runtime/node";
import { durationHistogram } from "../duration-histogram.ts";
import type { Metrics } from "../metrics.ts";

const intervalMs = 1000;
/**
 * The sampling interval. A shorter interval wakes the process more often, and a longer one underestimates delays more.
 * Node's `samplePerIteration` option would need no timer, but in Node 26.10 it misses delays inside I/O callbacks.
 */
const resolutionMs = 50;
/** Sampling continues for this long after the process was last busy. */
const samplingMs = 10_000;

/** All roles in a process share one event loop, so they also share one monitor. */
const observers = new Set<(delayMs: number) => void>();
let stopMonitor = (): void => undefined;

/**
 * Measures the longest delay of the event loop in each second, which shows whether something blocks the process.
 * Returns a function that stops the measurement.
 */
export function measureEventLoopDelay(metrics: Metrics): () => void {
  const delays = durationHistogram(metrics, {
    name: "holdfast_process_event_loop_delay_seconds",
    help: "Longest delay of the event loop in each second, too low by up to 50 ms; equal for all roles of one process",
  });
  const observe = (delayMs: number): void => delays.observe(delayMs);
  if (observers.size === 0) stopMonitor = startMonitor();
  observers.add(observe);
  return () => {
    if (observers.delete(observe) && observers.size === 0) stopMonitor();
  };
}

/**
 * Reports the longest delay to the observers once a second, or once a minute at rest. Sampling is paused while the
 * process is idle, because no delay can be measured if the process is busy for less than `resolutionMs` per second. While
 * sampling is paused, the monitor reports how late its one-second timer fired instead.
 */
function startMonitor(): () => void {
  const monitor = monitorEventLoopDelay({ resolution: resolutionMs });
  let activeMs = performance.eventLoopUtilization().active;
  let busyAtMs = performance.now();
  const nextReportAtMs = (nowMs: number): number =>
    processRest.isResting ? Infinity : nowMs + untilNextMultipleMs(nowMs, intervalMs);
  let dueAtMs = nextReportAtMs(busyAtMs);
  monitor.enable();
  const timer = backgroundInterval(intervalMs, () => {
    const nowMs = performance.now();
    // The monitor counts nanoseconds, and includes the interval of its own timer.
    const delayMs = Math.max(0, monitor.max / 1e6 - resolutionMs, nowMs - dueAtMs);
    dueAtMs = nextReportAtMs(nowMs);
    for (const observe of observers) observe(delayMs);
    monitor.reset();
    const { active } = performance.eventLoopUtilization();
    if (active - activeMs >= resolutionMs) busyAtMs = nowMs;
    activeMs = active;
    if (nowMs - busyAtMs < samplingMs && !processRest.isResting) monitor.enable();
    else monitor.disable();
  });
  return () => {
    timer.cancel();
    monitor.disable();
  };
}
