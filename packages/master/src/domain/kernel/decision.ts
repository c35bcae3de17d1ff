import type { ErrorKind, Result } from "@holdfast/base";
import type { CommandOf, CommandOutcome, DomainCommand } from "./commands.ts";
import type { DomainEvent } from "./events.ts";
import type { TableReader } from "../store/tables.ts";

/** Why a command is not carried out: the kind a caller sees and one sentence without secrets. */
export interface Refusal {
  readonly kind: ErrorKind;
  readonly message: string;
}

/** What a command leads to. No events: everything is as wanted already. */
export interface Decision {
  readonly events: readonly DomainEvent[];
  readonly outcome: CommandOutcome;
}

/** The limits of whoever stores something. They decide which older versions may give way to it. */
export interface Writer {
  /** The only folder that they reach; 0 = all of the account's files. */
  readonly folderId: number;
  /** Set for a restricted app password, one that may not delete permanently. */
  readonly appPasswordId?: number | undefined;
}

/** What a decision may know besides the tables; the same context and tables give the same decision. */
export interface DecideContext {
  /** Leader time of the batch; never less than that of any earlier one. */
  readonly atMs: number;
  /** The term in which the leader decides. */
  readonly term: number;
  /** See EventBatch.actor. */
  readonly actor: string;
  /** Absent: there are no limits. */
  readonly writer?: Writer;
  /** See `ExecuteRequest.comparison`. */
  readonly comparison?: CommandOutcome["comparison"];
  /** Copies that must be durable before a write counts. */
  readonly writeCopiesMin: number;
  /** What the leader observes of the nodes now, by node id; nodes it has not heard of in its term are absent. */
  readonly nodes: ReadonlyMap<number, ObservedNode>;
}

/** A node as the leader's heartbeats show it. */
export interface ObservedNode {
  readonly nodeId: number;
  /** This leader has seen that the node holds every copy that the tables expect of it. */
  readonly isCompared?: boolean;
  /** Unknown until it was heard in this term. */
  readonly liveness: "unknown" | "live" | "suspect" | "dead";
  readonly usedBytes: number;
  /** Of a disk that nodes share, this node's part (`shareDisks`). */
  readonly freeBytes: number;
  /** Used, waiting and free. */
  readonly capacityBytes: number;
  /** Of copies that were ordered away and are still on its disks. */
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
  readonly caution?: { readonly isGray: boolean; readonly reason: string };
}

/** A decision or a refusal. */
export type DecideResult = Result<Decision, Refusal>;

/** For each kind of command, the function that decides it. */
export type Deciders = {
  readonly [K in DomainCommand["kind"]]: (
    tables: TableReader,
    command: CommandOf<K>,
    context: DecideContext,
  ) => DecideResult;
};
