import { HoldfastError } from "@holdfast/base";
import { createSimWorld, type SimWorld } from "@holdfast/runtime/sim";
import { describe, expect, it } from "vitest";
import type { CommittedEntry, StateMachine } from "../api.ts";
import type { Entry } from "../core/log/entries.ts";
import type { Reply } from "../core/output.ts";
import type { PeerView, RaftView } from "../core/raft-core.ts";
import type { LogIndex, PeerId, Term } from "../core/types.ts";
import { makeEntries } from "../log-store/log-store.contract.ts";
import { AppliedIndex } from "./applied-index.ts";
import { Applier } from "./applier.ts";
import { compactableIndex, type CompactionSituation } from "./compaction.ts";
import type { NodeInput } from "./node-input.ts";
import { Proposals } from "./proposals.ts";
import { transfereeOf } from "./raft-node.ts";
import { readIndexOf } from "./replies.ts";
import { raftSettings, resolveSettings } from "./settings.ts";

const index = (value: number): LogIndex => value as LogIndex;
const kindOf = (error: unknown): string => (error instanceof HoldfastError ? error.kind : String(error));

/** A state machine whose batches end when the test says so. */
class SlowStateMachine implements StateMachine {
  readonly batches: { readonly indexes: readonly number[]; readonly throughIndex: number }[] = [];
  finish: (() => void) | undefined;
  fails = false;
  flushes = 0;
  durableIndex = 0;

  appliedIndex(): LogIndex {
    return index(this.durableIndex);
  }

  async apply(entries: readonly CommittedEntry[], throughIndex: LogIndex): Promise<void> {
    expect(this.finish, "batches never overlap").toBeUndefined();
    this.batches.push({ indexes: entries.map((entry) => entry.index), throughIndex });
    await new Promise<void>((resolve) => (this.finish = resolve));
    this.finish = undefined;
    if (this.fails) throw new Error("refused");
  }

  async flush(): Promise<void> {
    this.flushes++;
  }

  async finishAll(): Promise<void> {
    for (let turns = 0; turns < 100; turns++) {
      this.finish?.();
      await Promise.resolve();
    }
  }
}

function delayOf(world: SimWorld) {
  const { timers, random } = world.machine("master").startProcess();
  return { delayMsMax: 100, timers, random };
}

describe("Applier", () => {
  it("collects delayed entries until the delay ends or they are needed", async () => {
    const world = createSimWorld(1);
    const stateMachine = new SlowStateMachine();
    const limits = { batchEntriesMax: 100, batchBytesMax: 1e6 };
    const applier = new Applier({ stateMachine, ...limits, post: () => undefined, ...delayOf(world) });
    const throughIndexes = async (afterMs: number) => {
      await world.runFor(afterMs);
      await stateMachine.finishAll();
      return stateMachine.batches.map(({ throughIndex }) => throughIndex);
    };
    applier.pushLater(makeEntries(1, 2, 1));
    expect(await throughIndexes(40)).toEqual([]);
    applier.pushLater(makeEntries(3, 3, 1));
    expect(await throughIndexes(60)).toEqual([3]);
    applier.pushLater(makeEntries(4, 4, 1));
    applier.push([]);
    expect(await throughIndexes(0)).toEqual([3, 4]);
    applier.pushLater([{ index: index(5), term: 1 as Term, payload: { kind: "empty" } }]);
    expect(await throughIndexes(0)).toEqual([3, 4, 5]);
  });

  it("applies limited batches one at a time, with application entries only", async () => {
    const stateMachine = new SlowStateMachine();
    const posted: NodeInput[] = [];
    const post = (input: NodeInput): void => void posted.push(input);
    const applier = new Applier({
      stateMachine,
      batchEntriesMax: 4,
      batchBytesMax: 1e6,
      post,
      ...delayOf(createSimWorld(1)),
    });
    const empty: Entry = { index: index(1), term: 1 as Term, payload: { kind: "empty" } };
    applier.push([empty, ...makeEntries(2, 3, 1)]);
    applier.push(makeEntries(4, 9, 1));
    await stateMachine.finishAll();
    expect(stateMachine.batches).toEqual([
      { indexes: [2, 3], throughIndex: 3 },
      { indexes: [4, 5, 6, 7], throughIndex: 7 },
      { indexes: [8, 9], throughIndex: 9 },
    ]);
    expect(posted).toEqual([3, 7, 9].map((through) => ({ kind: "applied", index: through })));
  });

  it("stops after a batch that fails", async () => {
    const stateMachine = new SlowStateMachine();
    stateMachine.fails = true;
    const posted: NodeInput[] = [];
    const post = (input: NodeInput): void => void posted.push(input);
    const applier = new Applier({
      stateMachine,
      batchEntriesMax: 1,
      batchBytesMax: 1,
      post,
      ...delayOf(createSimWorld(1)),
    });
    applier.push(makeEntries(1, 3, 1));
    await stateMachine.finishAll();
    applier.push(makeEntries(4, 5, 1));
    await stateMachine.finishAll();
    expect(posted.map(({ kind }) => kind)).toEqual(["failed"]);
    expect(stateMachine.batches).toHaveLength(1);
  });
});

