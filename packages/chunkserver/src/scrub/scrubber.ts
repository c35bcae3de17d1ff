import { bucketCount, isHoldfastError, minuteMs, parseObject } from "@holdfast/base";
import type { Counter, Logger, Metrics } from "@holdfast/observability";
import { OnDemandWork, untilWoken, type Clock, type RestState, type Timers } from "@holdfast/runtime";
import type { DataDirectories } from "../identity/data-directories.ts";
import type { ChunkStore, HeldChunk } from "../store/chunk-store.ts";
import { planScrub, requestedBytesPerSecondMin, scrubProgress, scrubPauseMs } from "./plan.ts";
import type { ScrubPolicy, ScrubProgress, ScrubView } from "./plan.ts";

const fileName = "scrub.json";
const retryAfterMs = minuteMs;

export interface ScrubberOptions {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly rest: RestState;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly directories: DataDirectories;
  readonly store: ChunkStore;
  readonly policy: ScrubPolicy;
}

/**
 * Periodically reads all replicas to detect damage, starting with the least recently verified. While the node rests, it
 * reads at full speed, so that the disk can soon sleep again. Otherwise it reads slowly, and it pauses while the node is
 * busy serving clients.
 */
export class Scrubber {
  readonly #options: ScrubberOptions;
  readonly #verifiedBytes: Counter;
  readonly #stopping = new AbortController();
  #verifiedAtMs: number[] = Array.from({ length: bucketCount }, () => 0);
  readonly #work: OnDemandWork;
  #isLoaded = false;
  #isUnsaved = false;
  #savedAtMs = 0;
  #requestedAtMs = 0;
  /** The monotonic time since which the node has had replicas, or undefined while it has none. */
  #workingSinceMs: number | undefined;

