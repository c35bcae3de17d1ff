import type { LogIndex, PeerId, Term } from "../types.ts";

/**
 * The kinds of step in a configuration change. `update` only carries the change's `context`. `readmit` is for a member
 * that has lost its data: it becomes a learner with the same id, and its earlier votes and acknowledgements no longer
 * count.
 */
export type MemberAction = "addVoter" | "addLearner" | "remove" | "update" | "readmit";

export interface MemberStep {
  readonly action: MemberAction;
  readonly peer: PeerId;
}

/**
 * Determines when a change uses a joint configuration (dissertation §4.3). With `auto`, only changes with several steps
 * use one. With `implicit` and `explicit`, all changes use one. The leader normally leaves the joint configuration
 * automatically. With `explicit`, leaving it requires a further change that has no steps.
 */
export type Transition = "auto" | "implicit" | "explicit";

/** A membership change in the log. A version 2 change with `auto` and no steps leaves the joint configuration. */
export interface ConfigurationChange {
  /** 1: the single-server change of §4.1 with exactly one step. 2: any number of steps. */
  readonly version: 1 | 2;
  readonly transition: Transition;
  readonly steps: readonly MemberStep[];
  /** Caller-defined data, such as an address. Raft does not read it. */
  readonly context: Uint8Array;
}

export type Payload =
  /** The first entry of a new leader, or a replacement for a refused configuration change. */
  | { readonly kind: "empty" }
  /** Data for the state machine. */
  | { readonly kind: "application"; readonly data: Uint8Array }
  /** Takes effect when applied. */
  | { readonly kind: "configuration"; readonly change: ConfigurationChange };

/** Identifies an entry. If two logs have an entry with the same id, they are equal up to it (Log Matching, §3.5). */
export interface EntryId {
  readonly term: Term;
  readonly index: LogIndex;
}

/** An immutable log entry. The log store adds checksums. */
export interface Entry extends EntryId {
  readonly payload: Payload;
}

/** Consecutive entries with the same term. A run ends where the next one starts. */
export interface TermRun {
  readonly term: Term;
  readonly firstIndex: LogIndex;
}

/**
 * Members of the group; all lists are sorted and without duplicates. `votersOutgoing` is only non-empty in a joint
 * configuration. `learnersNext` are outgoing voters that will become learners when the joint configuration is left.
 */
export interface Membership {
  readonly voters: readonly PeerId[];
  readonly votersOutgoing: readonly PeerId[];
  readonly learners: readonly PeerId[];
  readonly learnersNext: readonly PeerId[];
  /** The leader leaves the joint configuration automatically. */
  readonly autoLeave: boolean;
}

/** The membership of a node that has not joined a group. */
export const emptyMembership: Membership = {
  voters: [],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

/** Identifies a snapshot: the state after `index`, with the configuration at that point. */
export interface SnapshotMeta extends EntryId {
  readonly membership: Membership;
  /** Caller-defined data for this position, such as addresses. Raft does not read it. */
  readonly context?: Uint8Array;
}

/**
 * The state that must survive a crash along with the log (§3.8). `vote` is `nobody` if the node has not voted in this
 * term. `commit` may lag behind the true commit index.
 */
export interface HardState {
  readonly term: Term;
  readonly vote: PeerId;
  readonly commit: LogIndex;
}

/** Size of an integer encoded as a varint. */
function varintBytes(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}

/** Size of the payload, for the limit on uncommitted entries; 0 for empty entries. */
export function payloadBytes(payload: Payload): number {
  switch (payload.kind) {
    case "empty":
      return 0;
    case "application":
      return payload.data.length;
    case "configuration": {
      let bytes = payload.change.transition === "auto" ? 0 : 2;
      for (const step of payload.change.steps) bytes += 5 + varintBytes(step.peer);
      return bytes + payload.change.context.length;
    }
  }
}

/** Size of an entry for all other limits: payload, type, term and index. */
export function entryBytes(entry: Entry): number {
  const data = payloadBytes(entry.payload);
  const dataField = data === 0 ? 0 : 1 + varintBytes(data) + data;
  return 4 + varintBytes(entry.term) + varintBytes(entry.index) + dataField;
}
