import { setTimeout as delay } from "node:timers/promises";
import { errorKinds, HoldfastError, must } from "@holdfast/base";
import { JobState, type JobResult } from "@holdfast/proto/offsite/v1/model";
import type { Job } from "@holdfast/proto/offsite/v1/offsite";
import type { CommandContext } from "../command.ts";
import type { Session } from "../session.ts";
import { withRetries } from "../transfer/retry.ts";
import { isOpen, jobDocument, progressText } from "./offsite-view.ts";

const pollMs = 200;
const recordIntervalMs = 2000;
const noteIntervalMs = 30_000;

/** A job that has ended. */
export type EndedJob = Job & { readonly result: JobResult };

/**
 * Shows a job's progress until it has ended, and returns it whatever its result is. On a terminal, a single line is
 * updated. Otherwise, a line is printed every 30 s. With `--json`, the output is JSON Lines. Throws `cancelled` after
 * Ctrl+C, which does not cancel the job.
 */
export async function followJob(
  session: Session,
  jobId: string,
  { output, terminal, signal }: CommandContext,
): Promise<EndedJob> {
  let [recordedAtMs, notedAtMs] = [performance.now(), performance.now()];
  try {
    for (;;) {
      const job = must(
        (await withRetries(() => session.offsite.getJob({ jobId }, { signal }), signal)).job,
        "the response has a job",
      );
      if (!isOpen(job)) return { ...job, result: must(job.result, "a finished job has a result") };
      const text = `${job.targetName}: ${progressText(job)}`;
      terminal.progress(text);
      if (performance.now() - recordedAtMs > recordIntervalMs) {
        recordedAtMs = performance.now();
        output.record({ messageType: "status", ...jobDocument(job) });
      }
      if (!terminal.isInteractive && !output.isJson && performance.now() - notedAtMs > noteIntervalMs) {
        notedAtMs = performance.now();
        output.note(text);
      }
      await delay(pollMs, undefined, { signal });
    }
  } catch (cause) {
    if (!signal.aborted) throw cause;
    throw new HoldfastError(
      "cancelled",
      "The job continues in the cluster. To stop it, run `holdfast admin offsite cancel`.",
      { cause },
    );
  } finally {
    terminal.progress("");
  }
}

/** Throws the error of a job that has failed or was cancelled. */
export function requireSuccess({ state, result }: EndedJob): void {
  if (state !== JobState.SUCCEEDED)
    throw new HoldfastError(errorKinds.find((kind) => kind === result.errorKind) ?? "internal", result.error);
}
