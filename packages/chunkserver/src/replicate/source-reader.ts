import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { ChunkDataService, ReadChunkRequestSchema } from "@holdfast/proto/chunk/v1/chunk";
import type { Network } from "@holdfast/rpc";
import type { Clock, Timers } from "@holdfast/runtime";
import type { NodeInfo } from "../identity/node-identity.ts";
import type { ChunkKey, ChunkStore } from "../store/chunk-store.ts";
import type { CopyThrottle } from "./copy-throttle.ts";
import { RateLimiter } from "./rate-limiter.ts";

/** A node with a replica. */
export interface ReplicaSource {
  readonly nodeId: number;
  readonly address: string;
}

/** The replica to read. With `isFromQuarantine`, the result is the whole unverified file of a damaged or trimmed one. */
type WantedReplica = ChunkKey & { readonly isFromQuarantine?: boolean };

export interface SourceReaderOptions {
  readonly store: Pick<ChunkStore, "read" | "readQuarantined">;
  readonly network: Network;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly node: () => NodeInfo;
  readonly throttle: CopyThrottle;
  /** See `ReplicateLimits`. */
  readonly limits: { readonly stallMs: number; readonly bytesPerSecondMax: number };
}

/** Reads whole replicas for this node's background work. All these reads share one rate limit. */
export class SourceReader {
  readonly #options: SourceReaderOptions;
  readonly #rateLimiter: RateLimiter;
  #bytesPerSecondMax = 0;

  constructor(options: SourceReaderOptions) {
    this.#options = options;
    this.#rateLimiter = new RateLimiter(options.clock, options.timers);
  }

  /** Sets the rate that the leader allows; 0 means unlimited. */
  limitRate(bytesPerSecondMax: number): void {
    this.#bytesPerSecondMax = bytesPerSecondMax;
  }

  /**
   * Reads a replica from a source, which can be this node. Throws `deadline` if another node sends nothing for
   * `stallMs`. Other errors from the call or from the store are passed on.
   */
  async *read(source: ReplicaSource, chunk: WantedReplica, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { store, node } = this.#options;
    const { chunkId, generation } = chunk;
    const range = { chunkId, generation, offsetBytes: 0, lengthBytes: undefined };
    const readOwn = () => (chunk.isFromQuarantine === true ? store.readQuarantined(range) : store.read(range));
    const pieces = source.nodeId === node().nodeId ? readOwn() : this.#fetch(source, chunk, signal);
    for await (const data of pieces) {
      // The piece is empty once the consumer has released it.
      const { length } = data;
      yield data;
      await this.#rateLimiter.pass(length, this.#bytesPerSecond(), signal);
    }
  }

  async *#fetch(source: ReplicaSource, chunk: WantedReplica, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { network, timers, node, limits } = this.#options;
    const call = new AbortController();
    const onStop = (): void => call.abort();
    signal.addEventListener("abort", onStop);
    let stallTimer = timers.after(limits.stallMs, onStop);
    try {
      const request = {
        clusterId: node().clusterId,
        chunkId: BigInt(chunk.chunkId),
        generation: chunk.generation,
        isBackground: true,
        isFromQuarantine: chunk.isFromQuarantine === true,
      };
      const answers = network
        .client(ChunkDataService, source.address)
        .readChunk(create(ReadChunkRequestSchema, request), { signal: call.signal });
      for await (const { data } of answers) {
        stallTimer.cancel();
        yield data;
        stallTimer = timers.after(limits.stallMs, onStop);
      }
    } catch (cause) {
      const hasStalled = call.signal.aborted && !signal.aborted;
      if (!hasStalled) throw cause;
      throw new HoldfastError("deadline", `The source sent nothing for ${limits.stallMs} ms.`, { cause });
    } finally {
      stallTimer.cancel();
      signal.removeEventListener("abort", onStop);
      call.abort();
    }
  }

  /** Returns the current rate limit, which is reduced while clients use this node; 0 means unlimited. */
  #bytesPerSecond(): number {
    const { limits, throttle } = this.#options;
    const { share } = throttle;
    if (share === 1) return this.#bytesPerSecondMax;
    return share * (this.#bytesPerSecondMax === 0 ? limits.bytesPerSecondMax : this.#bytesPerSecondMax);
  }
}
