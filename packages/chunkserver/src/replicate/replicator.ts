import { create } from "@bufbuild/protobuf";
import { compareBytes, HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Logger, Metrics } from "@holdfast/observability";
import { ChunkDataService, ReadChunkRequestSchema } from "@holdfast/proto/chunk/v1/chunk";
import type { Network } from "@holdfast/rpc";
import { Semaphore, type Clock, type Timers } from "@holdfast/runtime";
import type { ChunkInfo, ChunkKey, ChunkStore, InventoryListener } from "../store/chunk-store.ts";
import type { BadSource } from "./bad-source-reporter.ts";
import { RateLimiter } from "./rate-limiter.ts";
import type { ThrottlePolicy } from "./policy.ts";
import type { ReplicaSource, ReplicateCommand } from "./replicate-command.ts";
import type { CopyThrottle } from "./copy-throttle.ts";

export interface ReplicateLimits {
  /** Replicas fetched at the same time. */
  readonly pullsMax: number;
  /** Further commands are dropped; the leader repeats them. */
  readonly waitingMax: number;
  /** A source that sends nothing for this long is abandoned. */
  readonly stallMs: number;
  /** Replicas that other nodes may fetch from here at the same time. */
  readonly sourceReadsMax: number;
  /** Rate limit for copying while clients use this node, if no command sets a lower one. */
  readonly bytesPerSecondMax: number;
  readonly throttle: ThrottlePolicy;
}

export interface ReplicatorOptions {
  readonly store: ChunkStore;
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly metrics: Metrics;
  /** Gets a second report for a replica that exists already. */
  readonly listener: InventoryListener;
  readonly clusterId: () => string;
  readonly throttle: CopyThrottle;
  /** Called when a source sent bytes that do not match the SHA-256 in the command. */
  readonly onBadSource: (bad: BadSource) => void;
  readonly limits: ReplicateLimits;
}

/** A fetch that runs, and how much has come from its current source. */
export interface FetchProgress {
  readonly chunkId: number;
  readonly fetchedBytes: number;
}

interface Pull extends FetchProgress {
  fetchedBytes: number;
  readonly stop: AbortController;
  /** False while it waits in the queue. */
  isRunning: boolean;
  ended: Promise<void>;
}

/**
 * Fetches replicas that the leader requested. It asks the sources in turn, verifies length and SHA-256, and stores the
 * chunk like any other write. The store's listener reports the replica. A failure is only logged: the leader repeats
 * the command with up-to-date sources.
 */
export class Replicator {
  readonly #options: ReplicatorOptions;
  readonly #pulls = new Map<string, Pull>();
  readonly #semaphore: Semaphore;
  readonly #rateLimiter: RateLimiter;
  #isStopped = false;
  #bytesPerSecondMax = 0;

  constructor(options: ReplicatorOptions) {
    this.#options = options;
    this.#semaphore = new Semaphore(options.limits.pullsMax);
    this.#rateLimiter = new RateLimiter(options.clock, options.timers);
  }

