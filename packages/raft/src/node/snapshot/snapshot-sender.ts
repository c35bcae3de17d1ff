import { errorMessageOf, HoldfastError, isHoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Clock, Random } from "@holdfast/runtime";
import type { SnapshotTransfer, StateMachine, StateSnapshot } from "../../api.ts";
import type { SnapshotMeta } from "../../core/log/entries.ts";
import type { LogIndex, PeerId, Term } from "../../core/types.ts";
import type { Post } from "../node-input.ts";
import { OutgoingSnapshot, type SnapshotStreamOptions } from "./outgoing-snapshot.ts";

export interface SnapshotSenderOptions extends SnapshotStreamOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly stateMachine: StateMachine;
  /**
   * Waits until an index is applied, and returns the term and membership at that index. Returns undefined if the log no
   * longer contains it.
   */
  readonly describe: (index: LogIndex) => Promise<SnapshotMeta | undefined>;
  /** Delay after a failed transfer to a member. */
  readonly retryMs: number;
  /** The snapshot of an interrupted transfer is released if the transfer has not resumed within this time. */
  readonly keptMs: number;
  /** Receives `snapshotSent` after each request, and events for subscribers. */
  readonly post: Post;
}

/** A request to send a snapshot. */
export interface SnapshotRequest {
  readonly peer: PeerId;
  /** host:port; undefined = unknown. */
  readonly address: string | undefined;
  /** The leader's term. */
  readonly term: Term;
  /** First entry of the leader's log. */
  readonly firstIndex: LogIndex;
}

interface Transfer {
  readonly outgoing: OutgoingSnapshot;
  isRunning: boolean;
  idleSinceMs: number;
}

/** Sends snapshots to members that need entries which the log no longer contains. Each transfer has its own stream. */
export class SnapshotSender {
  readonly #options: SnapshotSenderOptions;
  readonly #transfers = new Map<PeerId, Transfer>();
  readonly #opening = new Set<PeerId>();
  readonly #running = new Set<Promise<void>>();
  #isStopped = false;

  constructor(options: SnapshotSenderOptions) {
    this.#options = options;
  }

