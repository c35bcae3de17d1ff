import { must } from "@holdfast/base";
import type { PeerId } from "../../src/core/types.ts";
import { Admission } from "../../src/node/membership/admission.ts";
import type { PeerAnswer } from "../../src/transport/transport.ts";

/** A member as the others see it. */
interface Member {
  /** The number of times that the member has lost its folder. */
  readonly losses: number;
  /** Whether the member lost a folder that may have contained committed entries. */
  readonly hasForgotten: boolean;
  /** Whether the member has taken part in a term. */
  readonly hasHistory: boolean;
  /** Undefined while it is undecided. */
  readonly decision: "found" | "join" | undefined;
  readonly cofounders: ReadonlyMap<PeerId, string>;
  /** The answers that it got, in order. */
  readonly answers: readonly (readonly [PeerId, PeerAnswer])[];
  /** See `Admission.round`. */
  readonly round: number;
}

/** Limits of the search. */
export interface AdmissionBounds {
  readonly size: number;
  /** Number of members that already form a group. The others have new folders. */
  readonly serving: number;
  /** Maximum number of folders lost after the group has worked. */
  readonly lossesMax: number;
  readonly statesMax: number;
}

/** Result of the search. */
export interface AdmissionReport {
  readonly states: number;
  readonly isComplete: boolean;
  /** The shortest sequence after which a member founds a group although it may have belonged to an existing one. */
  readonly violation: readonly string[] | undefined;
}

interface State {
  readonly members: readonly Member[];
  readonly way: readonly string[];
}

const incarnationOf = (place: number, { losses }: Member): string => `${place + 1}-${losses}`;

function admissionOf(place: number, members: readonly Member[]): Admission {
  const self = must(members[place], "a member");
  const others = members.map((_, other) => (other + 1) as PeerId).filter((id) => id !== place + 1);
  const admission = new Admission({ id: (place + 1) as PeerId, incarnation: incarnationOf(place, self) }, others);
  for (const [peer, answer] of self.answers) admission.take(peer, answer);
  return admission;
}

/** Only two things matter: the last answer from each member, and how many new folder ids were seen. */
function keyOf(members: readonly Member[]): string {
  for (const member of members) if (!keysOfMembers.has(member)) keysOfMembers.set(member, keyOfMember(member));
  return members.map((member) => keysOfMembers.get(member)).join();
}

/** A step changes one member and shares the others. */
const keysOfMembers = new WeakMap<Member, string>();

function keyOfMember({ cofounders, answers, ...member }: Member): string {
  return JSON.stringify([
    ...[member, [...cofounders]],
    [...new Map(answers)]
      .sort(([left], [right]) => left - right)
      .map(([peer, answer]) => [peer, { ...answer, cofounders: [...answer.cofounders] }]),
  ]);
}

/** Breadth-first search over all orders in which members ask, answer, decide, work and lose their folders. */
export function exploreAdmission(bounds: AdmissionBounds): AdmissionReport {
  const fresh = {
    losses: 0,
    hasForgotten: false,
    hasHistory: false,
    decision: undefined,
    round: 0,
    cofounders: new Map(),
    answers: [],
  } as const;
  const serving = { ...fresh, hasHistory: true, decision: "found" } as const;
  const members = Array.from({ length: bounds.size }, (_, place) => (place < bounds.serving ? serving : fresh));
  const queue: State[] = [{ members, way: [] }];
  const seen = new Set([keyOf(members)]);
  for (let at = 0; at < queue.length; at++) {
    const state = must(queue[at], "within the queue");
    if (seen.size >= bounds.statesMax) return { states: seen.size, isComplete: false, violation: undefined };
    for (const next of nextOf(state, bounds)) {
      if (next === "violation") return { states: seen.size, isComplete: false, violation: state.way };
      const key = keyOf(next.members);
      if (seen.has(key)) continue;
      seen.add(key);
      queue.push(next);
    }
  }
  return { states: seen.size, isComplete: true, violation: undefined };
}

function* nextOf({ members, way }: State, bounds: AdmissionBounds): Generator<State | "violation"> {
  const replaced = (place: number, change: Partial<Member>, step: string): State => ({
    members: members.map((member, other) => (other === place ? { ...member, ...change } : member)),
    way: [...way, `${place + 1} ${step}`],
  });
  const founders = members.filter(({ decision }) => decision === "found").length;
  const isServing = members.some(({ hasHistory }) => hasHistory);
  const losses = members.reduce((sum, member) => sum + member.losses, 0);
  for (const [place, member] of members.entries()) {
    if (member.decision === undefined) {
      yield* answersTo(place, members, (change, step) => replaced(place, change, step));
      for (const isLed of isServing ? [false, true] : [false]) {
        const verdict = admissionOf(place, members).decide(isLed);
        if (verdict.kind === "wait") continue;
        if (verdict.kind === "found" && (bounds.serving > 0 || member.hasForgotten)) yield "violation";
        const { kind, cofounders } = verdict;
        yield replaced(place, { decision: kind, cofounders, round: 0, answers: [] }, `decides to ${kind}`);
      }
      continue;
    }
    const mayServe = member.decision === "found" && 2 * founders > members.length;
    if (mayServe && !member.hasHistory) yield replaced(place, { hasHistory: true }, "takes part in a term");
    if (!member.hasHistory || losses >= bounds.lossesMax) continue;
    const hasForgotten = 2 * members.filter(({ hasHistory }) => hasHistory).length > members.length;
    const lost = {
      losses: member.losses + 1,
      hasForgotten,
      hasHistory: false,
      decision: undefined,
      cofounders: new Map(),
    };
    yield replaced(place, { ...lost, round: 0, answers: [] }, "loses its directory");
  }
}

/** Every member may answer the current hello, or one sent before this member learned of another folder. */
function* answersTo(
  place: number,
  members: readonly Member[],
  next: (change: Pick<Member, "answers" | "round">, step: string) => State,
): Generator<State> {
  const self = must(members[place], "a member");
  const { round } = self;
  for (const [other, member] of members.entries()) {
    if (other === place) continue;
    for (const heard of new Set([round, Math.max(0, round - 1)])) {
      const { hasHistory, cofounders } = member;
      const incarnation = incarnationOf(other, member);
      const answer = { incarnation, peerStatus: "member", hasHistory, round: heard, cofounders } as const;
      const peer = (other + 1) as PeerId;
      const isNew = self.answers.findLast(([known]) => known === peer)?.[1].incarnation !== incarnation;
      const change = { answers: [...self.answers, [peer, answer] as const], round: isNew ? round + 1 : round };
      yield next(change, `is answered by ${peer} (round ${heard} of ${round})`);
    }
  }
}
