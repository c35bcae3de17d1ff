import { isHoldfastError, nodeActor, ok } from "@holdfast/base";
import { decideReplicaReport, type HeldReplica, type ReplicaReport } from "@holdfast/domain/cluster";
import type { Logger } from "@holdfast/observability";
import type { Timer, Timers } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";

/** Reports are collected for this long, so that many small reports result in only a few events. */
const flushDelayMs = 200;
/** Delay before a failed commit is retried. */
const retryDelayMs = 1000;
/** The maximum number of replicas in one commit. Each replica changes three rows. */
export const flushReplicasMax = 256;
/**
 * The maximum number of reports that wait to be committed. Additional reports can safely be dropped, because the next
 * comparison of inventory digests detects the same differences again.
 */
const waitingReplicasMax = 100_000;

export interface ReplicaReportBufferOptions {
  readonly nodeId: number;
  readonly submitter: Submitter;
  readonly timers: Timers;
  readonly logger: Logger;
}

/**
 * The kinds of report about a replica. `added` and `held` both report a new replica, but only `added` clears an earlier
 * report of damage. `held` is used if no damage was known when the report arrived, so that it cannot clear damage that
 * is found before the commit.
 */
type Kind = "added" | "held" | "corrupt" | "trimmed" | "listed" | "missing";

/**
 * Collects a node's reports about its replicas and commits them in batches. If there are several reports about the same
 * replica, the last report wins.
 */
export class ReplicaReportBuffer {
  readonly #options: ReplicaReportBufferOptions;
  readonly #waiting = new Map<number, { readonly kind: Kind; readonly replica: HeldReplica }>();
  #timer: Timer | undefined;
  #isCommitting = false;
  #isStopped = false;
  /** The callbacks to run once all waiting reports have been committed. */
  #afterFlush: (() => void)[] = [];
  /** The callbacks to run once no report of a lost replica is waiting. */
  #afterLosses: (() => void)[] = [];

  constructor(options: ReplicaReportBufferOptions) {
    this.#options = options;
  }

  /** Whether further reports are dropped. */
  get isFull(): boolean {
    return this.#waiting.size >= waitingReplicasMax;
  }

  /**
   * Adds a report about a replica. A report that comes from an inventory listing never replaces a waiting report,
   * because the waiting report is newer or more precise.
   */
  note(kind: Kind, replica: HeldReplica): void {
    if (this.#isStopped || this.isFull) return;
    const present = this.#waiting.get(replica.chunkId);
    if (present !== undefined && (kind === "listed" || kind === "missing")) return;
    this.#waiting.set(replica.chunkId, { kind, replica });
    this.#schedule(flushDelayMs);
  }

  /** Drops any waiting reports that say that the node has these replicas. Reports of damage and trims are kept. */
  forget(chunkIds: readonly number[]): void {
    for (const chunkId of chunkIds) {
      const kind = this.#waiting.get(chunkId)?.kind;
      if (kind === "added" || kind === "held" || kind === "listed") this.#waiting.delete(chunkId);
    }
  }

  /**
   * Calls `callback` once all earlier reports have been committed, or immediately if none are waiting. `stop` discards
   * pending callbacks.
   */
  whenCommitted(callback: () => void): void {
    if (this.#waiting.size === 0 && !this.#isCommitting) callback();
    else this.#afterFlush.push(callback);
  }

  /** Like `whenCommitted`, but waits only for reports of lost replicas, because a busy node always has other reports. */
  whenLossesCommitted(callback: () => void): void {
    this.#afterLosses.push(callback);
    if (!this.#isCommitting) this.#notifyIfNoLosses();
  }

  #notifyIfNoLosses(): void {
    if (this.#afterLosses.length === 0) return;
    for (const { kind } of this.#waiting.values()) if (kind === "missing" || kind === "corrupt") return;
    for (const callback of this.#afterLosses.splice(0)) callback();
  }

  /** Discards all waiting reports. The node sends them again to the next leader. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
    this.#waiting.clear();
    this.#afterFlush = [];
  }

  #schedule(delayMs: number): void {
    if (this.#timer !== undefined || this.#isCommitting || this.#isStopped) return;
    this.#timer = this.#options.timers.after(delayMs, () => {
      this.#timer = undefined;
      void this.#flush();
    });
  }

  /**
   * Commits the next batch of reports, and schedules a retry if the commit fails. The promise only rejects if there is
   * a bug.
   */
  async #flush(): Promise<void> {
    const taken = [];
    for (const entry of this.#waiting) if (taken.push(entry) === flushReplicasMax) break;
    for (const [chunkId] of taken) this.#waiting.delete(chunkId);
    this.#isCommitting = true;
    const isCommitted = await this.#commit(taken.map(([, entry]) => entry));
    this.#isCommitting = false;
    if (this.#isStopped) return;
    if (!isCommitted) {
      for (const [chunkId, entry] of taken) if (!this.#waiting.has(chunkId)) this.#waiting.set(chunkId, entry);
      this.#schedule(retryDelayMs);
      return;
    }
    this.#notifyIfNoLosses();
    if (this.#waiting.size > 0) {
      this.#schedule(taken.length === flushReplicasMax ? 0 : flushDelayMs);
      return;
    }
    const callbacks = this.#afterFlush;
    this.#afterFlush = [];
    for (const callback of callbacks) callback();
  }

  async #commit(entries: readonly { readonly kind: Kind; readonly replica: HeldReplica }[]): Promise<boolean> {
    const { nodeId, submitter, logger } = this.#options;
    const of = (kind: Kind): HeldReplica[] =>
      entries.filter((entry) => entry.kind === kind).map((entry) => entry.replica);
    const report: ReplicaReport = {
      nodeId,
      added: of("added"),
      corrupt: of("corrupt"),
      trimmed: of("trimmed"),
      listed: [...of("held"), ...of("listed")],
      missingChunkIds: of("missing").map((replica) => replica.chunkId),
    };
    try {
      await submitter.submit({
        actor: nodeActor(nodeId),
        decide: (tables, context) => ok({ events: decideReplicaReport(tables, report, context), outcome: {} }),
      });
      return true;
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      logger.info("fleet.copies_not_committed", { nodeId, kind: error.kind, count: entries.length });
      return false;
    }
  }
}