  constructor(options: ScrubberOptions) {
    this.#options = options;
    this.#work = new OnDemandWork({ ...options, intervalMs: options.policy.idleMs }, () => this.#run());
    this.#verifiedBytes = options.metrics.counter({
      name: "holdfast_chunkserver_scrubbed_bytes_total",
      help: "Bytes of chunks re-read by the scrub.",
    });
  }

  progress(): ScrubProgress {
    return scrubProgress(this.#refreshView(), this.#options.policy);
  }

  /** Starts a pass over all replicas at a higher speed than usual, unless a requested pass is still running. */
  requestPass(): void {
    const { requestedAtMs, requestedPerMille } = this.progress();
    if (requestedAtMs === 0 || requestedPerMille === 1000) this.#requestedAtMs = this.#options.clock.wallMs();
    this.wake();
  }

  /** Must be called when a replica is added, because the scrubber of an empty node sleeps indefinitely. */
  wake(): void {
    this.#work.wake();
  }

  #refreshView(): ScrubView {
    const { usedBytes, activeReadCount, activeWriteCount } = this.#options.store.status();
    const nowMs = this.#options.clock.wallMs();
    // If the clock was set back, move the time of the requested pass back too. Otherwise no verification would count
    // towards that pass.
    this.#requestedAtMs = Math.min(this.#requestedAtMs, nowMs);
    const monotonicMs = this.#options.clock.monotonicMs();
    this.#workingSinceMs = usedBytes === 0 ? undefined : (this.#workingSinceMs ?? monotonicMs);
    return {
      nowMs,
      workingMs: monotonicMs - (this.#workingSinceMs ?? monotonicMs),
      verifiedAtMs: this.#verifiedAtMs,
      usedBytes,
      foregroundCount: activeReadCount + activeWriteCount,
      requestedAtMs: this.#requestedAtMs,
    };
  }

  /** See `ScrubView.verifiedAtMs`. */
  get verifiedAtMs(): readonly number[] {
    return this.#verifiedAtMs;
  }

  start(): void {
    this.#work.start();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#work.stop();
    if (this.#isUnsaved) await this.#save();
  }

  /** Verifies the buckets that are due, and returns the delay in milliseconds until there is more to do. */
  async #run(): Promise<number> {
    const { policy, clock, logger } = this.#options;
    try {
      if (!this.#isLoaded) await this.#load();
      this.#isLoaded = true;
      while (!this.#stopping.signal.aborted) {
        const step = planScrub(this.#refreshView(), policy);
        if (step.kind === "verify") await this.#verifyBucket(step.bucket);
        if (this.#isSaveDue()) {
          this.#savedAtMs = clock.monotonicMs();
          await this.#save();
        }
        const saveInMs = this.#isUnsaved ? this.#savedAtMs + policy.saveIntervalMs - clock.monotonicMs() : untilWoken;
        if (step.kind === "wait") return Math.min(step.delayMs, saveInMs);
      }
    } catch (error) {
      if (isHoldfastError(error, "cancelled")) return untilWoken;
      logger.error("chunkserver.scrub_failed", { reason: String(error) });
      return retryAfterMs;
    }
    return untilWoken;
  }

  async #verifyBucket(bucket: number): Promise<void> {
    const { clock, timers, rest, store, policy } = this.#options;
    const requestedPolicy = {
      ...policy,
      bytesPerSecondMin: Math.max(policy.bytesPerSecondMin, requestedBytesPerSecondMin),
    };
    const requestedAtMs = this.#requestedAtMs;
    const startedAtMs = clock.wallMs();
    let isEmpty = true;
    for (const chunk of store.listBucket(bucket)) {
      isEmpty = false;
      await this.#verify(chunk);
      this.#verifiedBytes.add(chunk.lengthBytes);
      const pace = (this.#verifiedAtMs[bucket] ?? 0) < requestedAtMs ? requestedPolicy : policy;
      const pauseMs = rest.isResting ? 0 : scrubPauseMs(chunk.lengthBytes, store.status().usedBytes, pace);
      await timers.sleep(pauseMs, this.#stopping.signal);
      // Stop if an administrator has requested a pass in the meantime, because that pass must read this bucket from the
      // start.
      if (this.#requestedAtMs > requestedAtMs) return;
    }
    this.#verifiedAtMs[bucket] = startedAtMs;
    // Progress on an empty bucket is not worth a disk sync, because checking that bucket again costs nothing.
    if (!isEmpty) this.#isUnsaved = true;
  }

  /** Progress is saved rarely, because each save is a disk sync that delays clients' writes. */
  #isSaveDue(): boolean {
    const { clock, policy } = this.#options;
    return this.#isUnsaved && clock.monotonicMs() - this.#savedAtMs >= policy.saveIntervalMs;
  }

  async #verify(chunk: HeldChunk): Promise<void> {
    const { store, timers, policy } = this.#options;
    for (;;) {
      try {
        await store.verify(chunk);
        return;
      } catch (error) {
        // The store has reported the unreadable replica, and the others still have to be verified.
        if (isHoldfastError(error, "diskFailed")) return;
        if (!isHoldfastError(error, "tooBusy")) throw error;
        await timers.sleep(policy.idleMs, this.#stopping.signal);
      }
    }
  }

  async #load(): Promise<void> {
    const [saved] = await this.#options.directories.read(fileName);
    const { verifiedAtMs: times } = parseObject(saved?.text ?? "") ?? {};
    // If the file is damaged, start from zero, which only means that all replicas are verified again.
    if (Array.isArray(times) && times.length === bucketCount && times.every((time) => typeof time === "number"))
      this.#verifiedAtMs = times;
  }

  /** Saves the progress. The file is only an optimisation, so scrubbing continues on a full or read-only disk. */
  async #save(): Promise<void> {
    const content = `${JSON.stringify({ formatVersion: 1, verifiedAtMs: this.#verifiedAtMs })}\n`;
    try {
      await this.#options.directories.write(fileName, content);
      this.#isUnsaved = false;
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      this.#options.logger.warn("chunkserver.scrub_times_not_saved", { reason: error.message });
    }
  }
}