  /** Those that run, without those that wait in the queue. */
  fetches(): readonly FetchProgress[] {
    return [...this.#pulls.values()].filter(({ isRunning }) => isRunning);
  }

  /** Queues a fetch. Does nothing if the replica is already being fetched. Never throws. */
  start(command: ReplicateCommand): void {
    const key = keyOf(command.chunk);
    this.#bytesPerSecondMax = command.bytesPerSecondMax;
    if (this.#isStopped || this.#pulls.has(key) || this.#pulls.size >= this.#options.limits.waitingMax) return;
    const pull: Pull = {
      chunkId: command.chunk.chunkId,
      fetchedBytes: 0,
      stop: new AbortController(),
      isRunning: false,
      ended: Promise.resolve(),
    };
    this.#pulls.set(key, pull);
    pull.ended = this.#run(command, pull).finally(() => {
      if (this.#pulls.get(key) === pull) this.#pulls.delete(key);
    });
  }

  /** Cancels the fetch of a replica and waits until it has ended. */
  async cancel(chunk: ChunkKey): Promise<void> {
    const key = keyOf(chunk);
    const pull = this.#pulls.get(key);
    if (pull === undefined) return;
    pull.stop.abort();
    this.#pulls.delete(key);
    // A fetch that still waits in the queue sees the signal later and does nothing.
    if (pull.isRunning) await pull.ended;
  }

  /** Cancels all fetches and waits until they have ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    const pulls = [...this.#pulls.values()];
    for (const { stop } of pulls) stop.abort();
    await Promise.all(pulls.map(({ ended }) => ended));
  }

  /** Never rejects. */
  #run(command: ReplicateCommand, pull: Pull): Promise<void> {
    const { signal } = pull.stop;
    return this.#semaphore.run(async () => {
      if (signal.aborted) return;
      pull.isRunning = true;
      try {
        await this.#options.throttle.copying(() => this.#fetch(command, pull));
      } catch (error) {
        const reason = isHoldfastError(error) ? error.message : String(error);
        if (!signal.aborted) this.#options.logger.warn("chunkserver.fetch_failed", { ...keyFields(command), reason });
      }
    });
  }

  async #fetch(command: ReplicateCommand, pull: Pull): Promise<void> {
    const { signal } = pull.stop;
    const { logger } = this.#options;
    const { chunk } = command;
    if (await this.#isHere(chunk)) return;
    for (const source of command.sources) {
      if (signal.aborted) return;
      try {
        await this.#fetchFrom(source, command, pull);
        return;
      } catch (error) {
        // An error of our own disk: another source would not help.
        if (!isHoldfastError(error) || error.kind === "noSpace" || error.kind === "diskFailed") throw error;
        if (!signal.aborted) {
          const fields = {
            ...keyFields(command),
            sourceNodeId: source.nodeId,
            kind: error.kind,
            reason: error.message,
          };
          logger.warn("chunkserver.source_failed", fields);
          // A source whose own checksums fail reports that itself.
          if (error.kind === "checksumMismatch")
            this.#options.onBadSource({ chunkId: chunk.chunkId, nodeId: source.nodeId });
        }
      }
    }
    throw new HoldfastError("unavailable", "No source could give the replica. It will be requested again.");
  }

  /** Verifies and reports the replica if it exists already. Errors: precondition if it has other bytes. */
  async #isHere(chunk: ChunkInfo): Promise<boolean> {
    const { store, listener } = this.#options;
    if (!store.has(chunk)) return false;
    const info = await store.info(chunk);
    if (info === undefined || !(await store.verify(chunk)) || !store.has(chunk)) return false;
    if (compareBytes(info.sha256, chunk.sha256) !== 0)
      throw new HoldfastError("precondition", "The replica that is here has other bytes. It was left as it is.");
    listener.added(chunk);
    return true;
  }

  async #fetchFrom(source: ReplicaSource, { chunk }: ReplicateCommand, pull: Pull): Promise<void> {
    const { signal } = pull.stop;
    pull.fetchedBytes = 0;
    const { store, metrics } = this.#options;
    const write = await store.beginWrite(chunk);
    try {
      for await (const data of this.#read(source, chunk, signal)) {
        await write.append(data);
        pull.fetchedBytes += data.length;
        await this.#rateLimiter.pass(data.length, this.#rate(), signal);
      }
      if (signal.aborted) return;
      await write.commit(chunk.sha256);
      metrics
        .counter({
          name: "holdfast_chunkserver_fetched_bytes_total",
          help: "Bytes of replicas fetched from other nodes.",
        })
        .add(chunk.lengthBytes);
    } finally {
      await write.abort();
    }
  }

  /**
   * Reads the replica from a source. Errors: those of the call, and unavailable when the source sends nothing for
   * `stallMs`.
   */
  async *#read(source: ReplicaSource, chunk: ChunkKey, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { network, timers, clusterId, limits } = this.#options;
    const call = new AbortController();
    const onStop = (): void => call.abort();
    signal.addEventListener("abort", onStop);
    let silence = timers.after(limits.stallMs, onStop);
    try {
      const request = {
        clusterId: clusterId(),
        chunkId: BigInt(chunk.chunkId),
        generation: chunk.generation,
        isBackground: true,
      };
      const answers = network
        .client(ChunkDataService, source.address)
        .readChunk(create(ReadChunkRequestSchema, request), { signal: call.signal });
      for await (const { data } of answers) {
        silence.cancel();
        yield data;
        silence = timers.after(limits.stallMs, onStop);
      }
    } finally {
      silence.cancel();
      signal.removeEventListener("abort", onStop);
      call.abort();
    }
  }

  /** Bytes a second, reduced while clients use this node. 0 = no limit. */
  #rate(): number {
    const { limits, throttle } = this.#options;
    const { share } = throttle;
    if (share === 1) return this.#bytesPerSecondMax;
    return share * (this.#bytesPerSecondMax === 0 ? limits.bytesPerSecondMax : this.#bytesPerSecondMax);
  }
}

function keyOf({ chunkId, generation }: ChunkKey): string {
  return `${chunkId}.${generation}`;
}

function keyFields({ chunk }: ReplicateCommand): ChunkKey {
  return { chunkId: chunk.chunkId, generation: chunk.generation };
}
