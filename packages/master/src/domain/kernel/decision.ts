import type { ErrorKind, ErrorReason, Result } from "@holdfast/base";
import type { CommandOutcome } from "./commands.ts";
import type { DomainEvent } from "./events.ts";

/** Why a command is not carried out: the kind a caller sees and one sentence without secrets. */
export interface Refusal {
  readonly kind: ErrorKind;
  readonly message: string;
  readonly reason?: ErrorReason | undefined;
  /** Set if the message states this account's quota or limits, which nobody else is told. */
  readonly accountId?: number;
}

/** What a command leads to. No events: everything is as wanted already. */
export interface Decision {
  readonly events: readonly DomainEvent[];
  readonly outcome: CommandOutcome;
}

/** What a decision may know besides the tables; the same context and tables give the same decision. */
export interface DecideContext {
  /** Leader time of the batch; never less than that of any earlier one. */
  readonly atMs: number;
  /** The term in which the leader decides. */
  readonly term: number;
  /** See EventBatch.actor. */
  readonly actor: string;
  /** See `ExecuteRequest.comparison`. */
  readonly comparison?: CommandOutcome["comparison"];
  /** Whether the leader can move staged content on to the nodes now. Default false. */
  readonly mayStage?: boolean | undefined;
  /** Replicas that must be durable before a write counts. */
  readonly writeCopiesMin: number;
  /** What the leader observes of the nodes now, by node id; nodes it has not heard of in its term are absent. */
  readonly nodes: ReadonlyMap<number, ObservedNode>;
}

/** A node as the leader's heartbeats show it. */
export interface ObservedNode {
  readonly nodeId: number;
  /** This leader has seen that the node holds every replica that the tables expect of it. */
  readonly isCompared?: boolean;
  /** Unknown until it was heard in this term. */
  readonly liveness: "unknown" | "live" | "suspect" | "dead";
  readonly usedBytes: number;
  /** Of a disk that nodes share, this node's part (`shareDisks`). */
  readonly freeBytes: number;
  /** Used, waiting and free. */
  readonly capacityBytes: number;
  /** Of replicas that were marked for removal and are still on its disks. */
  readonly waitingBytes: number;
  /** See `RoomShare`. */
  readonly diskGroup: number;
  readonly chunkCount: number;
  readonly diskState: "ok" | "full" | "failed";
  /** The node asks for packs with dead bytes to be compacted. */
  readonly isLowOnSpace?: boolean;
  readonly activeWriteCount: number;
  readonly activeReadCount: number;
  /** Why it is used only when no other node can be; absent for most. */
  readonly warning?: { readonly isGray: boolean; readonly reason: string };
}

/** A decision or a refusal. */
export type DecideResult = Result<Decision, Refusal>;
