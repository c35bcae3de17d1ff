import type { RaftEvent } from "../api.ts";
import type { Input, Tick } from "../core/input.ts";
import type { Message } from "../core/messages.ts";
import type { RaftView } from "../core/raft-core.ts";
import type { PeerId } from "../core/types.ts";
import type { LeaseMessage } from "../transport/lease-message.ts";
import type { HeartbeatFields, PeerAnswer } from "../transport/transport.ts";
import type { ReceivedSnapshot } from "./snapshot/received-snapshot.ts";

/** An input in a node's queue. Most are passed to the core; the others are handled by the loop itself. */
export type NodeInput =
  | Input
  /** A member sent a message. */
  | { readonly kind: "arrived"; readonly message: Message; readonly fields: HeartbeatFields }
  /** A member has stopped resting. */
  | { readonly kind: "peerWoke" }
  /** A member sent a message about a follower lease. */
  | { readonly kind: "leaseMessage"; readonly message: LeaseMessage }
  /** Nothing has happened, but a turn is needed. */
  | { readonly kind: "wake" }
  /** A member answered this node's hello. */
  | { readonly kind: "answered"; readonly peer: PeerId; readonly answer: PeerAnswer }
  /** A snapshot replaced the state and the log. */
  | { readonly kind: "snapshotInstalled"; readonly snapshot: ReceivedSnapshot }
  /** An event for subscribers. */
  | { readonly kind: "happened"; readonly event: RaftEvent }
  /** The log or the state machine failed, so the node must stop. `what` is the message for the log file. */
  | { readonly kind: "failed"; readonly what: string; readonly error: unknown };

/** The callbacks from the loop to the node that owns it. */
export interface LoopOwner {
  /** Called for every event, in order. */
  onEvent(event: RaftEvent): void;
  /** Returns the ticks with which a turn begins. */
  beforeTurn(): readonly Tick[];
  afterTurn(view: RaftView): void;
  /** Called once the node has stopped or failed. */
  onEnd(): void;
}

/** Adds an input to the queue. It is processed in the next turn. */
export type Post = (input: NodeInput) => void;
