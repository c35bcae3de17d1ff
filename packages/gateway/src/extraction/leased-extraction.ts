import { create } from "@bufbuild/protobuf";
import {
  encodePhrase,
  errorKinds,
  errorMessageOf,
  gatewayActor,
  isHoldfastError,
  minuteMs,
  must,
  secondMs,
  stackOf,
  type HoldfastError,
} from "@holdfast/base";
import type { ExtractionOrder } from "@holdfast/proto/extraction/v1/job";
import { ExtractionProgressSchema, ExtractionState, ExtractionStateSchema } from "@holdfast/proto/extraction/v1/model";
import { ReportExtractionSchema, type GetNextExtractionResponse } from "@holdfast/proto/master/v1/extractions";
import { messageOf, plainOf } from "@holdfast/proto/plain";
import { linkAbort } from "@holdfast/runtime";
import type { Caller } from "../fs/caller.ts";
import { withLongRetries, type RequestScope } from "../fs/ports.ts";
import { newRequestId } from "../fs/request-id.ts";
import { Requester } from "../fs/requester.ts";
import { memoryLimitsFor } from "./core/memory-limits.ts";
import type { Attempt, ExtractionDeps, Status } from "./deps.ts";
import { extractArchives } from "./extract-archives.ts";
import { explainFailure, signedOut } from "./failures.ts";

const renewIntervalMs = secondMs / 2;
/** The work stops if no leader has confirmed the lease for this long. By then, another gateway may be running it. */
const unconfirmedMsMax = minuteMs;
/** How long a stopping gateway tries to hand an extraction back. */
const handBackMsMax = 2 * secondMs;
/** The longest time for which an extraction keeps the event loop busy, apart from a single step. */
const sliceMs = 8;

/** The state in which an attempt leaves its extraction. */
interface Ending {
  readonly state: ExtractionState;
  readonly failure?: HoldfastError;
}

const handedBack: Ending = { state: ExtractionState.WAITING };

/** Runs an extraction that this gateway has claimed, and keeps its lease. */
export class LeasedExtraction {
  readonly #deps: ExtractionDeps;
  readonly #claim: GetNextExtractionResponse;
  readonly #order: ExtractionOrder;
  readonly #leaseId: string;
  readonly #status: Status;
  readonly #work: ReturnType<typeof linkAbort>;
  /** Why the work was stopped from outside. */
  #stopReason: Ending | undefined;

  constructor(deps: ExtractionDeps, claim: GetNextExtractionResponse, leaseId: string) {
    this.#deps = deps;
    this.#claim = claim;
    this.#order = must(claim.order, "a claimed extraction has an order");
    this.#leaseId = leaseId;
    const progress = plainOf(ExtractionProgressSchema, claim.progress ?? create(ExtractionProgressSchema));
    this.#status = { state: ExtractionState.CHECKING, progress: { ...progress, fraction: 0 }, notices: [] };
    this.#work = linkAbort(deps.signal);
  }

  /** Resolves when the work has stopped and the leader has been told. It never rejects. */
  async run(): Promise<void> {
    const { logger, timers, signal } = this.#deps;
    const fields = { extractionId: String(this.#claim.extractionId) };
    logger.info("extraction.started", fields);
    const keeping = this.#keepLease();
    const ending = await this.#extract().catch((error: unknown): Ending => {
      if (this.#work.signal.aborted) return this.#stopReason ?? handedBack;
      if (!isHoldfastError(error)) logger.error("extraction.crashed", { ...fields, stack: stackOf(error) });
      return { state: ExtractionState.FAILED, failure: explainFailure(error) };
    });
    this.#work.abort();
    this.#work.release();
    await keeping;
    const state = ExtractionStateSchema.value[ending.state]?.localName;
    logger.info("extraction.ended", { ...fields, state, kind: ending.failure?.kind });
    const deadline = new AbortController();
    const timer = timers.after(handBackMsMax, () => deadline.abort());
    // If the leader does not learn of the end, the lease expires, and the next attempt finds the files in place.
    await this.#send(ending, signal.aborted ? deadline.signal : signal).catch((error: unknown) =>
      logger.info("extraction.end_not_recorded", { ...fields, reason: errorMessageOf(error) }),
    );
    timer.cancel();
  }

