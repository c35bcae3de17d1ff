import type { Duplicate, HoldfastError } from "@holdfast/base";
import type { Logger } from "@holdfast/observability";
import type { Clock } from "@holdfast/runtime";
import type { EntryId } from "../core/log/entries.ts";
import type { Message } from "../core/messages.ts";
import type { LogIndex, PeerId } from "../core/types.ts";
import type { LeaseMessage } from "../transport/lease-message.ts";
import {
  isOfLeader,
  type HeartbeatFields,
  type PeerAnswer,
  type PeerHello,
  type PeerStatus,
  type TransportListener,
} from "../transport/transport.ts";
import type { Bootstrap } from "./membership/bootstrap.ts";
import type { ConfChanges } from "./membership/conf-changes.ts";
import type { Members } from "./membership/members.ts";
import type { Post } from "./node-input.ts";

export interface PeerListenerOptions {
  readonly members: Members;
  readonly bootstrap: Bootstrap;
  readonly confChanges: ConfChanges;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly post: Post;
}

/** Receives the other members' messages, and queues those that this node may process. */
export class PeerListener implements TransportListener {
  readonly #options: PeerListenerOptions;
  #everyoneHasIndex = 0 as LogIndex;

  constructor(options: PeerListenerOptions) {
    this.#options = options;
  }

  /** Highest index that all members are known to have. Never decreases. */
  get everyoneHasIndex(): LogIndex {
    return this.#everyoneHasIndex;
  }

  onEveryoneHas(index: LogIndex): void {
    if (index > this.#everyoneHasIndex) this.#everyoneHasIndex = index;
  }

  onMessage(message: Message, incarnation: string, fields: HeartbeatFields): void {
    const { bootstrap, members, post } = this.#options;
    if (bootstrap.joinState === "undecided") {
      if (isOfLeader(message)) bootstrap.heardLeader();
      return;
    }
    // Ignore snapshot requests here. A snapshot arrives over its own stream, and the message would be useless without
    // the snapshot's content.
    if (message.kind === "snapshotRequest") return;
    if (message.kind === "voteRequest" && !bootstrap.mayVote) return;
    members.note(message, incarnation);
    post({ kind: "arrived", message, fields });
  }

  onWoken(): void {
    this.#options.post({ kind: "peerWoke" });
  }

  onLeaseMessage(message: LeaseMessage): void {
    this.#options.post({ kind: "leaseMessage", message });
  }

  onUnreachable(peer: PeerId): void {
    this.#options.post({ kind: "unreachable", peer });
  }

  onHeld(peer: PeerId, incarnation: string, held: EntryId): void {
    this.#options.members.promises.noteHeld(peer, incarnation, held);
  }

  onHello(peer: PeerId, hello: PeerHello): boolean {
    const { members, logger } = this.#options;
    const hasKeptPromises = !members.promises.hasLostPromises(peer, hello);
    if (!hasKeptPromises)
      logger.error("raft.member_rolled_back", { peer, term: hello.durableTerm, last: hello.durableIndex });
    return hasKeptPromises;
  }

  peerStatusOf(peer: PeerId, incarnation: string): PeerStatus {
    this.#saw(peer, incarnation);
    return this.#options.members.peerStatusOf(peer, incarnation);
  }

  cofounders(): ReadonlyMap<PeerId, string> {
    return this.#options.members.promises.cofounders;
  }

  onAnswer(peer: PeerId, answer: PeerAnswer): void {
    this.#saw(peer, answer.incarnation);
    this.#options.post({ kind: "answered", peer, answer });
  }

  onDuplicateRefused(duplicate: Duplicate): void {
    this.#options.post({ kind: "happened", event: { kind: "duplicateRefused", duplicate } });
  }

  onRefusedAsDuplicate(error: HoldfastError): void {
    this.#options.post({ kind: "happened", event: { kind: "refusedAsDuplicate", error } });
  }

  #saw(peer: PeerId, incarnation: string): void {
    const { confChanges, clock } = this.#options;
    if (incarnation !== "") confChanges.saw(peer, incarnation, clock.monotonicMs());
  }
}
