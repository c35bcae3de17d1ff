import type { Duplicate, HoldfastError } from "@holdfast/base";
import type { EntryId } from "../core/log/entries.ts";
import type { Message } from "../core/messages.ts";
import type { LogIndex, PeerId, Term } from "../core/types.ts";
import type { LeaseMessage } from "./lease-message.ts";

/** The state of a member's log, which it announces when it opens a stream. */
export interface PeerHello {
  /** The id of the member's log folder, 32 hex digits. It changes when the folder is recreated. */
  readonly incarnation: string;
  /** The id of the member's process, in hex digits. It changes at every start. */
  readonly life: string;
  readonly durableTerm: Term;
  /** The candidate that the member voted for in that term, or 0 if the member has not voted. */
  readonly durableVote: PeerId;
  readonly durableIndex: LogIndex;
  /** True while the member does not know yet whether there is a group to join. */
  readonly isUndecided: boolean;
  /** The member's admission round, which matters only while the member is undecided. See `Admission.round`. */
  readonly round: number;
}

/**
 * Whether a peer's log is trusted.
 * - `member`: the log is trusted.
 * - `stranger`: the group has recorded a different log folder for this peer.
 * - `rolledBack`: the log lacks votes or acknowledged entries, for example after a restore from an old copy.
 */
export type PeerStatus = "member" | "stranger" | "rolledBack";

/** A peer's answer to a hello. */
export interface PeerAnswer {
  readonly incarnation: string;
  /**
   * How the peer treats this node. Undefined if the status is missing from the answer or is unknown to this version.
   */
  readonly peerStatus: PeerStatus | undefined;
  /** True if the peer has ever taken part in a term. */
  readonly hasHistory: boolean;
  /** The round of the hello that this answers. */
  readonly round: number;
  /** The folder ids of the other founders. They were new when the group was founded. */
  readonly cofounders: ReadonlyMap<PeerId, string>;
}

/** What a heartbeat or its answer says about resting. See `GroupRest`. */
export interface RestFields {
  /** In a heartbeat, the time until the next one. It is 0 unless the group rests. */
  readonly nextHeartbeatMs: number;
  /** In an answer, whether the follower may rest. */
  readonly mayRest: boolean;
}

/** The fields of a frame that accompany a heartbeat or its answer. */
export interface HeartbeatFields extends RestFields {
  /** In an answer, how long the sender promises not to vote, or 0 if it makes no promise. */
  readonly promiseMs: number;
}

/** Receives incoming messages and events from a transport. Calls never overlap, and never happen inside `send`. */
export interface TransportListener {
  /**
   * Receives a well-formed message from a member, along with the sender's folder id. The message's content must still
   * be validated.
   */
  onMessage(message: Message, incarnation: string, fields: HeartbeatFields): void;
  /** A member has stopped resting. */
  onWoken(): void;
  /** Receives a message about a follower lease from a member whose log is trusted. */
  onLeaseMessage(message: LeaseMessage): void;
  /** Recent messages to this peer were lost. */
  onUnreachable(peer: PeerId): void;
  /** A leader reports the last entry on its disk. Followers report this in their acknowledgements instead. */
  onHeld(peer: PeerId, incarnation: string, held: EntryId): void;
  /** A peer reports that all members have the log up to this index. */
  onEveryoneHas(index: LogIndex): void;
  /**
   * Called when a member opens a stream. Return false if the member has lost votes or acknowledgements. The transport
   * then informs the member and stops trusting the stream. The member's other streams are unaffected, because they may
   * come from a different run of its process.
   */
  onHello(peer: PeerId, hello: PeerHello): boolean;
  /**
   * Returns how a member with this folder id is currently treated. Messages are passed on only if the status is
   * `member`. The exception is a leader's messages, which are always passed on: the voters have elected the leader, and
   * this node may not yet know about the leader's readmission.
   */
  peerStatusOf(peer: PeerId, incarnation: string): PeerStatus;
  /** The folder ids of the other founders, if this node founded the group. */
  cofounders(): ReadonlyMap<PeerId, string>;
  /** A member answered a hello. */
  onAnswer(peer: PeerId, answer: PeerAnswer): void;
  /** A process that runs on a copy of a member's folder was refused. */
  onDuplicateRefused(duplicate: Duplicate): void;
  /** A member has refused this node, because another process with this node's id answers at its address. */
  onRefusedAsDuplicate(error: HoldfastError): void;
}

/** Whether only leaders send messages of this kind. */
export function isOfLeader({ kind }: Message): boolean {
  return kind === "appendRequest" || kind === "heartbeatRequest" || kind === "timeoutNow";
}
