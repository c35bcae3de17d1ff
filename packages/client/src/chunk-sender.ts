import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { ChunkDataService, WriteChunkRequestSchema, WriteHeaderSchema } from "@holdfast/proto/chunk/v1/chunk";
import type { WriteChunkRequest, WriteChunkResponse } from "@holdfast/proto/chunk/v1/chunk";
import type { ChunkPlace } from "@holdfast/proto/master/v1/master";
import { errorKindFromWire } from "@holdfast/rpc";
import type { Network } from "@holdfast/rpc";
import type { Timer, Timers } from "@holdfast/runtime";
import { cancelledError, toHoldfastError } from "./request-scope.ts";
import type { RequestScope } from "./request-scope.ts";

/** Large frames cost least per byte (measured); with several per chunk the nodes of the chain work in parallel. */
const frameBytes = 512 * 1024;

/** Limits of one attempt. */
export interface SendLimits {
  /** The first node is given up if it accepts no frame and sends no acknowledgement for this long. */
  readonly stallMs: number;
  /** How long to wait for more replicas once the minimum is durable. */
  readonly graceMs: number;
  /** How long the call may continue in the background for those replicas. */
  readonly lingerMs: number;
}

/** `pieces` must not change until the call has ended, which may be after `sendChunk` has returned. */
export interface ChunkToSend {
  readonly clusterId: string;
  readonly chunkId: bigint;
  readonly generation: number;
  /** The data, in order. */
  readonly pieces: readonly Uint8Array[];
  /** Computed from `pieces` in this process; nodes in it rely on that. */
  readonly sha256: Uint8Array;
  /** See `WriteHeader`. */
  readonly reserveReplicaCount?: number;
}

export interface ChunkSenderOptions {
  readonly network: Network;
  readonly timers: Timers;
  readonly limits: SendLimits;
}

export interface Destination {
  /** The first node gets the data and forwards it to the others. */
  readonly places: readonly ChunkPlace[];
  readonly writeCopiesMin: number;
}

export interface SendOutcome {
  readonly confirmedNodeIds: readonly number[];
  /** Nodes that answered with an error, and the first one in the chain that did not answer. */
  readonly failures: ReadonlyMap<number, HoldfastError>;
  /** CRC-32 of the data, as computed by a node. */
  readonly crc32: number | undefined;
}

/**
 * Sends a chunk to its nodes once. Settles when the minimum of replicas is durable, after waiting up to `graceMs` for the
 * others, or when the attempt cannot succeed any more. Remaining replicas continue in the background. Errors: cancelled.
 */
export function sendChunk(
  options: ChunkSenderOptions,
  chunk: ChunkToSend,
  destination: Destination,
  scope: RequestScope,
): Promise<SendOutcome> {
  return new SendOnce(options, chunk, destination, scope).run();
}

/** The length of all pieces together. */
export function lengthOf(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((sum, piece) => sum + piece.length, 0);
}

class SendOnce {
  readonly #options: ChunkSenderOptions;
  readonly #chunk: ChunkToSend;
  readonly #destination: Destination;
  readonly #scope: RequestScope;
  readonly #confirmed = new Set<number>();
  readonly #failures = new Map<number, HoldfastError>();
  readonly #cancel = new AbortController();
  readonly #outcome = Promise.withResolvers<SendOutcome>();
  #crc32: number | undefined;
  #isSettled = false;
  #stall: Timer | undefined;
  #grace: Timer | undefined;
  #linger: Timer | undefined;

  constructor(options: ChunkSenderOptions, chunk: ChunkToSend, destination: Destination, scope: RequestScope) {
    this.#options = options;
    this.#chunk = chunk;
    this.#destination = destination;
    this.#scope = scope;
  }

  run(): Promise<SendOutcome> {
    const { signal } = this.#scope;
    if (signal.aborted) return Promise.reject(cancelledError());
    const onAbort = (): void => this.#abandon();
    signal.addEventListener("abort", onAbort, { once: true });
    this.#noteProgress();
    // `#call` never rejects; it records errors in the outcome.
    void this.#call();
    return this.#outcome.promise.finally(() => signal.removeEventListener("abort", onAbort));
  }

