import { must } from "@holdfast/base";
import { createRecordingLogger } from "@holdfast/observability";
import type { CommittedEntry, LogIndex } from "@holdfast/raft";
import type { KeyValueStore } from "@holdfast/runtime";
import { createMemoryStore } from "@holdfast/runtime/sim";
import { describe, expect, it } from "vitest";
import { folderSumsTable } from "../domain/files/usage/state.ts";
import type { DomainEvent } from "../domain/kernel/events.ts";
import { entryTable } from "../domain/files/entries/state.ts";
import { featureLevels } from "../domain/kernel/feature-level.ts";
import { readerOf, tableKey, tablesOf, type Tables } from "../domain/store/tables.ts";
import { encodeBatch } from "../event-codec/event-codec.ts";
import { eventLogProjection, listBatches, listedBatchesMax } from "../projections/event-log.ts";
import { areSumsFilled } from "./fill-sums.ts";
import { SharedFolds } from "./shared-folds.ts";
import { ProjectionsStateMachine } from "./state-machine.ts";
import { WriteBuffer } from "./write-buffer.ts";

const noBytes = new Uint8Array(0);
const account: DomainEvent = {
  kind: "userCreated",
  userId: 1,
  email: "a@b",
  passwordHash: "$x$y",
  isAdmin: false,
  rootEntryId: 1,
  phone: "",
  channels: [],
};

function folder(entryId: number): DomainEvent {
  return { kind: "folderCreated", entryId, parentId: 1, name: `f${entryId}`, ownerId: 1, modifiedAtMs: 0 };
}

function entry(
  index: number,
  events: readonly DomainEvent[],
  change: { sequence?: number; term?: number } = {},
): CommittedEntry {
  const batch = {
    requestId: `r${index}`,
    actor: "user:1",
    atMs: 1000 + index,
    events,
    outcome: noBytes,
    sequence: change.sequence ?? index,
  };
  return { index, term: change.term ?? 1, data: encodeBatch(batch) } as unknown as CommittedEntry;
}

function open(store = createMemoryStore()): ProjectionsStateMachine {
  return new ProjectionsStateMachine({
    store,
    logger: createRecordingLogger(),
    pause: async () => undefined,
    projections: [eventLogProjection],
  });
}

const at = (index: number): LogIndex => index as LogIndex;

