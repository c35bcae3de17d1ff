import { eventsToReach, newestFeatureLevel } from "@holdfast/domain/kernel";
import { uint } from "@holdfast/domain/store";
import { childNamed, entryTable } from "@holdfast/domain/tree";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { createFolder, dumpRows, TestMaster } from "../testing/test-master.ts";
import { readProgress } from "./fold-entry.ts";

let master: TestMaster;
let userId: number;
let rootId: number;

beforeEach(async () => {
  master = new TestMaster();
  ({ userId, rootId } = await master.initialise());
});

function folderNamed(name: string): number | undefined {
  return childNamed(master.tables, rootId, name)?.entryId;
}

describe("command handler", () => {
  it("answers after the events are applied", async () => {
    const result = await master.execute(createFolder(userId, rootId, "a"));
    expect(result.index).toBe(master.stateMachine.appliedIndex());
    expect(folderNamed("a")).toBe(result.outcome.entryId);
    expect(result.events.map((event) => event.kind)).toEqual(["folderCreated"]);
  });

  it("sees the changes of commands in flight", async () => {
    master.raft.hold();
    const first = master.execute(createFolder(userId, rootId, "a"));
    const second = master.execute(createFolder(userId, rootId, "b"));
    const clash = master.execute(createFolder(userId, rootId, "a"));
    expect(master.handler.inFlightCount()).toBe(2);
    expect(folderNamed("a")).toBeUndefined();
    master.raft.release();
    const ids = [(await first).outcome.entryId, (await second).outcome.entryId];
    expect(new Set(ids).size).toBe(2);
    await expect(clash).rejects.toMatchObject({ kind: "nameTaken" });
    expect(master.handler.inFlightCount()).toBe(0);
  });

  it("applies the events of entries in flight only once, and hides them from queries", async () => {
    const settle = vi.spyOn(master.stateMachine.proposals, "settle");
    const running = ["a", "b", "c"].map((name) => master.execute(createFolder(userId, rootId, name)));
    expect(folderNamed("a")).toBeUndefined();
    await Promise.all(running);
    expect(settle.mock.calls.map(([, isReused]) => isReused)).toEqual([true, true, true]);
  });

  it("keeps no change of a decision whose last event cannot be applied", async () => {
    const events = [
      { kind: "folderCreated", entryId: 50, parentId: rootId, name: "a", ownerId: userId, modifiedAtMs: 0 },
      { kind: "entryPurged", entryId: 99, ownerId: userId, isFreedLater: false },
    ] as const;
    const failing = master.handler.submit({
      actor: "test",
      decide: () => ({ ok: true, value: { events, outcome: {} } }),
    });
    await expect(failing).rejects.toThrow("invariant");
    expect((await master.execute(createFolder(userId, rootId, "a"))).outcome.entryId).toBe(rootId + 1);
  });

  it("sends a refusal only after the changes it depends on are committed", async () => {
    master.raft.hold();
    const first = master.execute(createFolder(userId, rootId, "a"));
    const clash = master.execute(createFolder(userId, rootId, "a"));
    master.raft.loseLeadership();
    await expect(first).rejects.toMatchObject({ kind: "unavailable" });
    // The error is not `nameTaken`, because the folder with this name was never committed.
    await expect(clash).rejects.toMatchObject({ kind: "unavailable" });
  });

  it("fails a group whose rows can't be encoded, and keeps working", async () => {
    const event = {
      kind: "folderCreated",
      entryId: 99,
      parentId: rootId,
      ownerId: userId,
      name: "a",
      modifiedAtMs: 0,
    } as const;
    const decide = () => ({ ok: true, value: { events: [event], outcome: {} } }) as const;
    const { handler } = master;
    using _spy = vi
      .spyOn(entryTable.value, "normalise")
      .mockImplementationOnce((entry) => ({ ...entry, sizeBytes: uint.normalise(-1) }));
    await expect(handler.inOneEntry(() => handler.submit({ requestId: "r", actor: "test", decide }))).rejects.toThrow(
      "a stored number",
    );
    await expect(master.execute(createFolder(userId, 99, "b"))).rejects.toMatchObject({ kind: "notFound" });
  });

  it("confirms leadership before it refuses", async () => {
    await master.execute(createFolder(userId, rootId, "a"));
    const before = master.raft.readIndexCount;
    await expect(master.execute(createFolder(userId, rootId, "a"))).rejects.toMatchObject({ kind: "nameTaken" });
    expect(master.raft.readIndexCount).toBe(before + 1);
  });

  it("confirms leadership before it refuses, even if it waits for an earlier batch", async () => {
    master.raft.hold();
    const first = master.execute(createFolder(userId, rootId, "a"));
    const before = master.raft.readIndexCount;
    const clash = master.execute(createFolder(userId, rootId, "a"));
    master.raft.release();
    await first;
    await expect(clash).rejects.toMatchObject({ kind: "nameTaken" });
    expect(master.raft.readIndexCount).toBe(before + 1);
  });

  it("writes no log entry when there is nothing to do", async () => {
    const made = await master.execute(createFolder(userId, rootId, "a"));
    const entries = master.raft.log.length;
    const again = await master.execute({
      kind: "createFolder",
      userId,
      parentId: rootId,
      name: "a",
      keepExisting: true,
      modifiedAtMs: 0,
    });
    expect(again.outcome.entryId).toBe(made.outcome.entryId);
    expect(master.raft.log).toHaveLength(entries);
  });
});

