import { create } from "@bufbuild/protobuf";
import { encodePhrase, isHoldfastError, must, stackOf, type HoldfastError } from "@holdfast/base";
import { ExtractionProgressSchema, ExtractionState } from "@holdfast/proto/extraction/v1/model";
import {
  GetExtractionOrderRequestSchema,
  type GetExtractionOrderResponse,
} from "@holdfast/proto/master/v1/extractions";
import { plainOf } from "@holdfast/proto/plain";
import { errorKindToWire } from "@holdfast/rpc";
import { linkAbort } from "@holdfast/runtime";
import { withLongRetries } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { Requester } from "../fs/requester.ts";
import type { JobResult, RunningJob } from "../jobs/worker.ts";
import { memoryLimitsFor } from "./core/memory-limits.ts";
import type { Attempt, ExtractionDeps, Status } from "./deps.ts";
import { extractArchives } from "./extract-archives.ts";
import { explainFailure, signedOut } from "./failures.ts";

/** The longest time for which an extraction keeps the event loop busy, apart from a single step. */
const sliceMs = 8;
const origin = { protocol: "extraction" } as const;

/** Implements `JobWorker.run` for extractions. A failure may name files, so it is reported to the user and not thrown. */
export async function runExtraction(deps: ExtractionDeps, job: RunningJob): Promise<JobResult> {
  const { masters, logger } = deps;
  const { leaseId, signal } = job;
  const request = create(GetExtractionOrderRequestSchema, { leaseId });
  const stored = await masters.queries.getExtractionOrder(request, { signal });
  const fields = { extractionId: String(stored.extractionId) };
  logger.info("extraction.started", fields);
  const progress = plainOf(ExtractionProgressSchema, stored.progress ?? create(ExtractionProgressSchema));
  const status: Status = { state: ExtractionState.CHECKING, progress: { ...progress, fraction: 0 }, notices: [] };
  const failure = await extractAsUser(deps, job, stored, status).catch((error: unknown) => {
    if (signal.aborted) throw error;
    if (!isHoldfastError(error)) logger.error("extraction.crashed", { ...fields, stack: stackOf(error) });
    return explainFailure(error);
  });
  logger.info("extraction.ended", { ...fields, kind: failure?.kind });
  if (failure === undefined)
    return { report: { ...status, state: ExtractionState.DONE, progress: { ...status.progress, fraction: 1 } } };
  const { kind, message, phrase } = failure;
  const detail = { kind: errorKindToWire(kind), message, phraseJson: encodePhrase(phrase) };
  return { report: { ...reportOf(status), state: ExtractionState.FAILED, failure: detail } };
}

/** Extracts the archives with the order's credential. Returns an error if that credential no longer gives access. */
async function extractAsUser(
  { config, masters, sessions, files, startHash, clock, timers, random }: ExtractionDeps,
  job: RunningJob,
  stored: GetExtractionOrderResponse,
  status: Status,
): Promise<HoldfastError | undefined> {
  const order = must(stored.order, "an extraction has an order");
  const credential = must(order.credential, "an extraction has a credential");
  // The job's signal does not outlive this extraction, so the link need not be released.
  const { signal, abort } = linkAbort(job.signal);
  const scope = () =>
    withLongRetries({ requestId: newRequestId(random), signal, actionId: Number(credential.actionId), origin });
  const caller = await sessions.findCaller(credential, scope());
  if (caller?.userId !== order.userId) return signedOut();
  job.trackProgress(async () => {
    if (signal.aborted) return reportOf(status);
    if ((await sessions.findCaller(credential, scope()))?.userId !== order.userId) abort();
    return { ...reportOf(status), notices: [] };
  });
  let yieldAtMs = 0;
  const attempt: Attempt = {
    order,
    startedAtMs: Number(stored.startedAtMs),
    status,
    limits: memoryLimitsFor(config.memoryLimitBytes),
    startHash,
    scope,
    files: () => files(caller, scope()),
    requester: () => new Requester(masters, caller, scope()),
    yieldToOthers() {
      if (clock.monotonicMs() < yieldAtMs && !signal.aborted) return undefined;
      return timers.sleep(0, signal).then(() => void (yieldAtMs = clock.monotonicMs() + sliceMs));
    },
    report: () => job.saveProgress(),
  };
  try {
    await extractArchives(attempt, timers);
    return undefined;
  } catch (error) {
    if (signal.aborted && !job.signal.aborted) return signedOut();
    throw error;
  }
}

function reportOf(status: Status): Status {
  // The fraction is stored with 32 bits.
  return { ...status, progress: { ...status.progress, fraction: Math.fround(status.progress.fraction) } };
}