  async #call(): Promise<void> {
    const { network } = this.#options;
    const [first] = this.#destination.places;
    try {
      const client = network.client(ChunkDataService, first?.address ?? "");
      const call = client.writeChunk(this.#frames(), {
        signal: this.#cancel.signal,
        requestId: this.#scope.requestId,
        dataBytes: lengthOf(this.#chunk.pieces),
      });
      for await (const ack of call) this.#takeAck(ack);
      this.#end(new HoldfastError("unavailable", "The node ended the write without an answer."));
    } catch (error) {
      this.#end(toHoldfastError(error));
    }
  }

  *#frameValues(): Generator<WriteChunkRequest["frame"]> {
    const { clusterId, chunkId, generation, pieces, sha256, reserveReplicaCount = 0 } = this.#chunk;
    const forward = this.#destination.places.slice(1).map(({ nodeId, address }) => ({ nodeId, address }));
    const header = { clusterId, chunkId, generation, lengthBytes: lengthOf(pieces), forward, reserveReplicaCount };
    yield { case: "header", value: create(WriteHeaderSchema, { ...header, isHashedBySender: true }) };
    // Each frame is a new view, because nodes in this process share its block checksums by that.
    for (const piece of pieces)
      for (let offset = 0; offset < piece.length; offset += frameBytes)
        yield { case: "data", value: piece.subarray(offset, offset + frameBytes) };
    yield create(WriteChunkRequestSchema, { frame: { case: "trailer", value: { sha256 } } }).frame;
  }

  async *#frames(): AsyncGenerator<WriteChunkRequest> {
    for (const frame of this.#frameValues()) {
      this.#noteProgress();
      yield create(WriteChunkRequestSchema, { frame });
    }
  }

  #takeAck(ack: WriteChunkResponse): void {
    this.#noteProgress();
    // The address may belong to another node by now, whose replica was not granted.
    if (!this.#destination.places.some(({ nodeId }) => nodeId === ack.nodeId)) this.#failSilent(wrongNodeAnswered());
    else if (ack.isDurable) {
      this.#confirmed.add(ack.nodeId);
      this.#crc32 ??= ack.crc32;
    } else this.#failures.set(ack.nodeId, new HoldfastError(errorKindFromWire(ack.errorKind), ack.errorMessage));
    const { places, writeCopiesMin } = this.#destination;
    const answeredCount = this.#confirmed.size + this.#failures.size;
    if (answeredCount >= places.length || places.length - this.#failures.size < writeCopiesMin) this.#finish();
    else if (this.#confirmed.size >= writeCopiesMin) {
      this.#grace ??= this.#options.timers.after(this.#options.limits.graceMs, () => this.#finish());
    }
  }

  /** The call has ended. Nodes that have not answered count as failed. */
  #end(error: HoldfastError): void {
    this.#linger?.cancel();
    this.#failSilent(error);
    this.#finish();
  }

  /** Acknowledgements pass through the chain, so only the first node without one is known to have failed. */
  #failSilent(error: HoldfastError): void {
    const stopped = this.#destination.places.find(
      ({ nodeId }) => !this.#confirmed.has(nodeId) && !this.#failures.has(nodeId),
    );
    if (stopped !== undefined) this.#failures.set(stopped.nodeId, error);
  }

  #finish(): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.#stall?.cancel();
    this.#grace?.cancel();
    this.#linger = this.#options.timers.after(this.#options.limits.lingerMs, () => this.#cancel.abort());
    this.#outcome.resolve({
      confirmedNodeIds: [...this.#confirmed],
      failures: new Map(this.#failures),
      crc32: this.#crc32,
    });
  }

  #abandon(): void {
    if (this.#isSettled) return;
    this.#isSettled = true;
    this.#stall?.cancel();
    this.#grace?.cancel();
    this.#cancel.abort();
    this.#outcome.reject(cancelledError());
  }

  #noteProgress(): void {
    if (this.#isSettled) return;
    this.#stall?.cancel();
    const { timers, limits } = this.#options;
    this.#stall = timers.after(limits.stallMs, () => {
      const stalled = new HoldfastError("deadline", "The node took too long over the write.");
      this.#cancel.abort();
      this.#end(stalled);
    });
  }
}

function wrongNodeAnswered(): HoldfastError {
  return new HoldfastError("unavailable", "another node than the one meant answers there; the chunk goes elsewhere");
}
