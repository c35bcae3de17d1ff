import { create } from "@bufbuild/protobuf";
import { isHoldfastError } from "@holdfast/base";
import { ReportFailedRequestsRequestSchema } from "@holdfast/proto/history/v1/history";
import type { Random, Timers } from "@holdfast/runtime";
import type { Masters } from "./fs/ports.ts";
import { newRequestId } from "./fs/request-id.ts";

interface FailureReporterDeps {
  readonly masters: Pick<Masters, "history">;
  readonly timers: Timers;
  readonly random: Random;
}

/** Failures are collected for this long and then sent in one report. */
const delayMs = 1000;

/**
 * Reports the number of failed requests at this gateway to the leader, for the cluster's history. It sends nothing
 * while all requests succeed.
 */
export class FailureReporter {
  readonly #deps: FailureReporterDeps;
  readonly #stopping = new AbortController();
  #count = 0;
  #running: Promise<void> | undefined;

  constructor(deps: FailureReporterDeps) {
    this.#deps = deps;
  }

  noteFailure(): void {
    this.#count += 1;
    this.#running ??= this.#report().finally(() => (this.#running = undefined));
  }

  /** Stops reporting. Failures that have not been reported yet are lost. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  async #report(): Promise<void> {
    const { masters, timers, random } = this.#deps;
    const { signal } = this.#stopping;
    // A report is resent with the same id and count until the leader answers, so that the leader counts its failures
    // only once.
    let unanswered: { readonly reportId: string; readonly count: number } | undefined;
    while (this.#count > 0 && !signal.aborted) {
      try {
        await timers.sleep(delayMs, signal);
        unanswered ??= { reportId: newRequestId(random), count: this.#count };
        const request = create(ReportFailedRequestsRequestSchema, unanswered);
        await masters.history.reportFailedRequests(request, { requestId: unanswered.reportId, signal });
        this.#count -= unanswered.count;
        unanswered = undefined;
      } catch (error) {
        // Most failures occur because there is no leader, so the report is retried until a new leader accepts it.
        if (!isHoldfastError(error)) throw error;
      }
    }
  }
}
