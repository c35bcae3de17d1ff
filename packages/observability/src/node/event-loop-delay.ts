import { monitorEventLoopDelay, performance } from "node:perf_hooks";
import { untilNextMultipleMs } from "@holdfast/runtime";
import { durationHistogram } from "../duration-histogram.ts";
import type { Metrics } from "../metrics.ts";

const intervalMs = 1000;
/**
 * Each sample wakes the process, and a delay can look shorter by this much. `samplePerIteration` needs no timer, but
 * Node 26.10 then misses what blocks in a callback of I/O.
 */
const resolutionMs = 50;
/** Samples are taken for so long after a busy second. */
const samplingMs = 10_000;

/** All roles of a process share its event loop, and so one monitor. */
const observers = new Set<(delayMs: number) => void>();
let stopMonitor = (): void => undefined;

/**
 * Measures the longest delay of the event loop in each second, which shows whether something blocks the process.
 * Returns a function that stops it.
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
 * Samples are taken only while the process is busy: in a second with less work than the resolution they would show no
 * delay. Otherwise the delay is that of the timer of each second.
 */
function startMonitor(): () => void {
  const monitor = monitorEventLoopDelay({ resolution: resolutionMs });
  let activeMs = performance.eventLoopUtilization().active;
  let busyAtMs = performance.now();
  monitor.enable();
  const plan = (): NodeJS.Timeout => {
    const waitMs = untilNextMultipleMs(performance.now(), intervalMs);
    return setTimeout(endSecond, waitMs, performance.now() + waitMs).unref();
  };
  const endSecond = (dueAtMs: number): void => {
    const nowMs = performance.now();
    // The monitor counts nanoseconds, and includes the interval of its own timer.
    const delayMs = Math.max(0, monitor.max / 1e6 - resolutionMs, nowMs - dueAtMs);
    for (const observe of observers) observe(delayMs);
    monitor.reset();
    const { active } = performance.eventLoopUtilization();
    if (active - activeMs >= resolutionMs) busyAtMs = nowMs;
    activeMs = active;
    if (nowMs - busyAtMs < samplingMs) monitor.enable();
    else monitor.disable();
    timer = plan();
  };
  let timer = plan();
  return () => {
    clearTimeout(timer);
    monitor.disable();
  };
}
