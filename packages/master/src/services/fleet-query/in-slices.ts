import type { FleetRead } from "./fleet-read.ts";

/**
 * Runs a generator to completion and pauses after each step, so that heartbeats and Raft proposals are not delayed.
 * Throws if the signal is aborted.
 */
export async function inSlices<T>(
  steps: Generator<undefined, T, undefined>,
  { pause, signal }: Pick<FleetRead, "pause" | "signal">,
): Promise<T> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    await pause();
    signal.throwIfAborted();
  }
}