describe("AppliedIndex", () => {
  it("resolves when the index is reached, and rejects when the caller cancels or the node stops", async () => {
    const applied = new AppliedIndex(index(5));
    await applied.wait(index(5));
    const settled: string[] = [];
    const abort = new AbortController();
    const note = (name: string, promise: Promise<void>): Promise<void> =>
      promise.then(
        () => void settled.push(name),
        (error: unknown) => void settled.push(`${name} ${kindOf(error)}`),
      );
    const all = [
      note("seven", applied.wait(index(7))),
      note("nine", applied.wait(index(9), abort.signal)),
      note("twelve", applied.wait(index(12))),
    ];
    applied.advance(index(8));
    abort.abort();
    applied.end(new HoldfastError("unavailable", "stopping"));
    await Promise.all(all);
    expect(settled.toSorted()).toEqual(["nine cancelled", "seven", "twelve unavailable"]);
    expect(await applied.wait(index(99)).catch(kindOf)).toBe("unavailable");
    expect(await applied.wait(index(12), AbortSignal.abort()).catch(kindOf)).toBe("unavailable");
  });
});

describe("Proposals", () => {
  it("returns exactly one outcome for each proposal, and `applied` only after this node has applied it", async () => {
    const proposals = new Proposals();
    const outcomes = [1, 2, 3, 4, 5].map((ref) => proposals.add(ref, new Uint8Array(1)));
    expect(proposals.takeFresh().map(({ ref }) => ref)).toEqual([1, 2, 3, 4, 5]);
    expect(proposals.takeFresh()).toEqual([]);
    const id = (at: number) => ({ term: 1 as Term, index: index(at) });
    expect(proposals.answer({ ref: 1, kind: "committed", id: id(10) }, index(10))).toBe(true);
    expect(proposals.answer({ ref: 2, kind: "committed", id: id(11) }, index(10))).toBe(true);
    expect(proposals.answer({ ref: 3, kind: "superseded" }, index(10))).toBe(true);
    expect(proposals.answer({ ref: 4, kind: "notLeader", leader: 3 as PeerId }, index(10))).toBe(true);
    expect(proposals.answer({ ref: 4, kind: "superseded" }, index(10)), "a second answer is nobody's").toBe(false);
    expect(proposals.openCount).toBe(2);
    proposals.advance(index(11));
    proposals.end();
    expect(await Promise.all(outcomes)).toEqual([
      { kind: "applied", ...id(10) },
      { kind: "applied", ...id(11) },
      { kind: "superseded" },
      { kind: "notLeader", leader: 3 },
      { kind: "unknown" },
    ]);
  });
});

describe("the answer to a read", () => {
  it("is an index, or an error with the leader", () => {
    const read = (reply: Omit<Extract<Reply, { kind: "readable" }>, "ref"> | { kind: "notLeader"; leader: PeerId }) =>
      readIndexOf({ ref: 1, ...reply }, (peer) => `host:${peer}`);
    expect(read({ kind: "readable", index: index(8) })).toBe(8);
    expect(() => read({ kind: "notLeader", leader: 2 as PeerId })).toThrow(
      expect.objectContaining({ kind: "notLeader", leaderAddress: "host:2" }),
    );
  });
});

