import type { ConfigurationChange, MemberStep } from "../../core/log/entries.ts";
import { isJoint, membersOf } from "../../core/membership.ts";
import type { RaftView } from "../../core/raft-core.ts";
import { nobody, type PeerId } from "../../core/types.ts";
import { CatchUp } from "./catch-up.ts";
import { encodeMemberInfo, type MemberInfo } from "./member-info.ts";
import type { Members } from "./members.ts";

/**
 * The number of election timeouts for which a new leader waits, so that several members can be registered in one
 * change.
 */
const patienceElections = 2;
/** The leader forgets a member's folder id after this many election timeouts without a message from that member. */
const seenElections = 10;

/**
 * Plans the membership changes that a leader makes automatically: it registers the members' folder ids, readmits
 * members that lost their folder, and gives learners a vote when they have caught up (dissertation §4.2.1).
 */
export class ConfChanges {
  readonly #electionMs: number;
  readonly #members: Pick<Members, "memberInfo" | "addressOf">;
  readonly #seen = new Map<PeerId, { readonly incarnation: string; readonly atMs: number }>();
  readonly #catchUps = new Map<PeerId, CatchUp>();
  #readySinceMs: number | undefined;
  #isUnderWay = false;
  #notBeforeMs = 0;

  constructor(electionMs: number, members: Pick<Members, "memberInfo" | "addressOf">) {
    this.#electionMs = electionMs;
    this.#members = members;
  }

  /** Records the folder id that a member currently uses. Call this for every message. */
  saw(peer: PeerId, incarnation: string, nowMs: number): void {
    this.#seen.set(peer, { incarnation, atMs: nowMs });
  }

  /**
   * Returns the next membership change, if any is needed. Call this method whenever ticks have passed. Once a change
   * has been returned, further calls return undefined until `settled` is called.
   */
  next(view: RaftView, nowMs: number): ConfigurationChange | undefined {
    if (!view.isReadyLeader) {
      this.#readySinceMs = undefined;
      this.#catchUps.clear();
      return undefined;
    }
    this.#readySinceMs ??= nowMs;
    const caughtUp = this.#observeLearners(view, nowMs);
    if (this.#isUnderWay || nowMs < this.#notBeforeMs || isJoint(view.membership)) return undefined;
    const mayWaitForOthers = nowMs - this.#readySinceMs < patienceElections * this.#electionMs;
    const seen = this.#seenSince(nowMs - seenElections * this.#electionMs);
    const change =
      this.#readmission(view, seen) ??
      this.#registration(view, seen, mayWaitForOthers) ??
      this.#promotion(view, caughtUp);
    if (change === undefined) return undefined;
    this.#isUnderWay = true;
    // Wait before retrying a refused change, because every refusal adds an empty entry to the log.
    this.#notBeforeMs = nowMs + this.#electionMs;
    return change;
  }

  /** Whether a learner's progress is being timed, which requires calling `next` at every tick. */
  get isTiming(): boolean {
    return this.#catchUps.size > 0;
  }

  /** Allows the next change, after the previous one has succeeded or failed. */
  settled(): void {
    this.#isUnderWay = false;
  }

  #seenSince(sinceMs: number): ReadonlyMap<PeerId, string> {
    const recent = [...this.#seen].filter(([, { atMs }]) => atMs >= sinceMs);
    return new Map(recent.map(([peer, { incarnation }]) => [peer, incarnation]));
  }

  #observeLearners(view: RaftView, nowMs: number): ReadonlySet<PeerId> {
    const caughtUp = new Set<PeerId>();
    const { lastIndex } = view;
    for (const peer of [...this.#catchUps.keys()])
      if (!view.membership.learners.includes(peer)) this.#catchUps.delete(peer);
    for (const { id, isLearner, matchIndex, isActive } of view.peers) {
      if (!isLearner || this.#members.memberInfo.get(id)?.isVoterWanted !== true) continue;
      const known = this.#catchUps.get(id);
      if (known === undefined) this.#catchUps.set(id, new CatchUp({ electionMs: this.#electionMs, lastIndex, nowMs }));
      else if (isActive && known.observe({ matchIndex, lastIndex, nowMs })) caughtUp.add(id);
    }
    return caughtUp;
  }

  /**
   * Returns the change that readmits a member whose log folder is unknown to the group. Such a member has lost its
   * earlier votes and acknowledgements, and must therefore join again.
   */
  #readmission(view: RaftView, seen: ReadonlyMap<PeerId, string>): ConfigurationChange | undefined {
    const { memberInfo } = this.#members;
    for (const peer of membersOf(view.membership)) {
      const known = memberInfo.get(peer);
      const incarnation = seen.get(peer);
      if (peer === view.id || incarnation === undefined || !isRegistered(known)) continue;
      if (incarnation === known?.incarnation) continue;
      // Readmit the member even if the remaining group can then tolerate no further failure, because its folder is
      // already lost.
      const isVoterWanted = view.membership.voters.includes(peer) || known?.isVoterWanted === true;
      return changeOf([{ action: "readmit", peer }], [{ ...this.#infoOf(peer, incarnation), isVoterWanted }]);
    }
    return undefined;
  }

  /** Returns one change that registers all members whose folder ids are not in the log yet. */
  #registration(
    view: RaftView,
    seen: ReadonlyMap<PeerId, string>,
    mayWaitForOthers: boolean,
  ): ConfigurationChange | undefined {
    const { memberInfo } = this.#members;
    const unknown = membersOf(view.membership).filter((peer) => !isRegistered(memberInfo.get(peer)));
    const infos = unknown.flatMap((peer) => {
      const incarnation = seen.get(peer);
      return incarnation === undefined ? [] : [this.#infoOf(peer, incarnation)];
    });
    const [first] = infos;
    if (first === undefined || (mayWaitForOthers && infos.length < unknown.length)) return undefined;
    return changeOf([{ action: "update", peer: first.peer }], infos);
  }

  #promotion(view: RaftView, caughtUp: ReadonlySet<PeerId>): ConfigurationChange | undefined {
    for (const peer of view.membership.learners) {
      const info = this.#members.memberInfo.get(peer);
      if (info?.isVoterWanted !== true || !caughtUp.has(peer)) continue;
      const { replaces } = info;
      const steps: MemberStep[] = [{ action: "addVoter", peer }];
      if (replaces !== nobody && membersOf(view.membership).includes(replaces))
        steps.push({ action: "remove", peer: replaces });
      return changeOf(steps, []);
    }
    return undefined;
  }

  #infoOf(peer: PeerId, incarnation: string): MemberInfo {
    const known = this.#members.memberInfo.get(peer);
    return {
      peer,
      address: this.#members.addressOf(peer) ?? "",
      incarnation,
      isVoterWanted: known?.isVoterWanted ?? false,
      replaces: known?.replaces ?? nobody,
    };
  }
}

/** Whether the log contains the member's folder id. */
function isRegistered(info: MemberInfo | undefined): boolean {
  return info !== undefined && info.incarnation !== "";
}

/** Creates a configuration change that carries member info. */
export function changeOf(steps: readonly MemberStep[], infos: readonly MemberInfo[]): ConfigurationChange {
  const version = steps.length === 1 ? 1 : 2;
  return { version, transition: "auto", steps, context: encodeMemberInfo(infos) };
}
