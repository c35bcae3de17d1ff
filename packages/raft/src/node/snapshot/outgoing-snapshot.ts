import { crc32 } from "node:zlib";
import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import {
  InstallSnapshotRequestSchema,
  OfferSnapshotRequestSchema,
  RaftService,
  type InstallSnapshotRequest,
  type OfferSnapshotResponse,
} from "@holdfast/proto/raft/v1/raft";
import type { Network } from "@holdfast/rpc";
import type { Timer, Timers } from "@holdfast/runtime";
import type { StateSnapshot } from "../../api.ts";
import type { SnapshotMeta } from "../../core/log/entries.ts";
import type { PeerId, Term } from "../../core/types.ts";
import { bytesOfHex } from "../../transport/hello-codec.ts";
import { encodePosition } from "../../transport/position-codec.ts";
import { chainOf } from "./snapshot-chain.ts";

/** Time limit for the answer to an offer. */
const offerTimeoutMs = 5000;

/** The options that all of a node's outgoing snapshots share. */
export interface SnapshotStreamOptions {
  readonly network: Network;
  readonly timers: Timers;
  readonly clusterId: string;
  readonly self: PeerId;
  readonly incarnation: string;
  /** A stream is cancelled if it makes no progress for this long. The transfer then resumes on a new stream. */
  readonly stallMs: number;
}

export interface OutgoingSnapshotOptions extends SnapshotStreamOptions {
  readonly to: PeerId;
  readonly address: string;
  /** 16 random bytes. */
  readonly id: Uint8Array;
  readonly meta: SnapshotMeta;
  readonly snapshot: StateSnapshot;
}

/** Estimates the progress of an unfinished transfer, from 0 to 99. It is 0 if the size is unknown. */
export function transferPercent(bytes: number, sizeBytesEstimate: number): number {
  return sizeBytesEstimate <= 0 ? 0 : Math.min(99, Math.floor((100 * bytes) / sizeBytesEstimate));
}

/** A snapshot that is being sent to one member. It continues over several streams if necessary. */
export class OutgoingSnapshot {
  readonly #options: OutgoingSnapshotOptions;
  #sentBytes = 0;
  #streams = 0;
  #abort: AbortController | undefined;
  #watchdog: Timer | undefined;

  constructor(options: OutgoingSnapshotOptions) {
    this.#options = options;
  }

  get meta(): SnapshotMeta {
    return this.#options.meta;
  }

  get sentBytes(): number {
    return this.#sentBytes;
  }

  /** Number of streams started. */
  get streams(): number {
    return this.#streams;
  }

  /** The estimated progress in percent, at most 99. */
  get percent(): number {
    return transferPercent(this.#sentBytes, this.#options.snapshot.sizeBytesEstimate);
  }

  /**
   * Offers the snapshot to the member and streams the data that the member is missing. Resolves when the member has the
   * snapshot's state or a newer state. Errors from the stream are passed on, and calling the method again resumes the
   * transfer.
   */
  async run(term: Term): Promise<void> {
    const { network, address } = this.#options;
    const client = network.client(RaftService, address);
    this.#streams++;
    const abort = new AbortController();
    this.#abort = abort;
    try {
      const offer = await client.offerSnapshot(this.#offer(term), { timeoutMs: offerTimeoutMs, signal: abort.signal });
      if (!offer.isWanted) return;
      this.#restartWatchdog();
      const answer = await client.installSnapshot(this.#pieces(term, offer), { signal: abort.signal });
      if (!answer.isInstalled)
        throw new HoldfastError("unavailable", `member ${this.#options.to} did not install the snapshot`);
    } finally {
      this.#watchdog?.cancel();
      abort.abort();
    }
  }

  /** Cancels the current stream. */
  cancel(): void {
    this.#abort?.abort();
  }

  /** Cancels the current stream and releases the snapshot. */
  async close(): Promise<void> {
    this.cancel();
    await this.#options.snapshot.close();
  }

  #offer(term: Term) {
    const { clusterId, self, to, incarnation, id, meta, snapshot } = this.#options;
    return create(OfferSnapshotRequestSchema, {
      clusterId,
      from: self,
      to,
      incarnation: bytesOfHex(incarnation),
      term: BigInt(term),
      snapshotId: id,
      position: encodePosition(meta),
      sizeBytesEstimate: BigInt(Math.max(0, Math.round(snapshot.sizeBytesEstimate))),
    });
  }

  async *#pieces(term: Term, offer: OfferSnapshotResponse): AsyncGenerator<InstallSnapshotRequest> {
    const { clusterId, self, id, meta, snapshot } = this.#options;
    let number = offer.piece;
    let chain: Uint8Array = offer.chain;
    const base = {
      clusterId,
      from: self,
      term: BigInt(term),
      snapshotId: id,
      lastIndex: BigInt(meta.index),
      lastTerm: BigInt(meta.term),
    };
    for await (const piece of snapshot.pieces(offer.resumeKey)) {
      chain = chainOf(chain, piece.data);
      const { data, lastKey } = piece;
      yield create(InstallSnapshotRequestSchema, {
        ...base,
        piece: number,
        data,
        crc32: crc32(data),
        resumeKey: lastKey,
        chain,
      });
      number++;
      this.#sentBytes += data.length;
      this.#restartWatchdog();
    }
    yield create(InstallSnapshotRequestSchema, { ...base, piece: number, isLast: true, chain });
    this.#restartWatchdog();
  }

  #restartWatchdog(): void {
    this.#watchdog?.cancel();
    this.#watchdog = this.#options.timers.after(this.#options.stallMs, () => this.#abort?.abort());
  }
}