describe("exactly once", () => {
  it("answers a retry with the first outcome", async () => {
    const first = await master.execute(createFolder(userId, rootId, "a"), "same");
    const entries = master.raft.log.length;
    const second = await master.execute(createFolder(userId, rootId, "a"), "same");
    expect(second).toMatchObject({
      index: first.index,
      outcome: { entryId: first.outcome.entryId, name: "a" },
      events: [],
    });
    expect(master.raft.log).toHaveLength(entries);
  });

  it("makes a second identical request wait for the first", async () => {
    master.raft.hold();
    const first = master.execute(createFolder(userId, rootId, "a"), "same");
    const second = master.execute(createFolder(userId, rootId, "a"), "same");
    expect(master.handler.inFlightCount()).toBe(1);
    master.raft.release();
    expect((await second).outcome).toEqual((await first).outcome);
  });

  it("runs a retry when the first attempt failed", async () => {
    master.raft.failNext("superseded");
    await expect(master.execute(createFolder(userId, rootId, "a"), "same")).rejects.toMatchObject({
      kind: "unavailable",
    });
    expect((await master.execute(createFolder(userId, rootId, "a"), "same")).outcome.name).toBe("a");
  });

  it("refuses malformed request ids", async () => {
    for (const requestId of ["", "a b", "\0", "x".repeat(65), "ä"]) {
      await expect(master.execute(createFolder(userId, rootId, "a"), requestId)).rejects.toMatchObject({
        kind: "invalidArgument",
      });
    }
    expect(folderNamed("a")).toBeUndefined();
  });
});

describe("groups", () => {
  const group = (...names: string[]) =>
    Promise.all(
      master.handler.inOneEntry(() => names.map((name) => master.execute(createFolder(userId, rootId, name)))),
    );

  it("do not keep the buffers of their commands", async () => {
    const tokenSha256 = new Uint8Array(32).fill(7);
    const events = [{ kind: "setupTokenIssued", tokenSha256, expiresAtMs: 1 }] as const;
    const decide = () => ({ ok: true, value: { events, outcome: {} } }) as const;
    const done = master.handler.inOneEntry(() => master.handler.submit({ requestId: "r", actor: "test", decide }));
    tokenSha256.fill(0);
    await done;
    expect((await dumpRows(master.store)).join()).toContain("\x07".repeat(32));
  });

  it.each([false, true])(
    "leave the leader with the same tables as a follower (another entry gets ahead: %s)",
    async (isIndexTaken) => {
      await master.handler.submit({
        actor: "test",
        decide: (tables) => ({ ok: true, value: { events: eventsToReach(tables, newestFeatureLevel), outcome: {} } }),
      });
      if (isIndexTaken) master.raft.skipIndex();
      await Promise.all([group("a", "b"), group("f")]);
      await Promise.all([group("c", "d"), group("e")]);
      const follower = new TestMaster();
      await follower.stateMachine.apply(master.raft.log, master.stateMachine.appliedIndex());
      expect(await dumpRows(master.store)).toEqual(await dumpRows(follower.store));
    },
  );
});

