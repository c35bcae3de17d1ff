import type { PeerId } from "../../core/types.ts";
import type { PeerAnswer } from "../../transport/transport.ts";

/** The decision for a node with a new folder. */
export interface AdmissionDecision {
  readonly kind: "found" | "join" | "wait";
  /** For `found`, the ids of the other members' log folders, which were all new when the group was founded. */
  readonly cofounders: ReadonlyMap<PeerId, string>;
}

const nobodyKnown: ReadonlyMap<PeerId, string> = new Map();

/**
 * Decides whether a node with a new folder should found a group with the other members, or has lost its old folder and
 * must join again.
 *
 * A group is founded only once, with all members present. Otherwise, members that lost their folders while the others
 * were down could found a second group. Asking a single member whether this node had an earlier folder is not enough,
 * because that member may never have seen the old folder. Founding is safe if no member has taken part in a term: every
 * acknowledged entry is stored by a majority, so if any such entry existed, at least one member would report a history
 * or a lost folder.
 *
 * A founder knows that the other members' folders were new too, because those members answered after the founder had
 * learned their folder ids (see `round`). The founder can confirm this fact to them later, when the group already has a
 * history. Without that confirmation, a member that could not write its founding record, for example on a full disk,
 * would never get its vote (VOPR seed 858).
 *
 * A node that becomes a founder through such a confirmation passes on only the folder ids in the confirmation, because
 * the node's own observations were made too late. A node that joins an existing group confirms nothing.
 */
export class Admission {
  readonly #self: { readonly id: PeerId; readonly incarnation: string };
  readonly #others: readonly PeerId[];
  readonly #answers = new Map<PeerId, PeerAnswer>();
  #round = 0;

  constructor(self: { readonly id: PeerId; readonly incarnation: string }, others: readonly PeerId[]) {
    this.#self = self;
    this.#others = others;
  }

  /**
   * The number of other members' folder ids that this node has learned so far. Each hello carries this number, and the
   * answer repeats it.
   */
  get round(): number {
    return this.#round;
  }

  /** Processes the answer of a member. */
  take(peer: PeerId, answer: PeerAnswer): void {
    if (!this.#others.includes(peer) || answer.peerStatus === undefined) return;
    if (this.#answers.get(peer)?.incarnation !== answer.incarnation) this.#round++;
    this.#answers.set(peer, answer);
  }

  /**
   * Decides whether this node founds a group, joins one or keeps waiting. `isLed` is true if the group has a leader and
   * the other members have had time to confirm that this node's folder was new at the founding.
   */
  decide(isLed: boolean): AdmissionDecision {
    const answers = [...this.#answers.values()];
    if (answers.some(({ peerStatus }) => peerStatus !== "member")) return { kind: "join", cofounders: nobodyKnown };
    const confirmedFounders = this.#confirmedFounders;
    if (confirmedFounders !== undefined) return { kind: "found", cofounders: confirmedFounders };
    const isGroup = isLed || answers.some(({ hasHistory }) => hasHistory);
    // Keep waiting, because a member that has not answered may be the only one that can confirm this node's folder.
    // While the group has no leader, joining sooner would gain nothing.
    if (!this.#haveAllAnswered && !(isGroup && isLed)) return { kind: "wait", cofounders: nobodyKnown };
    const heard = new Map([...this.#answers].map(([peer, { incarnation }]) => [peer, incarnation]));
    return isGroup ? { kind: "join", cofounders: nobodyKnown } : { kind: "found", cofounders: heard };
  }

  /**
   * If a founder has confirmed this node's folder, returns the founder's folder id together with the folder ids that
   * the founder has confirmed for the other members. Otherwise returns undefined.
   */
  get #confirmedFounders(): ReadonlyMap<PeerId, string> | undefined {
    const { id, incarnation } = this.#self;
    const founder = [...this.#answers].find(([, { cofounders }]) => cofounders.get(id) === incarnation);
    if (founder === undefined) return undefined;
    const [peer, answer] = founder;
    const others = [...answer.cofounders].filter(([member]) => member !== id);
    return new Map([...others, [peer, answer.incarnation]]);
  }

  /** Whether every member has answered a hello that this node sent after it had learned all their folder ids. */
  get #haveAllAnswered(): boolean {
    const answers = [...this.#answers.values()];
    return answers.length === this.#others.length && answers.every(({ round }) => round === this.#round);
  }
}