describe("state machine", () => {
  it("continues after the last applied entry of the store", async () => {
    const store = createMemoryStore();
    const first = open(store);
    await first.apply([entry(1, [account]), entry(2, [folder(2)])], at(3));
    await first.flush();
    const second = open(store);
    expect(second.appliedIndex()).toBe(3);
    expect(second.foldedState().stateHash).toEqual(first.foldedState().stateHash);
    await second.apply([entry(4, [folder(3)], { sequence: 3 })], at(4));
    expect(readerOf(store).get(entryTable, [1])?.childCount).toBe(2);
  });

  it("raises the data format before it computes sums that older versions don't update", async () => {
    const store = createMemoryStore();
    const formats = {
      format: 1,
      raiseFormat: async (format: number) => {
        expect(areSumsFilled(readerOf(store))).toBe(false);
        formats.format = format;
      },
    };
    const options = { store, logger: createRecordingLogger(), pause: async () => undefined, formats };
    await new ProjectionsStateMachine(options).apply([], at(1));
    expect(areSumsFilled(readerOf(store))).toBe(true);
    expect(formats.format).toBe(3);
  });

  it.each([
    [featureLevels.objects, 1],
    [featureLevels.isolation, undefined],
  ])("recounts at a restart only while an earlier release may have written (level %i)", async (level, folderCount) => {
    const store = createMemoryStore();
    await open(store).apply([entry(1, [account, folder(2), { kind: "featureLevelRaised", level }])], at(1));
    await store.write([{ key: tableKey(folderSumsTable, [1]), value: undefined }]);
    await open(store).apply([], at(2));
    expect(readerOf(store).get(folderSumsTable, [1])?.folderCount).toBe(folderCount);
  });

  it("leaves the data to the version before until the feature level is raised", async () => {
    const formats = { format: 3, raiseFormat: async (format: number) => void (formats.format = format) };
    const machine = new ProjectionsStateMachine({
      store: createMemoryStore(),
      logger: createRecordingLogger(),
      pause: async () => undefined,
      formats,
    });
    await machine.apply([entry(1, [account])], at(1));
    expect(formats.format).toBe(3);
    await machine.apply([entry(2, [{ kind: "featureLevelRaised", level: 1 }])], at(2));
    expect(formats.format).toBe(4);
  });

  it("counts entries without application data as applied", async () => {
    const machine = open();
    await machine.apply([], at(7));
    expect(machine.appliedIndex()).toBe(7);
  });

  it("has the same hash however entries are batched, and another one for other entries", async () => {
    const entries = [
      entry(1, [account]),
      ...Array.from({ length: 600 }, (_, position) => entry(position + 2, [folder(position + 2)])),
    ];
    const [whole, pieces, other] = [open(), open(), open()];
    await whole.apply(entries, at(601));
    for (let start = 0; start < entries.length; start += 7) {
      await pieces.apply(entries.slice(start, start + 7), at(Math.min(601, start + 7)));
    }
    expect(pieces.foldedState().stateHash).toEqual(whole.foldedState().stateHash);
    await other.apply([entry(1, [account]), entry(2, [folder(3)])], at(2));
    expect(other.foldedState().stateHash).not.toEqual(whole.foldedState().stateHash);
  });

  it("calls listeners for every batch with the tables right after it", async () => {
    const machine = open();
    const seen: unknown[] = [];
    const stop = machine.onApplied(({ index, events, tables }) => {
      seen.push([index, events.map((event) => event.kind), tables.get(entryTable, [1])?.childCount]);
    });
    await machine.apply([entry(1, [account]), entry(2, [folder(2)]), entry(3, [folder(3)])], at(3));
    stop();
    await machine.apply([entry(4, [folder(4)])], at(4));
    expect(seen).toEqual([
      [1, ["userCreated"], 0],
      [2, ["folderCreated"], 1],
      [3, ["folderCreated"], 2],
    ]);
  });

  it("voids a batch whose predecessor is missing, and all later ones of its term", async () => {
    const store = createMemoryStore();
    const machine = open(store);
    const void3 = entry(2, [folder(2)], { sequence: 3 });
    const void4 = entry(3, [folder(3)], { sequence: 4 });
    await machine.apply([entry(1, [account]), void3, void4, entry(4, [folder(2)], { sequence: 2 })], at(4));
    expect([1, 2, 3, 4].map((index) => machine.isVoid(index))).toEqual([false, true, true, false]);
    expect(readerOf(store).get(entryTable, [2])?.revision).toBe(4);
    await machine.apply(
      [entry(5, [folder(3)], { term: 2, sequence: 2 }), entry(6, [folder(3)], { term: 2, sequence: 1 })],
      at(6),
    );
    expect([5, 6].map((index) => machine.isVoid(index))).toEqual([true, false]);
  });

  it("stops at an unreadable entry and keeps its state", async () => {
    const store = createMemoryStore();
    const machine = open(store);
    await machine.apply([entry(1, [account])], at(1));
    const broken = { index: 2, term: 1, data: Uint8Array.of(255) } as unknown as CommittedEntry;
    await expect(machine.apply([broken], at(2))).rejects.toThrowError(/can't be read/);
    expect(open(store).appliedIndex()).toBe(1);
  });

  it("stops when an event contradicts the tables", async () => {
    const machine = open();
    await expect(
      machine.apply(
        [entry(1, [account, { kind: "entryPurged", entryId: 99, ownerId: 1, isFreedLater: false }])],
        at(1),
      ),
    ).rejects.toThrowError(/invariant/);
  });
});

describe("event log", () => {
  it("keeps the last ten thousand batches", async () => {
    const store = createMemoryStore();
    const machine = open(store);
    const batches = Array.from({ length: listedBatchesMax + 5 }, (_, position) =>
      entry(position + 1, [{ kind: "setupTokenIssued", tokenSha256: noBytes, expiresAtMs: 1 }]),
    );
    await machine.apply(batches, at(batches.length));
    const tables = readerOf(store);
    const all = listBatches(tables, { beforeIndex: 0, eventsMin: 20_000 });
    expect([all.length, all[0]?.index, all.at(-1)?.index]).toEqual([listedBatchesMax, listedBatchesMax + 5, 6]);
    expect(listBatches(tables, { beforeIndex: 8, eventsMin: 10 }).map((batch) => batch.index)).toEqual([7, 6]);
    expect(listBatches(tables, { beforeIndex: 3, eventsMin: 10 })).toEqual([]);
  });
});

describe("masters in one process", () => {
  /** Three masters that have applied an account with a folder. */
  async function openThree(voters = [1, 2, 3]) {
    const folds = new SharedFolds();
    const masters = [1, 2, 3].map((masterId) => {
      const store = createMemoryStore();
      const machine = open(store);
      machine.shareFolds({ folds, masterId }, () => voters);
      const applied: (readonly DomainEvent[])[] = [];
      machine.onApplied(({ events }) => applied.push(events));
      return { store, machine, applied };
    });
    type Master = (typeof masters)[number];
    const [first, second, third] = masters as [Master, Master, Master];
    const applyToAll = async (next: CommittedEntry): Promise<void> => {
      for (const { machine } of masters) await machine.apply([next], next.index);
    };
    await applyToAll(entry(1, [account]));
    await applyToAll(entry(2, [folder(2)]));
    // Whoever folds an entry decodes it into objects of its own.
    const hasThirdTaken = (): boolean => third.applied.at(-1) === second.applied.at(-1);
    return { folds, first, second, third, applyToAll, hasThirdTaken };
  }

  async function rowsOf(store: KeyValueStore): Promise<unknown[]> {
    const rows = [];
    for await (const row of store.range({})) rows.push(row);
    return rows;
  }

  async function change(store: KeyValueStore, edit: (tables: Tables) => void): Promise<void> {
    const buffer = new WriteBuffer(store);
    edit(tablesOf(buffer));
    await store.write(buffer.changes());
  }

  it("two fold an entry, and the third takes their result and has the same rows", async () => {
    const { first, second, third, applyToAll, hasThirdTaken } = await openThree();
    for (let index = 3; index < 200; index++) await applyToAll(entry(index, [folder(index)]));
    expect(hasThirdTaken()).toBe(true);
    expect(second.applied.at(-1)).not.toBe(first.applied.at(-1));
    expect(await rowsOf(third.store)).toEqual(await rowsOf(first.store));
  });

  it.each(["first", "second"] as const)("the third folds by itself and outvotes a wrong %s", async (name) => {
    const masters = await openThree();
    await change(masters[name].store, (tables) =>
      tables.set(entryTable, [1], { ...must(tables.get(entryTable, [1]), "it is the root"), childCount: 7 }),
    );
    await masters.applyToAll(entry(3, [folder(3)]));
    const right = masters[name === "first" ? "second" : "first"];
    expect(masters.third.machine.foldedState()).toEqual(right.machine.foldedState());
    expect(masters.third.machine.foldedState()).not.toEqual(masters[name].machine.foldedState());
  });

  it("the third does not take derived rows that only one master has computed", async () => {
    const { second, third, applyToAll } = await openThree();
    await applyToAll(entry(3, [{ ...folder(3), parentId: 2 } as DomainEvent]));
    await change(second.store, (tables) =>
      tables.set(entryTable, [2], { ...must(tables.get(entryTable, [2]), "it was made"), parentId: 0 }),
    );
    await applyToAll(entry(4, [{ ...folder(4), parentId: 3 } as DomainEvent]));
    expect(readerOf(third.store).get(folderSumsTable, [1])?.folderCount).toBe(3);
  });

  it("a master that folds an entry again after a restart does not agree with itself", async () => {
    const { folds, first, second, third, hasThirdTaken } = await openThree();
    const next = entry(3, [folder(3)]);
    const restarted = open(first.store);
    restarted.shareFolds({ folds, masterId: 2 }, () => [1, 2, 3]);
    for (const machine of [restarted, second.machine, third.machine]) await machine.apply([next], next.index);
    expect(hasThirdTaken()).toBe(false);
  });

  it.each([[[1, 2, 3, 4, 5]], [[2, 3, 4]]])("two are no majority of the voters %j", async (voters) => {
    expect((await openThree(voters)).hasThirdTaken()).toBe(false);
  });

  it("the third folds by itself if its derived rows differ", async () => {
    const { third, applyToAll } = await openThree();
    const sumsOfRoot = () => must(readerOf(third.store).get(folderSumsTable, [1]), "the root has sums");
    await change(third.store, (tables) => tables.set(folderSumsTable, [1], { ...sumsOfRoot(), folderCount: 7 }));
    await applyToAll(entry(3, [folder(3)]));
    expect(sumsOfRoot().folderCount).toBe(8);
  });

  it("the third folds by itself if its entry or its state hash differs", async () => {
    const { first, second, third, applyToAll, hasThirdTaken } = await openThree();
    for (const { machine } of [first, second]) await machine.apply([entry(3, [folder(3)])], at(3));
    await third.machine.apply([entry(3, [{ ...folder(3), name: "other" } as DomainEvent])], at(3));
    expect(readerOf(third.store).get(entryTable, [3])?.name).toBe("other");
    await applyToAll(entry(4, []));
    expect(hasThirdTaken()).toBe(false);
    expect(third.machine.foldedState()).not.toEqual(first.machine.foldedState());
  });

  it("the second keeps a state hash of its own after a difference at the end of a long row", async () => {
    const { first, second, applyToAll } = await openThree();
    const named = (end: string) => entry(3, [{ ...folder(3), name: "x".repeat(200) + end } as DomainEvent]);
    await first.machine.apply([named("a")], at(3));
    await second.machine.apply([named("b")], at(3));
    expect(second.machine.foldedState()).not.toEqual(first.machine.foldedState());
    await applyToAll(entry(4, []));
    expect(second.machine.foldedState()).not.toEqual(first.machine.foldedState());
  });

  it("keeps only the latest results for a master that is away", async () => {
    const { first, second, third } = await openThree();
    const entries = Array.from({ length: 300 }, (_, position) => entry(position + 3, [folder(position + 3)]));
    for (const next of entries) for (const { machine } of [first, second]) await machine.apply([next], next.index);
    await third.machine.apply(entries, at(302));
    expect(third.applied[2]).not.toBe(second.applied[2]);
    expect(third.machine.foldedState()).toEqual(first.machine.foldedState());
  });
});
