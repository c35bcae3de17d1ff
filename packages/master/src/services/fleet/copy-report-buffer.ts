import { isHoldfastError, ok } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Timer, Timers } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { decideCopyReport, type CopyReport, type HeldCopy } from "../../domain/cluster/chunks/decide-replicas.ts";

/** Reports are collected for this time, so that many small ones become few events. */
const flushDelayMs = 200;
/** Delay before a failed commit is retried. */
const retryDelayMs = 1000;
/** Maximum number of copies per commit. Each changes three rows. */
export const flushCopiesMax = 256;
/** Further reports are dropped. The next comparison of digests finds them again. */
const waitingCopiesMax = 100_000;

export interface CopyReportBufferOptions {
  readonly nodeId: number;
  readonly submitter: Submitter;
  readonly timers: Timers;
  readonly logger: Logger;
}

/** `held`: reported as added while no damage was known. If damage is reported before the commit, the damage wins. */
type Kind = "added" | "held" | "corrupt" | "trimmed" | "listed" | "missing";

/**
 * Collects a node's reports about copies and commits them in batches. Of several reports about one copy the last one
 * counts.
 */
export class CopyReportBuffer {
  readonly #options: CopyReportBufferOptions;
  readonly #waiting = new Map<number, { readonly kind: Kind; readonly copy: HeldCopy }>();
  #timer: Timer | undefined;
  #isCommitting = false;
  #isStopped = false;
  /** Called once, after everything that is waiting now was committed. */
  #afterFlush: (() => void)[] = [];

  constructor(options: CopyReportBufferOptions) {
    this.#options = options;
  }

  /** Adds a report about a copy. A listing does not overwrite other reports, which are newer or more exact. */
  note(kind: Kind, copy: HeldCopy): void {
    if (this.#isStopped || this.#waiting.size >= waitingCopiesMax) return;
    const present = this.#waiting.get(copy.chunkId);
    if (present !== undefined && (kind === "listed" || kind === "missing")) return;
    this.#waiting.set(copy.chunkId, { kind, copy });
    this.#schedule(flushDelayMs);
  }

  /** Drops waiting reports that these copies exist. Reports of damage and trims are kept. */
  forget(chunkIds: readonly number[]): void {
    for (const chunkId of chunkIds) {
      const kind = this.#waiting.get(chunkId)?.kind;
      if (kind === "added" || kind === "held" || kind === "listed") this.#waiting.delete(chunkId);
    }
  }

  /** Calls back when everything added before is committed; at once when nothing is waiting. Never after `stop`. */
  whenCommitted(callback: () => void): void {
    if (this.#waiting.size === 0 && !this.#isCommitting) callback();
    else this.#afterFlush.push(callback);
  }

  /** Drops everything that is waiting. The node reports it again to the next leader. */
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

  /** Never rejects. */
  async #flush(): Promise<void> {
    const taken = [...this.#waiting].slice(0, flushCopiesMax);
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
    if (this.#waiting.size > 0) {
      this.#schedule(taken.length === flushCopiesMax ? 0 : flushDelayMs);
      return;
    }
    const callbacks = this.#afterFlush;
    this.#afterFlush = [];
    for (const callback of callbacks) callback();
  }

  async #commit(entries: readonly { readonly kind: Kind; readonly copy: HeldCopy }[]): Promise<boolean> {
    const { nodeId, submitter, logger } = this.#options;
    const of = (kind: Kind): HeldCopy[] => entries.filter((entry) => entry.kind === kind).map((entry) => entry.copy);
    const report: CopyReport = {
      nodeId,
      added: of("added"),
      corrupt: of("corrupt"),
      trimmed: of("trimmed"),
      listed: [...of("held"), ...of("listed")],
      missingChunkIds: of("missing").map((copy) => copy.chunkId),
    };
    try {
      await submitter.submit({
        actor: `node:${nodeId}`,
        decide: (tables, context) => ok({ events: decideCopyReport(tables, report, context), outcome: {} }),
      });
      return true;
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      logger.info("fleet.copies_not_committed", { nodeId, kind: error.kind, count: entries.length });
      return false;
    }
  }
}
