import { HoldfastError } from "@holdfast/base";
import type { CommandContext } from "./command.ts";
import { pause, withRetries } from "./transfer/retry.ts";

/** A small job ends almost immediately, so the pauses between polls start short and then grow. */
const pollMsMin = 20;

/** The jobs of one kind, both for `--json` and as a table. */
export interface JobListing {
  readonly documents: readonly unknown[];
  readonly table: string;
}

/** Work that runs on the server, and that continues if the command is interrupted. */
export interface ServerJob<State> {
  /** Requests the current state. The request is retried after temporary errors. */
  read(): Promise<State>;
  /** Returns the progress line for a job that is still running, or undefined if the job has ended. */
  progressOf(state: State): string | undefined;
  /** The longest pause between two polls. */
  readonly pollMsMax: number;
  /** Tells a user who has pressed Ctrl+C that the job continues, and how to stop it. */
  readonly interruptionMessage: string;
}

/** Shows a job's progress until it has ended, and returns its last state. Throws `cancelled` after Ctrl+C. */
export async function awaitServerJob<State>(
  job: ServerJob<State>,
  { terminal, signal }: CommandContext,
): Promise<State> {
  try {
    for (let pauseMs = pollMsMin; ; pauseMs = Math.min(2 * pauseMs, job.pollMsMax)) {
      const state = await withRetries(() => job.read(), signal);
      const progress = job.progressOf(state);
      if (progress === undefined) return state;
      terminal.progress(progress);
      await pause(pauseMs, signal);
    }
  } catch (cause) {
    if (!signal.aborted) throw cause;
    throw new HoldfastError("cancelled", job.interruptionMessage, { cause });
  } finally {
    terminal.progress("");
  }
}
