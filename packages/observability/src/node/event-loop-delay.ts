import { monitorEventLoopDelay } from "node:perf_hooks";
import { durationHistogram } from "../duration-histogram.ts";
import type { Metrics } from "../metrics.ts";

const intervalMs = 1000;
/**
 * Each sample wakes the process, and a delay can look shorter by this much. `samplePerIteration` needs no timer, but
 * Node 26.10 then misses what blocks in a callback of I/O.
 */
const resolutionMs = 50;

/**
 * Measures the longest delay of the event loop in each second, which shows whether something blocks the process.
 * Returns a function that stops it.
 */
export function measureEventLoopDelay(metrics: Metrics): () => void {
  const delays = durationHistogram(metrics, {
    name: "holdfast_process_event_loop_delay_seconds",
    help: "Longest delay of the event loop in each second, too low by up to 50 ms",
  });
  const monitor = monitorEventLoopDelay({ resolution: resolutionMs });
  monitor.enable();
  const timer = setInterval(() => {
    // In nanoseconds; includes the interval of the monitor's own timer.
    delays.observe(Math.max(0, monitor.max / 1e6 - resolutionMs));
    monitor.reset();
  }, intervalMs);
  timer.unref();
  return () => {
    clearInterval(timer);
    monitor.disable();
  };
}
