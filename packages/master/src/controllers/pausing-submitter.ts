import type { Clock, Timers } from "@holdfast/runtime";
import type { Submitter } from "../application/submission.ts";

const pauseMsMax = 1000;

export interface PausingSubmitterOptions {
  readonly submitter: Submitter;
  readonly clock: Clock;
  readonly timers: Timers;
}

/**
 * Creates a submitter for long background work, such as freeing a hundred thousand files. After each submission it
 * pauses for as long as the submission took, up to a second, which leaves time for other commands.
 */
export function createPausingSubmitter({ submitter, clock, timers }: PausingSubmitterOptions): Submitter {
  return {
    submit: async (submission) => {
      const startedAtMs = clock.monotonicMs();
      const result = await submitter.submit(submission);
      await timers.sleep(Math.min(pauseMsMax, clock.monotonicMs() - startedAtMs));
      return result;
    },
  };
}
