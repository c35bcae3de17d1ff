import { assert, HoldfastError, isHoldfastError, must } from "@holdfast/base";
import type { CommittedEntry, RaftPorts, StateMachine } from "../../api.ts";
import { emptyMembership, type SnapshotMeta } from "../../core/log/entries.ts";
import type { RaftView } from "../../core/raft-core.ts";
import { nobody, type LogIndex, type PeerId, type Term } from "../../core/types.ts";
import type { LogPlace } from "../../log-store/identity.ts";
import type { LogBoot, LogStore } from "../../log-store/log-store.ts";
import { openFileLogStore, type FileLogStoreOptions } from "../../log-store/open-file-log-store.ts";
import { endRenewal, isRenewalRequested, setLogAside } from "../../log-store/set-aside.ts";
import { toCommitted } from "../applier.ts";
import { resolveSettings } from "../settings.ts";
import { joiningStart } from "./bootstrap.ts";
import { encodeMemberInfo } from "./member-info.ts";

/**
 * The log of a stopped member whose group has permanently lost its majority. Recovering from this log breaks Raft's
 * guarantees: entries held only by the lost members are gone, and entries that were never committed take effect.
 */
export interface Survivor {
  readonly term: Term;
  readonly lastTerm: Term;
  /**
   * The index of the last entry that can be applied. In a damaged log, this is the entry just before the first gap.
   * Gaps among the entries that the state machine has already applied are ignored.
   */
  readonly lastIndex: LogIndex;
  /**
   * Set if the log is damaged. `isLossless` is true if the state machine has already applied every unreadable entry.
   */
  readonly damage: { readonly reason: string; readonly isLossless: boolean } | undefined;
  /** All members according to this log, ascending; none if the log is new or can't be read. */
  readonly members: readonly PeerId[];
  /** Applies every entry of the log, because any of them may have been acknowledged. */
  applyAll(): Promise<void>;
  /**
   * Applies `first` and starts a new log after it, with this member as the only voter. Call `applyAll` beforehand. The
   * other `members` receive a snapshot and regain their vote when they connect. The index and term of `first` must be
   * higher than any that the group has reached, so that a lost member discards its log if it comes back. A damaged log
   * is set aside. The call can be repeated after a crash.
   */
  leadAlone(first: CommittedEntry, members: readonly PeerId[]): Promise<void>;
  close(): Promise<void>;
}

/**
 * Opens a log for recovery, or creates a log for a state restored from a backup. Entries at or after
 * `discardedFromIndex` are treated as lost. Throws `precondition` if the member is running, or `dataLoss` if there is a
 * gap between the state and the log. May also throw the same errors as `openRaftNode`.
 */
export async function openSurvivor(
  place: LogPlace & Pick<FileLogStoreOptions, "lostIdentity">,
  ports: Pick<RaftPorts, "clock" | "random" | "disk" | "logger">,
  stateMachine: StateMachine,
  discardedFromIndex = Infinity,
): Promise<Survivor> {
  const { segmentBytesMax, applyBatchBytesMax } = resolveSettings(undefined);
  const options = { ...ports, ...place, founding: joiningStart, segmentBytesMax, windowBytesMax: 0 };
  const opened = await openReadable(options);
  const { reason } = opened;
  // `leadAlone` replaces a damaged log.
  let { store } = opened;
  const boot = store?.boot;
  const appliedIndex = stateMachine.appliedIndex();
  if (boot !== undefined && appliedIndex < boot.logStart.index) {
    await store?.close();
    const lostRange = `entries ${appliedIndex + 1} to ${boot.logStart.index}`;
    throw new HoldfastError("dataLoss", `Neither the state nor ${place.directory} has ${lostRange}`);
  }
  const log = boot === undefined ? unreadableLog : describeLog(boot, appliedIndex);
  const lastIndex = Math.min(log.lastReadableIndex, discardedFromIndex - 1) as LogIndex;
  return {
    term: log.term,
    lastTerm: log.lastTerm,
    lastIndex,
    damage: reason === undefined ? undefined : { reason, isLossless: log.isLossless },
    members: log.members,
    async applyAll() {
      if (store !== undefined)
        await applyAll(store, stateMachine, { toIndex: lastIndex, bytesMax: applyBatchBytesMax });
    },
    async leadAlone(first, members) {
      const { index, term } = first;
      assert(stateMachine.appliedIndex() >= lastIndex, "the whole log was applied");
      assert(index > stateMachine.appliedIndex() && term > log.term, "the new log begins after the old one");
      if (store === undefined || reason !== undefined) {
        await stateMachine.flush();
        await store?.close();
        store = await replaceLog(options);
      }
      const start = startOf(first, place.peer as PeerId, members);
      const hardState = { ...store.boot.hardState, term, vote: nobody };
      // These are the same steps as for a leader's snapshot, so the next start completes them after a crash.
      await store.append({ hardState, append: [], mustSync: true });
      await store.intend(start);
      await stateMachine.apply([first], index);
      await stateMachine.flush();
      await store.append({ snapshot: start, hardState: { ...hardState, commit: index }, append: [], mustSync: true });
      if (await isRenewalRequested(ports.disk, place.directory)) await endRenewal(ports.disk, place.directory);
    },
    close: async () => store?.close(),
  };
}

