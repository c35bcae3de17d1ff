import { HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import type { Clock, Timer, Timers } from "@holdfast/runtime";
import { outcomeOfRecord, type CacheRecord } from "./cache-record.ts";
import { rememberedMsByReason } from "../core/failure.ts";
import { NewestFirstQueue } from "../core/newest-first-queue.ts";
import type { Outcome, Thumbnails, ThumbnailSource, Wanted } from "../thumbnails.ts";
import type { DiskCache } from "./disk-cache.ts";
import { ThumbnailMeter } from "./thumbnail-meter.ts";
import { tooBusy, ThumbnailRequest } from "./thumbnail-request.ts";
import { Worker, type WorkerLimits } from "./worker.ts";

export interface MakerLimits extends WorkerLimits {
  /** Maximum number of busy workers; only one while `isYielding` returns true. */
  readonly workersMax: number;
  /** Maximum length of the queue; then the oldest request is dropped. */
  readonly waitingMax: number;
  /** Maximum time in the queue. It must be shorter than the timeouts of connections. */
  readonly waitMsMax: number;
  /** Idle workers end after this time. */
  readonly idleMsMax: number;
}

export interface MakerDeps {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: Metrics;
  readonly cache: DiskCache;
  readonly limits: MakerLimits;
  /** Whether uploads are in progress, which have priority. */
  readonly isYielding: () => boolean;
}

const upkeepIntervalMs = 10_000;
/** Pause after workers could not be started, for example because a native package does not support this machine. */
const unavailableMs = 300_000;

/** Creates thumbnails in worker processes, newest request first, and caches them on disk. */
export class ThumbnailMaker implements Thumbnails {
  readonly #deps: MakerDeps;
  readonly #meter: ThumbnailMeter;
  readonly #waiting: NewestFirstQueue<ThumbnailRequest>;
  /** Queued and running requests by key. */
  readonly #requests = new Map<string, ThumbnailRequest>();
  readonly #idle: { readonly worker: Worker; readonly sinceMs: number }[] = [];
  readonly #working = new Set<Worker>();
  readonly #stopping = new AbortController();
  readonly #upkeep: Timer;
  #workCount = 0;
  #unavailableUntilMs = -Infinity;

  constructor(deps: MakerDeps) {
    this.#deps = deps;
    this.#meter = new ThumbnailMeter(deps.metrics);
    this.#waiting = new NewestFirstQueue(deps.limits.waitingMax);
    this.#upkeep = deps.timers.every(upkeepIntervalMs, () => this.#keepUp());
  }

  async get(source: ThumbnailSource, wanted: Wanted, signal: AbortSignal): Promise<Outcome> {
    const key = `${source.contentKey}-${wanted}`;
    const record = await this.#deps.cache.read(key, this.#deps.clock.wallMs());
    const known = record === undefined ? undefined : outcomeOfRecord(record, this.#deps.clock.wallMs());
    if (known !== undefined) return known;
    if (this.#deps.clock.monotonicMs() < this.#unavailableUntilMs) throw noneHere();
    const request =
      this.#requests.get(key) ??
      new ThumbnailRequest({ key, source, wanted, onAbandoned: () => this.#forget(request) });
    this.#requests.set(key, request);
    const oldest = request.isAtWork ? undefined : this.#waiting.add(request);
    if (oldest !== undefined) {
      this.#requests.delete(oldest.key);
      oldest.reject(tooBusy());
    }
    const { timers, limits } = this.#deps;
    const answer = request.join(signal, (onExpired) => timers.after(limits.waitMsMax, onExpired));
    this.#serve();
    return answer;
  }

  async stop(): Promise<void> {
    this.#upkeep.cancel();
    this.#stopping.abort();
    const workers = [...this.#working, ...this.#idle.map(({ worker }) => worker)];
    for (const worker of workers) worker.kill();
    await Promise.all(workers.map(({ ended }) => ended));
  }

  /** Drops a queued request. A running one continues, because its result is cached. */
  #forget(request: ThumbnailRequest): void {
    if (this.#waiting.remove(request)) this.#requests.delete(request.key);
  }

  #serve(): void {
    const workersMax = this.#deps.isYielding() ? 1 : this.#deps.limits.workersMax;
    while (this.#workCount < workersMax) {
      const request = this.#waiting.take();
      if (request === undefined) break;
      request.isAtWork = true;
      this.#workCount++;
      void this.#fulfil(request).finally(() => {
        this.#workCount--;
        this.#requests.delete(request.key);
        this.#serve();
      });
    }
    this.#meter.waiting(this.#waiting.size);
  }

  /** Never rejects. */
  async #fulfil(request: ThumbnailRequest): Promise<void> {
    const startedMs = this.#deps.clock.monotonicMs();
    try {
      let outcome = await this.#make(request);
      // The worker may have been killed for another reason, so try once more.
      if (outcome.kind === "failed" && outcome.reason === "crashed") outcome = await this.#make(request);
      if (outcome.kind === "failed") {
        const { reason, detail } = outcome;
        this.#deps.logger.info("thumbnails.failed", { reason, detail, wanted: request.wanted });
      }
      this.#meter.outcome(request.wanted, outcome, this.#deps.clock.monotonicMs() - startedMs);
      const nowMs = this.#deps.clock.wallMs();
      if (!this.#stopping.signal.aborted) await this.#deps.cache.write(request.key, recordOf(outcome, nowMs), nowMs);
      request.resolve(outcome);
    } catch (thrown) {
      if (isHoldfastError(thrown, "precondition")) {
        this.#deps.logger.warn("thumbnails.unavailable", { reason: thrown.message });
        this.#unavailableUntilMs = this.#deps.clock.monotonicMs() + unavailableMs;
        request.reject(noneHere());
      } else request.reject(thrown);
    }
  }

  async #make(request: ThumbnailRequest): Promise<Outcome> {
    const { signal } = this.#stopping;
    const worker = await this.#readyWorker(request.source.owner);
    try {
      return await worker.make(request.source, request.wanted, signal);
    } finally {
      this.#working.delete(worker);
      if (worker.isUsable) this.#idle.push({ worker, sinceMs: this.#deps.clock.monotonicMs() });
      if (this.#idle.length > this.#deps.limits.workersMax) this.#idle.shift()?.worker.kill();
    }
  }

  /** Returns a worker that is ready. Errors: precondition if workers cannot start on this machine, cancelled. */
  async #readyWorker(owner: string): Promise<Worker> {
    for (let attempt = 1; ; attempt++) {
      if (this.#stopping.signal.aborted)
        throw new HoldfastError("cancelled", "The gateway stops. Nothing was changed.");
      const worker = this.#idleWorker(owner) ?? new Worker(owner, this.#deps.limits);
      this.#working.add(worker);
      try {
        await worker.ready();
        return worker;
      } catch (thrown) {
        this.#working.delete(worker);
        // The worker may have been killed during its start, so try once more.
        if (attempt === 2) throw thrown;
      }
    }
  }

  #idleWorker(owner: string): Worker | undefined {
    const index = this.#idle.findLastIndex(({ worker }) => worker.owner === owner && worker.isUsable);
    return index < 0 ? undefined : this.#idle.splice(index, 1)[0]?.worker;
  }

  #keepUp(): void {
    const { cache, clock, limits } = this.#deps;
    const unusedSinceMs = clock.monotonicMs() - limits.idleMsMax;
    while ((this.#idle[0]?.sinceMs ?? Infinity) < unusedSinceMs) this.#idle.shift()?.worker.kill();
    void cache.trim();
    this.#meter.cache(cache.usedBytes);
  }
}

function recordOf(outcome: Outcome, nowMs: number): CacheRecord {
  if (outcome.kind === "made") return outcome;
  const reason = outcome.kind === "none" ? "none" : outcome.reason;
  return { ...outcome, untilMs: nowMs + rememberedMsByReason[reason] };
}

function noneHere(): HoldfastError {
  return new HoldfastError("notFound", "This gateway can make no thumbnails at present; its log says why.");
}
