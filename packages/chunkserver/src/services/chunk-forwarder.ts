import { create } from "@bufbuild/protobuf";
import { AsyncQueue, HoldfastError, must } from "@holdfast/base";
import type { Span } from "@holdfast/observability";
import { ChunkDataService, WriteChunkRequestSchema, WriteChunkResponseSchema } from "@holdfast/proto/chunk/v1/chunk";
import type { ForwardTarget, WriteChunkRequest, WriteChunkResponse, WriteHeader } from "@holdfast/proto/chunk/v1/chunk";
import { errorKindToWire, type Network } from "@holdfast/rpc";
import type { Timer, Timers } from "@holdfast/runtime";
import { toHoldfastError } from "../wire/to-holdfast-error.ts";

export interface ForwardLimits {
  /** Data that may be buffered for the next node. */
  readonly backlogBytesMax: number;
  /**
   * How long to wait the first time that the next node in the chain is slow to accept data. Each later wait is half as
   * long as the previous one. If a wait times out, forwarding is abandoned.
   */
  readonly stallMs: number;
  /** The time allowed between the trailer and the last acknowledgement. */
  readonly ackTimeoutMs: number;
  /** How long an acknowledgement is held back so that it can share a packet with those of other nodes. */
  readonly ackDelayMs: number;
}

export interface ChunkForwarderOptions {
  readonly network: Network;
  readonly timers: Timers;
  readonly limits: ForwardLimits;
  readonly header: WriteHeader;
  /** The remaining nodes of the chain, starting with the next node. The list must not be empty. */
  readonly targets: readonly ForwardTarget[];
  readonly requestId: string;
  readonly span?: Span | undefined;
  /** Called exactly once for each target. */
  readonly onAck: (ack: WriteChunkResponse) => void;
}

/**
 * Forwards a write to the next node of the chain while its data is still arriving. If the next node is slow or offline,
 * the local write is delayed only briefly (see `stallMs`) and still succeeds. That node and all nodes after it are then
 * reported as not durable.
 */
export class ChunkForwarder {
  readonly #options: ChunkForwarderOptions;
  readonly #frames: AsyncQueue<WriteChunkRequest>;
  readonly #cancel = new AbortController();
  readonly #unanswered: Set<number>;
  readonly #finished: Promise<void>;
  #backlogBytes = 0;
  #stallMsLeft: number;
  #onRoom: (() => void) | undefined;
  #abandonReason: HoldfastError | undefined;
  #isOver = false;
  #ackTimer: Timer | undefined;

  constructor(options: ChunkForwarderOptions) {
    this.#options = options;
    this.#stallMsLeft = options.limits.stallMs;
    this.#unanswered = new Set(options.targets.map(({ nodeId }) => nodeId));
    this.#frames = new AsyncQueue((frame) => this.#noteSent(frame));
    const forward = options.targets.slice(1);
    this.#frames.push(
      create(WriteChunkRequestSchema, { frame: { case: "header", value: { ...options.header, forward } } }),
    );
    this.#finished = this.#run();
  }

  /** Sends a frame. If a promise is returned, the writer must wait for it before the next frame. Never rejects. */
  push(frame: WriteChunkRequest): Promise<void> | undefined {
    if (this.#isOver) return undefined;
    if (frame.frame.case === "data") this.#backlogBytes += frame.frame.value.length;
    this.#frames.push(frame);
    if (frame.frame.case === "trailer") this.#expectAcks();
    return this.#backlogBytes > this.#options.limits.backlogBytesMax ? this.#waitForRoom() : undefined;
  }

  /** Settles when `onAck` was called for every target. Never rejects. */
  finished(): Promise<void> {
    return this.#finished;
  }

  /** Tells the remaining nodes of the chain to discard the write. */
  abort(): void {
    this.#abandon(new HoldfastError("cancelled", "The write was cancelled before it finished."));
  }

  async #run(): Promise<void> {
    const { network, header, targets, requestId, span } = this.#options;
    const { address } = must(targets[0], "a forwarder has a target");
    try {
      const call = network
        .client(ChunkDataService, address)
        .writeChunk(this.#frames, { signal: this.#cancel.signal, requestId, span, dataBytes: header.lengthBytes });
      for await (const ack of call) if (this.#unanswered.delete(ack.nodeId)) this.#options.onAck(ack);
      this.#failUnanswered(
        new HoldfastError("unavailable", "The next node ended the write without acknowledging this replica."),
      );
    } catch (error) {
      this.#failUnanswered(this.#abandonReason ?? toHoldfastError(error));
    } finally {
      this.#isOver = true;
      this.#ackTimer?.cancel();
      this.#frames.end();
      this.#onRoom?.();
    }
  }

  #failUnanswered(error: HoldfastError): void {
    const errorKind = errorKindToWire(error.kind);
    for (const nodeId of this.#unanswered) {
      this.#options.onAck(
        create(WriteChunkResponseSchema, { nodeId, isDurable: false, errorKind, errorMessage: error.message }),
      );
    }
    this.#unanswered.clear();
  }

  #expectAcks(): void {
    this.#frames.end();
    const { timers, limits } = this.#options;
    this.#ackTimer = timers.after(limits.ackTimeoutMs, () => {
      this.#abandon(new HoldfastError("deadline", "The next node did not acknowledge in time."));
    });
  }

  async #waitForRoom(): Promise<void> {
    const { timers } = this.#options;
    const stallMs = this.#stallMsLeft;
    const isInTime = await new Promise<boolean>((resolve) => {
      const timer = timers.after(stallMs, () => resolve(false));
      this.#onRoom = () => {
        timer.cancel();
        resolve(true);
      };
    });
    this.#onRoom = undefined;
    // Halve the timeout after every wait, so that forwarding is also abandoned if a node is always slightly too slow.
    this.#stallMsLeft = Math.max(1, stallMs / 2);
    if (!isInTime) this.#abandon(new HoldfastError("tooBusy", "The next node accepted data too slowly."));
  }

  #abandon(reason: HoldfastError): void {
    if (this.#isOver) return;
    this.#abandonReason ??= reason;
    this.#isOver = true;
    this.#frames.end();
    this.#cancel.abort();
  }

  #noteSent(frame: WriteChunkRequest): void {
    if (frame.frame.case !== "data") return;
    this.#backlogBytes -= frame.frame.value.length;
    if (this.#backlogBytes <= this.#options.limits.backlogBytesMax) this.#onRoom?.();
  }
}
