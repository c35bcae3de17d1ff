import { crc32 } from "node:zlib";
import { create } from "@bufbuild/protobuf";
import { equalBytes, errorMessageOf, handledElsewhere, HoldfastError, toHex } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import {
  InstallSnapshotResponseSchema,
  OfferSnapshotResponseSchema,
  type InstallSnapshotRequest,
  type InstallSnapshotResponse,
  type OfferSnapshotRequest,
  type OfferSnapshotResponse,
} from "@holdfast/proto/raft/v1/raft";
import { Semaphore, type Timer, type Timers } from "@holdfast/runtime";
import type { StateInstallation, StateMachine } from "../../api.ts";
import type { SnapshotMeta } from "../../core/log/entries.ts";
import type { LogIndex, PeerId, Term } from "../../core/types.ts";
import { decodePosition } from "../../transport/position-codec.ts";
import { transferPercent } from "./outgoing-snapshot.ts";
import { chainOf } from "./snapshot-chain.ts";
import type { SnapshotInstaller } from "./snapshot-installer.ts";

export interface SnapshotReceiverOptions {
  readonly stateMachine: StateMachine;
  readonly timers: Timers;
  readonly logger: Logger;
  readonly clusterId: string;
  readonly self: PeerId;
  /** Returns the node's current term and commit index. */
  readonly position: () => { readonly term: Term; readonly commitIndex: LogIndex };
  /** An incomplete snapshot is deleted after this time without new pieces. */
  readonly keptMs: number;
  /** Installs a snapshot once it is complete. */
  readonly installer: Pick<SnapshotInstaller, "offer">;
}

interface Incoming {
  readonly id: string;
  readonly from: PeerId;
  readonly term: Term;
  readonly meta: SnapshotMeta;
  readonly installation: StateInstallation;
  readonly sizeBytesEstimate: number;
  piece: number;
  resumeKey: Uint8Array;
  chain: Uint8Array;
  bytes: number;
  /** The stream that may add pieces. Older streams may still deliver some, which are ignored. */
  stream: symbol | undefined;
  /** Resolves when the current piece was added. */
  adding: Promise<void>;
}

/** Receives snapshots from leaders: one at a time, piece by piece, over several streams if necessary. */
export class SnapshotReceiver {
  readonly #options: SnapshotReceiverOptions;
  #incoming: Incoming | undefined;
  /** A complete snapshot is being installed. */
  #isInstalling = false;
  #isRefusing = false;
  #expiry: Timer | undefined;
  /** Held while an offer is handled or an incomplete snapshot is deleted. */
  readonly #lock = new Semaphore(1);

  constructor(options: SnapshotReceiverOptions) {
    this.#options = options;
  }

  /** Progress of the snapshot that is being received. */
  get progress(): { readonly from: PeerId; readonly index: LogIndex; readonly percent: number } | undefined {
    const incoming = this.#incoming;
    if (incoming === undefined) return undefined;
    const { from, meta, bytes, sizeBytesEstimate } = incoming;
    return { from, index: meta.index, percent: transferPercent(bytes, sizeBytesEstimate) };
  }

  /** Answers an offer with the position at which the leader should start or resume sending. */
  readonly offerSnapshot = (offer: OfferSnapshotRequest): Promise<OfferSnapshotResponse> =>
    this.#lock.run(() => this.#offer(offer));

