import { create } from "@bufbuild/protobuf";
import { errorMessageOf, gatewayActor, ignoringKinds, isHoldfastError, secondMs } from "@holdfast/base";
import { ClaimExtractionSchema, GetNextExtractionRequestSchema } from "@holdfast/proto/master/v1/extractions";
import type { WatchResponse } from "@holdfast/proto/master/v1/watch";
import type { ChangeFeed } from "../fs/feed/change-feed.ts";
import { newRequestId } from "../fs/request-id.ts";
import type { ExtractionDeps } from "./deps.ts";

const retryMs = 2 * secondMs;
/** The gateway on the leader's machine lets the others claim first, because every write in the cluster waits for the leader. */
const leaderDelayMs = secondMs / 2;

/**
 * A gateway's part in extracting archives (ADR 117). It claims an extraction whenever the change feed says that one may
 * be waiting. The code that reads archives is loaded on first use.
 */
export class Extractions {
  readonly #deps: ExtractionDeps;
  readonly #running = new Set<Promise<void>>();
  readonly #begun: Promise<void>;
  #claiming: Promise<void> | undefined;
  #isClaimDue = false;

  constructor(deps: ExtractionDeps & { readonly feed: ChangeFeed }) {
    this.#deps = deps;
    deps.feed.listen((message) => mayHaveWork(message) && this.#wake());
    this.#begun = deps.feed.whenReady(deps.signal).then(() => this.#wake(), ignoringKinds("cancelled", "unavailable"));
  }

  /** Resolves when all extractions have been handed back to the leader. Abort the signal first. */
  async stopped(): Promise<void> {
    await this.#begun;
    await this.#claiming;
    await Promise.all(this.#running);
  }

  get #canClaim(): boolean {
    return this.#isClaimDue && this.#running.size < this.#deps.config.extractionsMax && !this.#deps.signal.aborted;
  }

  #wake(): void {
    this.#isClaimDue = true;
    if (this.#canClaim) this.#claiming ??= this.#claimAll();
  }

  async #claimAll(): Promise<void> {
    const { timers, logger, signal } = this.#deps;
    do {
      this.#isClaimDue = false;
      try {
        if (await this.#claimNext()) this.#isClaimDue = true;
      } catch (error) {
        if (!isHoldfastError(error)) throw error;
        if (signal.aborted) break;
        // If the claim has succeeded after all, its lease expires and the extraction is queued again.
        logger.info("extraction.claim_postponed", { reason: errorMessageOf(error) });
        this.#isClaimDue = true;
        await timers.sleep(retryMs, signal).catch(ignoringKinds("cancelled"));
      }
    } while (this.#canClaim);
    this.#claiming = undefined;
  }

  /** Starts the next extraction, unless another gateway is faster. Returns whether one was waiting. */
  async #claimNext(): Promise<boolean> {
    const { masters, random, timers, config, signal } = this.#deps;
    const next = await masters.queries.getNextExtraction(create(GetNextExtractionRequestSchema), { signal });
    if (next.order === undefined) return false;
    const { LeasedExtraction } = await import("./leased-extraction.ts");
    if (masters.isBesideLeader()) await timers.sleep(leaderDelayMs, signal);
    const leaseId = newRequestId(random);
    const value = create(ClaimExtractionSchema, { extractionId: next.extractionId, leaseId });
    const claimed = await masters
      .execute({ case: "claimExtraction", value }, { requestId: leaseId, actor: gatewayActor(config.name), signal })
      .catch(ignoringKinds("precondition"));
    if (claimed === undefined) return true;
    const running: Promise<void> = new LeasedExtraction(this.#deps, next, leaseId).run().then(() => {
      this.#running.delete(running);
      this.#wake();
    });
    this.#running.add(running);
    return true;
  }
}

function mayHaveWork({ isReset, changes }: WatchResponse): boolean {
  return isReset || changes.some(({ change }) => change.case === "extractions");
}
