import { howToMakeRoom, isHoldfastError, joinSentences, masterReserveBytes, phrase } from "@holdfast/base";
import { refuseVerbatim } from "@holdfast/domain/kernel";
import type { Logger } from "@holdfast/observability";
import { alignedInterval, type Clock, type Disk, type RestState, type Timer, type Timers } from "@holdfast/runtime";
import type { Submission, Submitter, SubmitResult } from "./application/submission.ts";

/** The disk is polled, because other programs can fill it without any notification. */
const checkIntervalMs = 5000;

const nearlyFullMessage = phrase("The leading master's disk is nearly full. Nothing was changed.");
const nearlyFull = refuseVerbatim("noSpace", joinSentences(nearlyFullMessage, howToMakeRoom));
/** Clients retry this error, so their changes succeed as soon as another master leads. */
const handingOver = refuseVerbatim("unavailable", nearlyFullMessage);

export interface DiskGuardOptions {
  readonly disk: Disk;
  readonly timers: Timers;
  readonly clock: Clock;
  readonly rest?: RestState;
  readonly logger: Logger;
  readonly path: string;
  /** Clients' changes are refused while less space than this is free. */
  readonly reserveBytes: number;
}

/**
 * Refuses changes while the master's disk is nearly full. A master fails if it cannot write its log, so commands that
 * would store more data are refused early. The remaining space is reserved for elections, for events about replicas and
 * offline nodes, and for commands that free space.
 */
export class DiskGuard {
  readonly #options: DiskGuardOptions;
  #timer: Timer | undefined;
  #isLow = false;
  #mayHandOver = true;
  #fileSystemId = "";
  #isChecking = false;
  #onLow: () => void = () => undefined;

  constructor(options: DiskGuardOptions) {
    this.#options = options;
  }

  /** Checks the disk immediately, and then at regular intervals. Resolves after the first check. */
  async start(): Promise<void> {
    await this.#check();
    this.#timer = alignedInterval(this.#options, checkIntervalMs, () => void this.#check());
  }

  stop(): void {
    this.#timer?.cancel();
  }

  /** Whether less than the reserve is free. */
  isLow(): boolean {
    return this.#isLow;
  }

  /** Sets the one listener that is called when the disk becomes nearly full. */
  onLow(listener: () => void): void {
    this.#onLow = listener;
  }

  /** Records whether the latest search found another master that has the space to take over. */
  noteSuccessor(isFound: boolean): void {
    this.#mayHandOver = isFound;
  }

  /** The id of the disk's file system, as reported in `model.Master`. It is empty before the first check. */
  get fileSystemId(): string {
    return this.#fileSystemId;
  }

  /**
   * Wraps a submitter so that it refuses changes while the disk is nearly full. The error is `unavailable` while another
   * master may take over, and `noSpace` otherwise. Commands that produce no events still succeed.
   */
  guard(submitter: Submitter): Submitter {
    return {
      submit: (submission: Submission): Promise<SubmitResult> => {
        if (!this.#isLow) return submitter.submit(submission);
        const decide: Submission["decide"] = (tables, context, index) => {
          const decided = submission.decide(tables, context, index);
          if (!decided.ok || decided.value.events.length === 0) return decided;
          return this.#mayHandOver ? handingOver : nearlyFull;
        };
        return submitter.submit({ ...submission, decide });
      },
    };
  }

  /**
   * Measures the free space. If the measurement fails, the previous result is kept. A broken disk is still noticed,
   * because the next write fails.
   */
  async #check(): Promise<void> {
    const { disk, logger, path, reserveBytes } = this.#options;
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      const { freeBytes, totalBytes, fileSystemId } = await disk.space(path);
      this.#fileSystemId = fileSystemId;
      const isLow = freeBytes < masterReserveBytes(totalBytes, reserveBytes);
      if (isLow !== this.#isLow)
        logger[isLow ? "error" : "info"]("master.disk_space", { isLow, freeBytes, totalBytes });
      if (isLow && !this.#isLow) this.#onLow();
      if (!isLow) this.#mayHandOver = true;
      this.#isLow = isLow;
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      logger.warn("master.disk_space_unknown", { kind: error.kind });
    } finally {
      this.#isChecking = false;
    }
  }
}
