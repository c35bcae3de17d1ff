/** Charges the connection and the buffers of each request to its client (docs/reference/limits.md). */
import type { ServerResponse } from "node:http";
import { ClientTree, type ClientId } from "@holdfast/base";
import type { Counter, Gauge, Metrics } from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";
import { type Connection, createNodeTimers } from "@holdfast/runtime/node";
import { FairBudget, type Lease } from "../fs/limits/fair-budget.ts";
import { limitCounters } from "../fs/limits/limit-metrics.ts";

export interface HttpMemoryLimits {
  /** If a client reads nothing for this long, its download counts as paused and stops reading ahead. */
  readonly pauseMsMin: number;
  /** The per-client and total limits on memory for incomplete request bodies and unsent responses. */
  readonly clientBufferBytesMax: number;
  readonly bufferBytesMax: number;
  /**
   * The memory limit for the zips that are being generated. WebDAV listings have a separate budget of the same size.
   */
  readonly answerBytesMax: number;
}

/** Zips and listings have separate memory budgets, so that large zips never delay the listings of sync clients. */
type AnswerMemory = "zip_memory" | "listing_memory";

/** The memory that a generated response needs. */
export interface Reservation {
  readonly resource: AnswerMemory;
  readonly bytes: number;
}

/** Each connection may buffer this many bytes before its client is charged for the memory. */
const unchargedBytesMax = 32 * 1024;
const answersWaiting = { waitingMax: 1024, waitMsMax: 30_000 } as const;

/** The memory that the requests of all ports share. */
export class HttpMemory {
  readonly limits: HttpMemoryLimits;
  readonly clock: Clock;
  readonly answers: Readonly<Record<AnswerMemory, FairBudget>>;
  readonly #buffers = new ClientTree<ServerResponse>();
  readonly #closed: Counter;
  readonly #pausedGauge: Gauge;
  #pausedCount = 0;

  constructor(limits: HttpMemoryLimits, { clock, metrics }: { readonly clock: Clock; readonly metrics: Metrics }) {
    this.limits = limits;
    this.clock = clock;
    const budgetOf = (resource: AnswerMemory) =>
      new FairBudget(
        { ...answersWaiting, capacity: limits.answerBytesMax },
        { clock, timers: createNodeTimers(), counters: limitCounters(metrics, resource) },
      );
    this.answers = { zip_memory: budgetOf("zip_memory"), listing_memory: budgetOf("listing_memory") };
    this.#closed = limitCounters(metrics, "buffer_memory").reclaimed;
    this.#pausedGauge = metrics.gauge({
      name: "holdfast_gateway_downloads_paused",
      help: "Downloads whose clients are currently not reading.",
    });
  }

  /**
   * Records how many bytes are buffered for a request. These bytes are already in memory, so making the request wait
   * would not help. Instead, if a limit is exceeded, the gateway closes connections of the client with the most
   * buffered bytes, starting with the connection that has been inactive the longest.
   */
  setBuffered(response: ServerResponse, client: ClientId, bytes: number): void {
    const buffers = this.#buffers;
    if (bytes === 0) return void buffers.delete(response);
    buffers.set(response, client, bytes);
    const closeOldest = ([oldest]: ReadonlySet<ServerResponse>): boolean => {
      // Never close the response that is asking for memory. A single response may exceed the limits.
      if (oldest === undefined || oldest === response) return false;
      buffers.delete(oldest);
      oldest.destroy();
      this.#closed.add();
      return true;
    };
    const { clientBufferBytesMax, bufferBytesMax } = this.limits;
    while ((buffers.weightsOf(client)[0] ?? 0) > clientBufferBytesMax)
      if (!closeOldest(buffers.itemsOfLargest(client))) break;
    while (buffers.weight > bufferBytesMax) if (!closeOldest(buffers.itemsOfLargest())) break;
  }

  countPaused(change: 1 | -1): void {
    this.#pausedCount += change;
    this.#pausedGauge.set(this.#pausedCount);
  }
}

/** Tracks one request's use of the gateway's shared resources. */
export class RequestUsage {
  readonly #memory: HttpMemory;
  readonly #response: ServerResponse;
  readonly #connection: Connection;
  #client: ClientId;
  #hasBuffered = false;
  #pausedAtMs: number | undefined;

  /** `client` identifies the request by its IP address. It is charged until the caller has been authenticated. */
  constructor(memory: HttpMemory, response: ServerResponse, connection: Connection, client: ClientId) {
    this.#memory = memory;
    this.#response = response;
    this.#connection = connection;
    this.#client = client;
    connection.chargeTo(client);
    // Node emits this event when a response has been ended, and has been handed to the socket.
    response.on("prefinish", () => this.setBuffered(response.writableLength));
  }

  get pauseMsMin(): number {
    return this.#memory.limits.pauseMsMin;
  }

  /** Call this as soon as the caller is authenticated. */
  chargeTo(client: ClientId): void {
    if (client === this.#client) return;
    this.#client = client;
    this.#connection.chargeTo(client);
  }

  /** Records how many bytes of the request's body or of the response are in memory, waiting for the client. */
  setBuffered(bytes: number): void {
    const response = this.#response;
    const chargedBytes = bytes > unchargedBytesMax && !response.destroyed ? bytes : 0;
    if (chargedBytes === 0 && !this.#hasBuffered) return;
    if (!this.#hasBuffered) response.once("close", () => this.setBuffered(0));
    this.#hasBuffered = true;
    this.#memory.setBuffered(response, this.#client, chargedBytes);
  }

  /**
   * Marks a download as paused while `wait` runs. A download can stay paused indefinitely, unless the gateway needs the
   * memory that it holds. The gateway then closes the connection, and the client can resume the download with a range
   * request.
   */
  async whilePaused(wait: () => Promise<unknown>): Promise<void> {
    // The client has already been silent for `pauseMsMin` when this is called.
    this.#pausedAtMs = this.#memory.clock.monotonicMs() - this.pauseMsMin;
    this.#memory.countPaused(1);
    this.setBuffered(this.#response.writableLength);
    try {
      await wait();
    } finally {
      this.setBuffered(0);
      this.#memory.countPaused(-1);
      this.#pausedAtMs = undefined;
    }
  }

  /**
   * Reserves memory while `send` generates a large response. The connection is closed if the memory is reclaimed.
   * Errors: those of `send`, tooBusy, cancelled.
   */
  async withMemory<T>(
    { resource, bytes }: Reservation,
    signal: AbortSignal,
    send: (lease: Lease) => Promise<T>,
  ): Promise<T> {
    const { answers, clock } = this.#memory;
    const lease = await answers[resource].acquire(this.#client, bytes, signal, {
      stalledMs: () => (this.#pausedAtMs === undefined ? 0 : clock.monotonicMs() - this.#pausedAtMs),
      onReclaimed: () => void this.#response.destroy(),
    });
    try {
      return await send(lease);
    } finally {
      lease.release();
    }
  }
}