describe("leadership", () => {
  it("redirects callers to the leader", async () => {
    master.raft.loseLeadership();
    await expect(master.execute(createFolder(userId, rootId, "a"))).rejects.toMatchObject({
      kind: "notLeader",
      leaderAddress: "master-2:1",
    });
  });

  it("drops commands in flight when it is elected again", async () => {
    master.raft.hold();
    const lost = master.execute(createFolder(userId, rootId, "a"));
    master.raft.loseLeadership();
    await expect(lost).rejects.toMatchObject({ kind: "unavailable" });
    master.raft.gainLeadership();
    const made = await master.execute(createFolder(userId, rootId, "a"));
    expect(folderNamed("a")).toBe(made.outcome.entryId);
  });
});

describe("a failed batch", () => {
  it("voids the batches that depend on it; later commands work", async () => {
    master.raft.failNext("overloaded");
    const lost = master.execute(createFolder(userId, rootId, "a"));
    // This command is decided while the creation of "a" is still in flight, so its ids assume that "a" will be created.
    const built = master.execute(createFolder(userId, rootId, "b"));
    await expect(lost).rejects.toMatchObject({ kind: "tooBusy" });
    await expect(built).rejects.toMatchObject({ kind: "unavailable" });
    expect(folderNamed("a")).toBeUndefined();
    expect(folderNamed("b")).toBeUndefined();
    await master.execute(createFolder(userId, rootId, "c"));
    expect(folderNamed("c")).toBeDefined();
  });

  it("refuses commands until all later batches are settled", async () => {
    master.raft.failNext("overloaded");
    const lost = master.execute(createFolder(userId, rootId, "a"));
    master.raft.hold();
    const built = master.execute(createFolder(userId, rootId, "b"));
    await expect(lost).rejects.toMatchObject({ kind: "tooBusy" });
    await expect(master.execute(createFolder(userId, rootId, "c"))).rejects.toMatchObject({ kind: "tooBusy" });
    master.raft.release();
    await expect(built).rejects.toMatchObject({ kind: "unavailable" });
    expect((await master.execute(createFolder(userId, rootId, "c"))).outcome.name).toBe("c");
  });
});

describe("leader time", () => {
  it("never goes back when the clock does", async () => {
    await master.execute(createFolder(userId, rootId, "a"));
    const before = readProgress(master.tables).atMs;
    master.clock.nowMs -= 60_000;
    await master.execute(createFolder(userId, rootId, "b"));
    expect(readProgress(master.tables).atMs).toBe(before);
    master.raft.loseLeadership();
    master.raft.gainLeadership();
    await master.execute(createFolder(userId, rootId, "c"));
    expect(readProgress(master.tables).atMs).toBe(before);
  });
});

describe("back-pressure", () => {
  it("refuses more than 32 batches in flight, and accepts again when they are done", async () => {
    master.raft.hold();
    const running = Array.from({ length: 32 }, (_, index) => master.execute(createFolder(userId, rootId, `f${index}`)));
    await expect(master.execute(createFolder(userId, rootId, "more"))).rejects.toMatchObject({ kind: "tooBusy" });
    master.raft.release();
    await Promise.all(running);
    expect((await master.execute(createFolder(userId, rootId, "more"))).outcome.name).toBe("more");
  });
});
