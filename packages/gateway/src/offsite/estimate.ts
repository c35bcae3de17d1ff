import { secondMs } from "@holdfast/base";
import type { JobProgress } from "@holdfast/proto/offsite/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import type { JobStatus } from "./job-order.ts";

/** Data is uploaded in large objects, so a shorter window would make the rate jump between 0 and a high value. */
const windowMs = 300 * secondMs;
const measuredMsMin = 2 * secondMs;

/** Estimates the speed and the remaining time of a job from the recent progress of its current phase. */
export class Estimate {
  #samples: readonly (JobStatus & { readonly atMs: number })[] = [];

  /** Records a status at a monotonic time, and returns the progress to report. */
  update(status: JobStatus, atMs: number): PlainOf<JobProgress> {
    const { phase, doneBytes, totalBytes } = status;
    const earlier = this.#samples.filter(
      (old) => old.phase === phase && old.doneBytes <= doneBytes && atMs - old.atMs <= windowMs,
    );
    this.#samples = [...earlier, { ...status, atMs }];
    const [first] = earlier;
    if (first === undefined || atMs - first.atMs < measuredMsMin || doneBytes === first.doneBytes)
      return { phase, doneBytes, totalBytes };
    const bytesPerMs = (doneBytes - first.doneBytes) / (atMs - first.atMs);
    const remainingMs =
      totalBytes === undefined ? undefined : Math.round(Math.max(0, totalBytes - doneBytes) / bytesPerMs);
    return { phase, doneBytes, totalBytes, bytesPerSecond: Math.round(bytesPerMs * secondMs), remainingMs };
  }
}