  /** Receives the pieces of an offered snapshot, and installs it after the last one. Errors: `invalidArgument`. */
  readonly installSnapshot = async (
    pieces: AsyncIterable<InstallSnapshotRequest>,
  ): Promise<InstallSnapshotResponse> => {
    const stream = Symbol("stream");
    try {
      for await (const piece of pieces) {
        const incoming = this.#incomingOf(piece, stream);
        if (!piece.isLast) {
          await this.#add(incoming, piece, stream);
          continue;
        }
        if (piece.piece !== incoming.piece || !equalBytes(piece.chain, incoming.chain))
          throw broken("the last piece is out of sequence");
        return await this.#finish(incoming);
      }
      throw new HoldfastError("invalidArgument", "the snapshot stream ended before its last piece");
    } finally {
      if (this.#incoming?.stream === stream) this.#incoming.stream = undefined;
      this.#expireLater();
    }
  };

  /** Refuses all further offers, because the node has stopped. */
  refuse(): void {
    this.#isRefusing = true;
  }

  /** Refuses further offers, and deletes an incomplete snapshot. */
  async stop(): Promise<void> {
    this.refuse();
    this.#expiry?.cancel();
    await this.#lock.run(() => this.#discardIncoming());
  }

  async #offer(offer: OfferSnapshotRequest): Promise<OfferSnapshotResponse> {
    const { clusterId, self, stateMachine, logger } = this.#options;
    if (offer.clusterId !== clusterId || offer.to !== self) {
      throw new HoldfastError(
        "wrongCluster",
        `The snapshot was meant for another member. This is member ${self} of cluster "${clusterId}".`,
      );
    }
    if (this.#isRefusing || stateMachine.snapshots === undefined)
      throw new HoldfastError("unavailable", `member ${self} does not accept snapshots at the moment; try again`);
    // Accept one snapshot at a time, because the state machine has room for only one besides its current state.
    if (this.#isInstalling)
      throw new HoldfastError(
        "unavailable",
        `member ${self} is installing another snapshot; offer this one again in a moment`,
      );
    const meta = decodePosition(offer.position);
    if (meta === undefined) throw new HoldfastError("invalidArgument", "the offered position cannot be read");
    const position = this.#options.position();
    const term = BigInt(position.term);
    if (Number(offer.term) < position.term || meta.index <= position.commitIndex)
      return create(OfferSnapshotResponseSchema, { term, isWanted: false });
    const id = toHex(offer.snapshotId);
    if (this.#incoming?.id !== id) {
      await this.#discardIncoming();
      this.#incoming = {
        id,
        from: offer.from as PeerId,
        term: Number(offer.term) as Term,
        meta,
        installation: await stateMachine.snapshots.begin(),
        sizeBytesEstimate: Number(offer.sizeBytesEstimate),
        piece: 0,
        resumeKey: new Uint8Array(0),
        chain: new Uint8Array(0),
        bytes: 0,
        stream: undefined,
        adding: Promise.resolve(),
      };
      logger.info("raft.snapshot_receiving", { from: offer.from, index: meta.index });
    }
    const incoming = this.#incoming;
    // From now on, older streams cannot add pieces. If a piece is being added, wait for it so that the answer includes
    // it.
    incoming.stream = undefined;
    await incoming.adding;
    this.#expireLater();
    const { piece, resumeKey, chain } = incoming;
    return create(OfferSnapshotResponseSchema, { term, isWanted: true, piece, resumeKey, chain });
  }

  #incomingOf(piece: InstallSnapshotRequest, stream: symbol): Incoming {
    const incoming = this.#incoming;
    if (incoming?.id !== toHex(piece.snapshotId)) throw broken("the snapshot was not offered");
    incoming.stream ??= stream;
    if (incoming.stream !== stream) throw broken("a newer stream has replaced it");
    return incoming;
  }

  async #add(incoming: Incoming, piece: InstallSnapshotRequest, stream: symbol): Promise<void> {
    const chain = chainOf(incoming.chain, piece.data);
    const isNext = piece.piece === incoming.piece && equalBytes(chain, piece.chain);
    if (!isNext || crc32(piece.data) !== piece.crc32)
      throw broken(`piece ${piece.piece} is damaged or out of sequence`);
    const added = incoming.installation.add({ data: piece.data, lastKey: piece.resumeKey });
    incoming.adding = added.catch(handledElsewhere);
    try {
      await added;
    } catch (error) {
      await this.#discardIncoming().catch((failure: unknown) => this.#logFailedDiscard(failure));
      throw error;
    }
    incoming.piece++;
    incoming.resumeKey = piece.resumeKey;
    incoming.chain = chain;
    incoming.bytes += piece.data.length;
    if (incoming.stream !== stream) throw broken("a newer stream has replaced it");
    this.#expireLater();
  }

  async #finish(incoming: Incoming): Promise<InstallSnapshotResponse> {
    this.#expiry?.cancel();
    this.#incoming = undefined;
    const { from, term, meta, installation } = incoming;
    this.#isInstalling = true;
    const isInstalled = await this.#options.installer.offer({ from, term, meta, installation }).finally(() => {
      this.#isInstalling = false;
    });
    return create(InstallSnapshotResponseSchema, { term: BigInt(this.#options.position().term), isInstalled });
  }

  #expireLater(): void {
    this.#expiry?.cancel();
    if (this.#incoming === undefined) return;
    this.#expiry = this.#options.timers.after(this.#options.keptMs, () => {
      this.#lock.run(() => this.#discardIncoming()).catch((error: unknown) => this.#logFailedDiscard(error));
    });
  }

  #logFailedDiscard(error: unknown): void {
    this.#options.logger.warn("raft.snapshot_discard_failed", { message: errorMessageOf(error) });
  }

  async #discardIncoming(): Promise<void> {
    const incoming = this.#incoming;
    this.#incoming = undefined;
    if (incoming === undefined) return;
    incoming.stream = Symbol("discarded");
    await incoming.adding;
    await incoming.installation.discard();
  }
}

function broken(reason: string): HoldfastError {
  return new HoldfastError(
    "invalidArgument",
    `The snapshot stream failed because ${reason}. Offer the snapshot again to resume.`,
  );
}
