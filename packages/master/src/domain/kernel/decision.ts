import { type ErrorKind, type ErrorReason, type Phrase, type Result } from "@holdfast/base";
import type { CommandOutcome } from "./commands.ts";
import type { DomainEvent } from "./events.ts";

/** Why a command is not carried out. The caller sees the kind and the message, which must not contain secrets. */
export interface Refusal {
  readonly kind: ErrorKind;
  /** The English text. */
  readonly message: string;
  /** The translatable form of `message`. Replace both together, because callers prefer the phrase. */
  readonly phrase?: Phrase;
  /** The message without "Nothing was changed.", for use in the error of a query. */
  readonly explanation?: Phrase | string;
  readonly reason?: ErrorReason | undefined;
  /** Set if the message states this account's quota or limits, which nobody else is told. */
  readonly accountId?: number;
}

/** The result of an accepted command. It has no events if everything is already as requested. */
export interface Decision {
  readonly events: readonly DomainEvent[];
  readonly outcome: CommandOutcome;
}

/** What a decision may know besides the tables; the same context and tables give the same decision. */
export interface DecideContext {
  /** The leader time of the batch. It is never less than that of an earlier batch. */
  readonly atMs: number;
  /** The term in which the leader decides. */
  readonly term: number;
  /** See EventBatch.actor. */
  readonly actor: string;
  /** See `ExecuteRequest.comparison`. */
  readonly comparison?: CommandOutcome["comparison"];
  /** Whether the leader can move staged content on to the nodes now. Default false. */
  readonly mayStage?: boolean | undefined;
  /** The number of replicas that must be durable before a write counts. */
  readonly writeCopiesMin: number;
  /**
   * What the leader currently observes of the nodes, by node id. Nodes that have not reported in its term are absent.
   */
  readonly nodes: ReadonlyMap<number, ObservedNode>;
}

/** A node as the leader's heartbeats show it. */
export interface ObservedNode {
  readonly nodeId: number;
  /** Whether this leader has verified that the node has every replica that the tables expect of it. */
  readonly isCompared?: boolean;
  /** It is "unknown" until the node has reported in this term. */
  readonly liveness: "unknown" | "live" | "suspect" | "dead";
  readonly usedBytes: number;
  /** If several nodes share a disk, this is the node's part of its free space (see `shareDisks`). */
  readonly freeBytes: number;
  /** The sum of the used, waiting and free bytes. */
  readonly capacityBytes: number;
  /** The size of trimmed replicas that are still on the node's disks. */
  readonly waitingBytes: number;
  /** See `RoomShare`. */
  readonly diskGroup: number;
  readonly chunkCount: number;
  readonly diskState: "ok" | "full" | "failed";
  /** Whether the node asks for packs with dead bytes to be compacted. */
  readonly isLowOnSpace?: boolean;
  readonly activeWriteCount: number;
  readonly activeReadCount: number;
  /** Why the node is used only when no other node can be. Healthy nodes have no warning. */
  readonly warning?: { readonly isGray: boolean; readonly reason: string };
}

/** A decision or a refusal. */
export type DecideResult = Result<Decision, Refusal>;