const peer = (id: number, matchIndex: number, over: Partial<PeerView> = {}): PeerView => ({
  id: id as PeerId,
  state: "replicate",
  matchIndex: index(matchIndex),
  nextIndex: index(matchIndex + 1),
  isLearner: false,
  isActive: true,
  isPaused: false,
  pendingSnapshotIndex: index(0),
  inflightAppends: 0,
  isInflightFull: false,
  ...over,
});
const leaderView = (peers: readonly PeerView[], over: Partial<RaftView> = {}): RaftView => ({
  id: 1 as PeerId,
  role: "leader",
  isLearner: false,
  term: 1 as Term,
  vote: 1 as PeerId,
  leader: 1 as PeerId,
  transferee: undefined,
  commitIndex: index(1000),
  appliedIndex: index(1000),
  firstIndex: index(1),
  lastIndex: index(1000),
  missingEntries: 0,
  lastTerm: 1 as Term,
  durableIndex: index(1000),
  isReadyLeader: true,
  isQuorumOverdue: false,
  hasFailed: false,
  membership: { voters: [], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false },
  peers,
  ...over,
});

describe("transfereeOf", () => {
  it("returns the live voter with the longest log, or undefined if there is none or this node does not lead", () => {
    expect(transfereeOf(leaderView([peer(1, 1000), peer(2, 900), peer(3, 950)]))).toBe(3);
    expect(transfereeOf(leaderView([peer(1, 1000), peer(2, 900), peer(3, 950, { isActive: false })]))).toBe(2);
    expect(transfereeOf(leaderView([peer(1, 1000), peer(2, 900, { isLearner: true })]))).toBeUndefined();
    expect(transfereeOf(leaderView([peer(2, 900)], { role: "follower" }))).toBeUndefined();
  });
});

describe("compactableIndex", () => {
  const settings = { retainedEntriesMin: 100, laggingEntriesMax: 300, retainedBytesMax: 8000 };
  const cut = (over: Partial<CompactionSituation>): LogIndex | undefined =>
    compactableIndex({
      view: leaderView([]),
      settings,
      logBytes: 8000,
      everyoneHasIndex: index(0),
      hasSnapshots: false,
      sendingIndex: undefined,
      ...over,
    });

  it("keeps the retained entries and those that a member lacks, and compacts only if it is worthwhile", () => {
    expect(cut({}), "nobody said what everyone has").toBe(undefined);
    expect(cut({ everyoneHasIndex: index(120) })).toBe(120);
    expect(cut({ everyoneHasIndex: index(160), view: leaderView([], { firstIndex: index(121) }) })).toBe(undefined);
    expect(cut({ everyoneHasIndex: index(2000) })).toBe(900);
  });

  it("ignores members that can get a snapshot, and keeps the entries after a snapshot in transfer", () => {
    expect(cut({ hasSnapshots: true })).toBe(700);
    expect(cut({ hasSnapshots: true, sendingIndex: index(650) })).toBe(650);
    const view = leaderView([], { appliedIndex: index(5000) });
    expect(cut({ hasSnapshots: true, sendingIndex: index(650), view }), "not forever").toBe(3800);
  });

  it("keeps fewer entries if they are large, but never drops those that a snapshot needs", () => {
    const large = { hasSnapshots: true, logBytes: 100_000 };
    expect(cut(large)).toBe(920);
    expect(cut({ ...large, everyoneHasIndex: index(1000) })).toBe(960);
    expect(cut({ ...large, sendingIndex: index(650) })).toBe(650);
    expect(cut({ ...large, neededAfterIndex: index(500) })).toBe(500);
  });
});

describe("raft settings", () => {
  it("use defaults, and name every value out of range", () => {
    for (const { defaultValue, minimum, maximum, help } of Object.values(raftSettings)) {
      expect(defaultValue).toBeGreaterThanOrEqual(minimum);
      expect(defaultValue).toBeLessThanOrEqual(maximum);
      expect(help.endsWith(".")).toBe(true);
    }
    expect(resolveSettings({ tickMs: 10 })).toMatchObject({
      tickMs: 10,
      heartbeatTicks: raftSettings.heartbeatTicks.defaultValue,
    });
    expect(() => resolveSettings({ tickMs: 0, diskSlowMs: Number.NaN })).toThrow(/tickMs = 0 .*diskSlowMs = NaN/);
  });
});
