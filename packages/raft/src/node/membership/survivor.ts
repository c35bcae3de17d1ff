import { assert, HoldfastError, must } from "@holdfast/base";
import type { CommittedEntry, RaftPorts, StateMachine } from "../../api.ts";
import { emptyMembership, type SnapshotMeta } from "../../core/entries.ts";
import type { RaftView } from "../../core/raft-core.ts";
import { nobody, type LogIndex, type PeerId, type Term } from "../../core/types.ts";
import type { LogPlace } from "../../log-store/identity.ts";
import type { LogBoot, LogStore } from "../../log-store/log-store.ts";
import { openFileLogStore } from "../../log-store/open-file-log-store.ts";
import { endRenewal, isRenewalOrdered } from "../../log-store/set-aside.ts";
import { toCommitted } from "../applier.ts";
import { resolveSettings } from "../settings.ts";
import { joiningStart } from "./bootstrap.ts";
import { encodeFacts } from "./member-facts.ts";

/**
 * The log of a stopped member whose group has lost its majority for good. Raft's guarantees end here: entries that only
 * the lost members had are gone, and entries that were never committed take effect.
 */
export interface Survivor {
  readonly term: Term;
  readonly lastTerm: Term;
  readonly lastIndex: LogIndex;
  /** All members according to this log, ascending; none if the log is new. */
  readonly members: readonly PeerId[];
  /** Applies every entry of the log, because any of them may have been acknowledged. */
  applyAll(): Promise<void>;
  /**
   * After `applyAll`: applies `first`, and begins the log anew behind it with this member as the only voter. The other
   * `members` get a snapshot and their vote when they come. Index and term of `first` must be above all that the group ever
   * reached, so that a lost member that does come back gives up its log. Can be repeated after a crash.
   */
  leadAlone(first: CommittedEntry, members: readonly PeerId[]): Promise<void>;
  close(): Promise<void>;
}

/**
 * Opens a log for recovery, or creates one for a state from a backup. Errors: `precondition` when the member runs, `dataLoss`
 * when the log is damaged or begins after the state, and the others of `openRaftNode`.
 */
export async function openSurvivor(
  place: LogPlace,
  ports: Pick<RaftPorts, "clock" | "random" | "disk" | "logger">,
  stateMachine: StateMachine,
): Promise<Survivor> {
  const { segmentBytesMax, applyBatchBytesMax } = resolveSettings(undefined);
  const { store } = await openFileLogStore({
    ...ports,
    ...place,
    founding: joiningStart,
    segmentBytesMax,
    windowBytesMax: 0,
  });
  const { boot } = store;
  if (stateMachine.appliedIndex() < boot.logStart.index) {
    await store.close();
    const gap = `entries ${stateMachine.appliedIndex() + 1} to ${boot.logStart.index}`;
    throw new HoldfastError("dataLoss", `Neither the state nor ${place.directory} has ${gap}. Nothing was changed`);
  }
  return {
    term: boot.hardState.term,
    lastTerm: (boot.termRuns.at(-1) ?? boot.logStart).term,
    lastIndex: boot.lastIndex,
    members: membersAtEnd(boot),
    applyAll: () => applyAll(store, stateMachine, applyBatchBytesMax),
    async leadAlone(first, members) {
      const { index, term } = first;
      assert(stateMachine.appliedIndex() >= boot.lastIndex, "the whole log was applied");
      assert(index > stateMachine.appliedIndex() && term > boot.hardState.term, "the new log begins after the old one");
      const start = startOf(first, place.peer as PeerId, members);
      const hardState = { ...boot.hardState, term, vote: nobody };
      // The same steps as for a snapshot from a leader, so that a start after a crash finishes them.
      await store.append({ hardState, append: [], mustSync: true });
      await store.intend(start);
      await stateMachine.apply([first], index);
      await stateMachine.flush();
      await store.append({ snapshot: start, hardState: { ...hardState, commit: index }, append: [], mustSync: true });
      if (await isRenewalOrdered(ports.disk, place.directory)) await endRenewal(ports.disk, place.directory);
    },
    close: () => store.close(),
  };
}

/** With pre-vote, no group holds this many elections without appending an entry. A recovery skips far more terms. */
const skippedTermsMin = 10_000;

/**
 * Whether a voter has met a group that was recovered without it. It must not campaign: if its side had most of the old votes,
 * it would win, in the terms of the survivor.
 */
export function isSuperseded({ id, role, term, lastTerm, membership }: RaftView): boolean {
  return role === "follower" && term - lastTerm >= skippedTermsMin && membership.voters.includes(id);
}

async function applyAll(store: LogStore, stateMachine: StateMachine, bytesMax: number): Promise<void> {
  const toIndex = store.boot.lastIndex;
  while (stateMachine.appliedIndex() < toIndex) {
    const entries = await store.read({ fromIndex: (stateMachine.appliedIndex() + 1) as LogIndex, toIndex, bytesMax });
    assert(entries !== "compacted", "the log begins before the state ends");
    await stateMachine.apply(entries.flatMap(toCommitted), must(entries.at(-1), "a read gives an entry").index);
  }
}

function membersAtEnd({ logStart: { membership }, configurationEntries }: LogBoot): readonly PeerId[] {
  const members = new Set([...membership.voters, ...membership.learners, ...membership.learnersNext]);
  const steps = configurationEntries.flatMap(({ payload }) =>
    payload.kind === "configuration" ? payload.change.steps : [],
  );
  for (const { action, peer } of steps) {
    if (action === "remove") members.delete(peer);
    else members.add(peer);
  }
  return [...members].sort((left, right) => left - right);
}

function startOf({ index, term }: CommittedEntry, self: PeerId, members: readonly PeerId[]): SnapshotMeta {
  const learners = members.filter((peer) => peer !== self).sort((left, right) => left - right);
  const facts = learners.map((peer) => ({ peer, address: "", incarnation: "", isVoterWanted: true, replaces: nobody }));
  return { index, term, membership: { ...emptyMembership, voters: [self], learners }, context: encodeFacts(facts) };
}
