import { create } from "@bufbuild/protobuf";
import { errorMessageOf, ignoringKinds, isHoldfastError, secondMs } from "@holdfast/base";
import { ClaimJobRequestSchema, GetOffsiteStateRequestSchema } from "@holdfast/proto/master/v1/offsite";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import { JobKind } from "@holdfast/proto/offsite/v1/model";
import type { ChangeFeed } from "../fs/feed/change-feed.ts";
import { newRequestId } from "../fs/request-id.ts";
import type { CommandFields, Requester } from "../fs/requester.ts";
import type { OffsiteDeps } from "./deps.ts";
import type { OffsiteWorker } from "./job-order.ts";
import type { Targets } from "./targets.ts";

const retryMs = 2 * secondMs;

/**
 * A gateway's part in off-site backups (ADR 98). It claims a job whenever the change feed says that one may be waiting.
 * Everything else is loaded on first use, so that a cluster without targets pays only for this class.
 */
export class Offsite {
  readonly #deps: OffsiteDeps;
  readonly #jobs = new Set<Promise<void>>();
  readonly #begun: Promise<void> | undefined;
  #claiming: Promise<void> | undefined;
  #isClaimDue = false;
  /** Whether a backup that any gateway could run has failed here. If so, the others may claim the next job first. */
  #hasFailed = false;

  constructor({ feed, ...deps }: OffsiteDeps & { readonly feed: ChangeFeed }) {
    this.#deps = deps;
    const worker = deps.offsiteWorker;
    if (worker === undefined) return;
    feed.listen((message) => mayHaveJob(message) && this.#wake(worker));
    this.#begun = feed.whenReady(deps.signal).then(() => this.#wake(worker), ignoringKinds("cancelled", "unavailable"));
  }

  /** Returns the operations that add and change targets. */
  async targets(): Promise<Targets> {
    return new (await import("./targets.ts")).Targets(this.#deps);
  }

  /** Creates a job for an administrator, and returns its id. Errors: those of `StartOffsiteJob`. */
  async startJob({ execute }: Pick<Requester, "execute">, job: CommandFields<"startOffsiteJob">): Promise<string> {
    const jobId = newRequestId(this.#deps.random);
    await execute("startOffsiteJob", { ...job, jobId });
    return jobId;
  }

  /** Encrypts the secrets of all targets with the newest key. */
  async reencrypt(signal: AbortSignal): Promise<void> {
    const { masters, offsiteWorker } = this.#deps;
    if (offsiteWorker === undefined) return;
    const state = await masters.offsite.getOffsiteState(create(GetOffsiteStateRequestSchema), { signal });
    for (const target of state.storedTargets)
      await (await import("./secrets.ts")).reencrypt(this.#deps, target, signal);
  }

  /** Resolves when all jobs have been handed back to the leader. Abort the signal first. */
  async stopped(): Promise<void> {
    await this.#begun;
    await this.#claiming;
    await Promise.all(this.#jobs);
  }

  #wake(worker: OffsiteWorker): void {
    this.#isClaimDue = true;
    if (!this.#deps.signal.aborted) this.#claiming ??= this.#claimAll(worker);
  }

  async #claimAll(worker: OffsiteWorker): Promise<void> {
    const { timers, random, logger, signal } = this.#deps;
    let leaseId = newRequestId(random);
    do {
      if (this.#hasFailed) await timers.sleep(retryMs, signal).catch(ignoringKinds("cancelled"));
      this.#isClaimDue = false;
      try {
        if (await this.#claim(worker, leaseId)) this.#isClaimDue = true;
        leaseId = newRequestId(random);
      } catch (error) {
        if (!isHoldfastError(error)) throw error;
        if (signal.aborted) break;
        // The claim may have succeeded, so it is repeated with the same lease id.
        logger.info("offsite.claim_postponed", { reason: errorMessageOf(error) });
        this.#isClaimDue = true;
        await timers.sleep(retryMs, signal).catch(ignoringKinds("cancelled"));
      }
    } while (this.#isClaimDue && !signal.aborted);
    this.#claiming = undefined;
  }

  /** Claims one job and starts it. Returns whether there was one. */
  async #claim(worker: OffsiteWorker, leaseId: string): Promise<boolean> {
    const { masters, signal } = this.#deps;
    const request = create(ClaimJobRequestSchema, { machine: worker.machineName(), leaseId });
    const claim = await masters.offsite.claimJob(request, { signal });
    if (claim.job === undefined) return false;
    const isForAnyGateway = claim.job.kind === JobKind.BACKUP && claim.target?.settings?.machine === "";
    const { runLeasedJob } = await import("./leased-job.ts");
    const running: Promise<void> = runLeasedJob(this.#deps, worker, claim).then((hasSucceeded) => {
      if (isForAnyGateway) this.#hasFailed = !hasSucceeded;
      this.#jobs.delete(running);
    });
    this.#jobs.add(running);
    return true;
  }
}

function mayHaveJob({ isReset, changes }: WatchResponse): boolean {
  return isReset || changes.some(({ change }) => change.case === "offsiteJobs");
}