interface LogSummary extends Pick<Survivor, "term" | "lastTerm" | "members"> {
  readonly lastReadableIndex: number;
  readonly isLossless: boolean;
}

const unreadableLog: LogSummary = {
  term: 0 as Term,
  lastTerm: 0 as Term,
  members: [],
  lastReadableIndex: 0,
  isLossless: false,
};

function describeLog(boot: LogBoot, appliedIndex: number): LogSummary {
  const gap = boot.missing?.ranges.find(({ to }) => to > appliedIndex);
  return {
    term: boot.hardState.term,
    lastTerm: (boot.termRuns.at(-1) ?? boot.logStart).term,
    members: membersAtEnd(boot),
    lastReadableIndex: gap === undefined ? boot.lastIndex : gap.from - 1,
    isLossless: gap === undefined,
  };
}

/**
 * Opens as much of a log as can be read. `reason` describes any damage, and `store` is missing if nothing is readable.
 */
async function openReadable(options: FileLogStoreOptions): Promise<{ store?: LogStore; reason?: string }> {
  const found: { store?: LogStore; reason?: string } = {};
  for (const isRepairable of [false, true]) {
    try {
      return { ...found, store: (await openFileLogStore({ ...options, isRepairable })).store };
    } catch (error) {
      if (!isHoldfastError(error, "dataLoss")) throw error;
      found.reason ??= error.message;
    }
  }
  return found;
}

async function replaceLog(options: FileLogStoreOptions): Promise<LogStore> {
  const { disk, directory, logger } = options;
  const lock = await disk.lockDirectory(directory);
  await setLogAside(disk, directory, logger).finally(() => lock.release());
  return (await openFileLogStore(options)).store;
}

/**
 * If the term jumps by at least this much, the group must have been recovered. A recovery skips far more terms than
 * this, whereas a group that uses pre-vote never holds so many elections without appending an entry.
 */
const skippedTermsMin = 10_000;

/**
 * Whether this voter has seen a term so high that the group must have been recovered without it. Such a voter must not
 * campaign, because a majority of the old voters could elect it in a term that the recovered group also uses.
 */
export function isSuperseded({ id, role, term, lastTerm, membership }: RaftView): boolean {
  return role === "follower" && term - lastTerm >= skippedTermsMin && membership.voters.includes(id);
}

async function applyAll(
  store: LogStore,
  stateMachine: StateMachine,
  { toIndex, bytesMax }: { readonly toIndex: LogIndex; readonly bytesMax: number },
): Promise<void> {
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
  const infos = learners.map((peer) => ({ peer, address: "", incarnation: "", isVoterWanted: true, replaces: nobody }));
  return {
    index,
    term,
    membership: { ...emptyMembership, voters: [self], learners },
    context: encodeMemberInfo(infos),
  };
}