  /**
   * Sends the snapshot that the core has requested. An interrupted transfer is resumed if the log still contains the
   * entries that follow its snapshot. Otherwise a new snapshot is sent.
   */
  send(request: SnapshotRequest): void {
    const { peer } = request;
    if (this.#isStopped || this.#opening.has(peer) || this.#transfers.get(peer)?.isRunning === true) return;
    this.#track(this.#send(request));
  }

  /** Transfers in progress. */
  transfers(): readonly SnapshotTransfer[] {
    return [...this.#transfers].map(([peer, { outgoing }]) => ({
      peer,
      index: outgoing.meta.index,
      sentBytes: outgoing.sentBytes,
      percent: outgoing.percent,
    }));
  }

  /** Index of the oldest snapshot in transfer. Its receiver needs the log entries after it. */
  get lowestIndex(): LogIndex | undefined {
    const indexes = [...this.#transfers.values()].map(({ outgoing }) => outgoing.meta.index);
    return indexes.length === 0 ? undefined : (Math.min(...indexes) as LogIndex);
  }

  /** Releases the snapshots of transfers that have been idle for longer than `keptMs`. */
  tidy(): void {
    const nowMs = this.#options.clock.monotonicMs();
    for (const [peer, transfer] of this.#transfers)
      if (!transfer.isRunning && nowMs - transfer.idleSinceMs > this.#options.keptMs) this.#drop(peer);
  }

  /** Cancels all transfers, because this node is no longer the leader. */
  end(): void {
    for (const peer of this.#transfers.keys()) this.#drop(peer);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.end();
    await Promise.all(this.#running);
  }

  async #send(request: SnapshotRequest): Promise<void> {
    const { peer } = request;
    const { logger, timers, retryMs, post } = this.#options;
    try {
      const transfer = this.#resumeOrDrop(request) ?? (await this.#begin(request));
      await this.#run(request, transfer);
      this.#drop(peer);
      post({ kind: "snapshotSent", peer, isOk: true });
    } catch (error) {
      if (!isHoldfastError(error)) throw error;
      const transfer = this.#transfers.get(peer);
      const sentBytes = transfer?.outgoing.sentBytes ?? 0;
      logger.warn("raft.snapshot_broke", { peer, sentBytes, kind: error.kind, message: error.message });
      post({ kind: "happened", event: { kind: "snapshotBroke", peer, sentBytes } });
      if (!this.#isStopped) timers.after(retryMs, () => post({ kind: "snapshotSent", peer, isOk: false }));
    }
  }

  async #run({ peer, term }: SnapshotRequest, transfer: Transfer): Promise<void> {
    const { outgoing } = transfer;
    const { index } = outgoing.meta;
    const { logger, clock, post } = this.#options;
    const startedMs = clock.monotonicMs();
    transfer.isRunning = true;
    logger.info("raft.snapshot_sending", { peer, index, stream: outgoing.streams + 1 });
    post({ kind: "happened", event: { kind: "snapshotSending", peer, index } });
    try {
      await outgoing.run(term);
    } finally {
      transfer.isRunning = false;
      transfer.idleSinceMs = clock.monotonicMs();
    }
    const durationMs = Math.round(clock.monotonicMs() - startedMs);
    const bytes = outgoing.sentBytes;
    logger.info("raft.snapshot_sent", { peer, index, bytes, durationMs });
    post({ kind: "happened", event: { kind: "snapshotSent", peer, index, bytes } });
  }

  /**
   * Returns the member's interrupted transfer. If the entries after that snapshot have since been compacted, the
   * transfer is dropped instead.
   */
  #resumeOrDrop({ peer, firstIndex }: SnapshotRequest): Transfer | undefined {
    const transfer = this.#transfers.get(peer);
    if (transfer === undefined) return undefined;
    if (transfer.outgoing.meta.index + 1 >= firstIndex) return transfer;
    this.#drop(peer);
    return undefined;
  }

  async #begin({ peer, address }: SnapshotRequest): Promise<Transfer> {
    const { stateMachine, random, clock } = this.#options;
    if (stateMachine.snapshots === undefined) throw cannotSend(peer, "the state machine does not support snapshots");
    if (address === undefined) throw cannotSend(peer, "its address is not known");
    this.#opening.add(peer);
    let snapshot: StateSnapshot | undefined;
    try {
      snapshot = await stateMachine.snapshots.open();
      const meta = await this.#options.describe(snapshot.index);
      if (this.#isStopped) throw cannotSend(peer, "this master is stopping");
      if (meta === undefined) throw cannotSend(peer, `entry ${snapshot.index} is no longer in the log`);
      const outgoing = new OutgoingSnapshot({
        ...this.#options,
        to: peer,
        address,
        id: random.bytes(16),
        meta,
        snapshot,
      });
      const transfer = { outgoing, isRunning: false, idleSinceMs: clock.monotonicMs() };
      this.#transfers.set(peer, transfer);
      return transfer;
    } catch (error) {
      await snapshot?.close();
      throw error;
    } finally {
      this.#opening.delete(peer);
    }
  }

  #drop(peer: PeerId): void {
    const transfer = this.#transfers.get(peer);
    this.#transfers.delete(peer);
    if (transfer === undefined) return;
    const closed = transfer.outgoing.close().catch((error: unknown) => {
      this.#options.logger.warn("raft.snapshot_close_failed", { peer, message: errorMessageOf(error) });
    });
    this.#track(closed);
  }

  /** Makes `stop` wait for background work. */
  #track(work: Promise<void>): void {
    this.#running.add(work);
    void work.finally(() => this.#running.delete(work));
  }
}

function cannotSend(peer: PeerId, why: string): HoldfastError {
  return new HoldfastError("unavailable", `member ${peer} needs a snapshot, but none can be sent: ${why}`);
}