  async #extract(): Promise<Ending> {
    const { masters, clock, timers, files, startHash } = this.#deps;
    const { signal } = this.#work;
    const caller = await this.#findCaller();
    if (caller === undefined) return { state: ExtractionState.FAILED, failure: signedOut() };
    let yieldAtMs = 0;
    const attempt: Attempt = {
      order: this.#order,
      startedAtMs: Number(this.#claim.startedAtMs),
      status: this.#status,
      limits: memoryLimitsFor(this.#deps.config.memoryLimitBytes),
      startHash,
      scope: () => this.#scope(),
      files: () => files(caller, this.#scope()),
      requester: () => new Requester(masters, caller, this.#scope()),
      yieldToOthers() {
        if (clock.monotonicMs() < yieldAtMs && !signal.aborted) return undefined;
        return timers.sleep(0, signal).then(() => void (yieldAtMs = clock.monotonicMs() + sliceMs));
      },
      report: () => this.#renew(),
    };
    await extractArchives(attempt, timers);
    return { state: ExtractionState.DONE };
  }

  async #keepLease(): Promise<void> {
    const { clock, timers } = this.#deps;
    const { signal } = this.#work;
    let confirmedAtMs = clock.monotonicMs();
    while (!signal.aborted)
      try {
        await timers.sleep(renewIntervalMs, signal);
        await this.#renew();
        confirmedAtMs = clock.monotonicMs();
      } catch (error) {
        if (!isHoldfastError(error) || clock.monotonicMs() - confirmedAtMs > unconfirmedMsMax) this.#stop(handedBack);
      }
  }

  /** Reports the progress, and stops the work if it was cancelled or its credential no longer gives access. */
  async #renew(): Promise<void> {
    if ((await this.#findCaller()) === undefined)
      return this.#stop({ state: ExtractionState.FAILED, failure: signedOut() });
    const isCancelled = await this.#send({ state: this.#status.state }, this.#work.signal).catch((error: unknown) => {
      if (isHoldfastError(error, "precondition")) this.#stop(handedBack);
      throw error;
    });
    if (isCancelled) this.#stop({ state: ExtractionState.CANCELLED });
  }

  #stop(reason: Ending): void {
    this.#stopReason ??= reason;
    this.#work.abort();
  }

  /** Returns whether the extraction has been cancelled. */
  async #send({ state, failure }: Ending, signal: AbortSignal): Promise<boolean> {
    const { masters, config, random } = this.#deps;
    const { progress, notices } = this.#status;
    const report = {
      state,
      // The fraction is stored with 32 bits.
      progress: { ...progress, fraction: Math.fround(state === ExtractionState.DONE ? 1 : progress.fraction) },
      notices: state === this.#status.state ? [] : notices,
      failure: failure && {
        kind: errorKinds.indexOf(failure.kind) + 1,
        message: failure.message,
        phraseJson: encodePhrase(failure.phrase),
      },
    };
    const lease = { extractionId: this.#claim.extractionId, leaseId: this.#leaseId };
    const value = messageOf(ReportExtractionSchema, { ...lease, report });
    const options = { requestId: newRequestId(random), actor: gatewayActor(config.name), signal };
    const { outcome } = await masters.execute({ case: "reportExtraction", value }, options);
    return outcome?.isExtractionCancelled === true;
  }

  async #findCaller(): Promise<Caller | undefined> {
    const credential = must(this.#order.credential, "an extraction has a credential");
    const caller = await this.#deps.sessions.findCaller(credential, this.#scope());
    return caller?.userId === this.#order.userId ? caller : undefined;
  }

  #scope(): RequestScope {
    const actionId = Number(this.#order.credential?.actionId);
    return withLongRetries({ requestId: newRequestId(this.#deps.random), signal: this.#work.signal, actionId });
  }
}
