import type { JoinState } from "../../api.ts";
import { emptyMembership, type SnapshotMeta } from "../../core/log/entries.ts";
import type { LogIndex, PeerId, Term } from "../../core/types.ts";
import type { PeerAnswer } from "../../transport/transport.ts";
import { Admission } from "./admission.ts";

/** The start of the log of a joining node. It has no membership, so the node accepts only a snapshot. */
export const joiningStart: SnapshotMeta = { index: 0 as LogIndex, term: 0 as Term, membership: emptyMembership };

export interface BootstrapOptions {
  readonly joinState: JoinState;
  readonly self: { readonly id: PeerId; readonly incarnation: string };
  readonly others: readonly PeerId[];
  /** See `RaftConfig.isFounded`. */
  readonly isFounded?: boolean;
  /** The start of a founder's log. */
  readonly founding: SnapshotMeta;
  /**
   * Whether joining nodes get a snapshot. If the state machine does not support snapshots, a joining node starts like a
   * founder and receives the whole log.
   */
  readonly hasSnapshots: boolean;
  /** How many ticks a restarted node waits for the others to confirm that it has not lost data. */
  readonly confirmationTicksMax: number;
}

/** How a new log begins. */
export interface NewLog {
  readonly joinState: "member" | "joining";
  readonly start: SnapshotMeta;
  /** For founders: the folder ids of the other members, which were new too. */
  readonly cofounders: ReadonlyMap<PeerId, string>;
}

/** Interval in ticks at which a node without a group asks the others. */
const helloTicks = 8;
/**
 * The number of ticks for which a node with a new folder waits to be confirmed as a founder by another member. If no
 * confirmation arrives and the group has a leader, the node joins as a new member.
 */
const confirmationTicks = 40;

/**
 * Contacts the other members at startup to decide whether this node founds a group or joins an existing group, and when
 * the node may vote.
 */
export class Bootstrap {
  readonly #options: BootstrapOptions;
  readonly #admission: Admission;
  /** Members that have not answered this node's hello yet. */
  readonly #unheard: Set<PeerId>;
  #joinState: JoinState;
  #ticks = 0;
  #isDecided: boolean;
  #hasHeardLeader = false;

  constructor(options: BootstrapOptions) {
    this.#options = options;
    this.#joinState = options.joinState;
    this.#isDecided = options.joinState !== "undecided";
    this.#admission = new Admission(options.self, options.others);
    this.#unheard = new Set(options.others);
  }

  get joinState(): JoinState {
    return this.#joinState;
  }

  /** See `Admission.round`. */
  get round(): number {
    return this.#admission.round;
  }

  /**
   * Whether this node may vote. A node that has just started may be using an old copy of its folder, with some votes
   * and acknowledgements missing. The other members remember what the node has sent, so the node waits for their
   * answers before voting. The wait has a time limit, because some members may be down.
   */
  get mayVote(): boolean {
    if (this.#joinState !== "member") return false;
    return this.#unheard.size === 0 || this.#ticks >= this.#options.confirmationTicksMax;
  }

  /** Counts a tick. Returns whether it is time to send another hello to the other members. */
  tick(): boolean {
    this.#ticks++;
    return this.#joinState !== "member" && this.#ticks % helloTicks === 0;
  }

  /** Processes a member's answer. Returns whether to ask all members again, because a new folder id was learned. */
  take(peer: PeerId, answer: PeerAnswer): boolean {
    if (answer.peerStatus !== undefined) this.#unheard.delete(peer);
    if (this.#joinState !== "undecided") return false;
    const { round } = this.#admission;
    this.#admission.take(peer, answer);
    return this.#admission.round > round;
  }

  /** Records that a message from a leader has arrived. */
  heardLeader(): void {
    this.#hasHeardLeader = true;
  }

  /** Decides how the new log begins. Returns the decision only once. Calls before and after that return undefined. */
  decide(): NewLog | undefined {
    if (this.#isDecided) return undefined;
    const { kind, cofounders } = this.#admission.decide(this.#hasHeardLeader && this.#ticks >= confirmationTicks);
    if (kind === "wait") return undefined;
    if (kind === "found" && this.#options.isFounded === true) return undefined;
    this.#isDecided = true;
    const { founding, hasSnapshots } = this.#options;
    const isFounding = kind === "found" || !hasSnapshots;
    return { joinState: isFounding ? "member" : "joining", start: isFounding ? founding : joiningStart, cofounders };
  }

  /** Sets the join state after the log has begun or a snapshot was installed. Returns whether it has changed. */
  become(joinState: JoinState): boolean {
    const isNew = this.#joinState !== joinState;
    this.#joinState = joinState;
    return isNew;
  }
}

/** Explains why a log is set aside after a peer has answered with the status `rolledBack`. */
export function describeRolledBack(peer: PeerId): string {
  return `the log lacks votes or entries that member ${peer} received from this master, so it may have been restored from an old copy`;
}
