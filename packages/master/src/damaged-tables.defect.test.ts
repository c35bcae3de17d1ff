import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { encodeBatch } from "@holdfast/domain";
import { readerOf, tableKey } from "@holdfast/domain/store";
import { entryTable } from "@holdfast/domain/tree";
import { GetOverviewRequestSchema, OverviewService } from "@holdfast/proto/machines/v1/machines";
import { CreateFolderSchema, GetEntryRequestSchema } from "@holdfast/proto/master/v1/entries";
import { QueryService } from "@holdfast/proto/master/v1/queries";
import type { RaftNode } from "@holdfast/raft";
import type { MemoryStoreData } from "@holdfast/runtime/sim";
import { withPlanted } from "@holdfast/tests-defects";
import { describe, expect, test } from "vitest";
import { falsify } from "../test/falsify.ts";
import { userOf } from "../test/sim-files.ts";
import { simClusterId, SimMasters } from "../test/sim-masters.ts";
import { readProgress } from "./application/fold-entry.ts";
import { recoverMaster } from "./recovery/recover.ts";
import { principalOfUser } from "./testing/wire-principal.ts";

/** The log is short, so that it does not reach back to the first entry. */
const shortLog = {
  retainedEntriesMin: 10,
  laggingEntriesMax: 200,
  compactionCheckMs: 200,
  tickMs: 50,
  electionTicksMin: 6,
};

/** Masters with some folders. Like the supervisor, the scene restarts a master that has failed. */
class Scene {
  readonly cluster: SimMasters;
  readonly folders: { readonly entryId: bigint; readonly name: string }[] = [];
  #owner = { userId: 0n, parentId: 0n };

  private constructor(count: number, raft: object) {
    this.cluster = new SimMasters({ seed: 1, count, changes: { raft, tableScrubIntervalMsMin: 10_000 } });
  }

  static async create(masterCount: number, raft: object = shortLog): Promise<Scene> {
    const scene = new Scene(masterCount, raft);
    await scene.start();
    scene.#owner = await userOf(scene.cluster);
    await scene.addFolders(60);
    return scene;
  }

  async addFolders(count: number): Promise<void> {
    for (let left = count; left > 0; left--) {
      const name = `folder ${this.folders.length}`;
      const value = create(CreateFolderSchema, { ...this.#owner, name });
      const { outcome } = await this.cluster.execute({ case: "createFolder", value });
      this.folders.push({ entryId: must(outcome, "a folder has an id").entryId, name });
    }
    await this.run(1000);
  }

  async start(): Promise<void> {
    await this.cluster.startAll();
    await this.cluster.leader(20_000);
  }

  crashAll(): void {
    for (const id of this.cluster.ids) this.cluster.crash(id);
  }

  async run(durationMs: number): Promise<void> {
    for (let ranMs = 0; ranMs < durationMs; ranMs += 250) {
      await this.cluster.world.runFor(250);
      for (const { id, master } of [...this.cluster.masters.values()]) {
        if (master.readiness().reason?.includes("has stopped working") !== true) continue;
        this.cluster.crash(id);
        await this.cluster.start(id);
      }
    }
  }

  disk(id = 1) {
    return this.cluster.world.machine(`master-${id}`).disk;
  }

  tables(id = 1): MemoryStoreData {
    const pointer = this.disk(id).data.file("/data/projections.current");
    const [folder] = new TextDecoder().decode(pointer.read(0, pointer.sizeBytes)).split(" ");
    return this.cluster.world.machine(`master-${id}`).store(`/data/${folder}`);
  }

  /** Drops or changes the row of the seventh folder. */
  damageFolder(id: number, damage: "drop" | "change"): void {
    const key = tableKey(entryTable, [Number(this.folders[7]?.entryId)]);
    const { map } = this.tables(id);
    const value = Buffer.from(must(map.get(key), "the folder has a row"));
    value.write("F", value.indexOf("folder"));
    map.set(key, damage === "drop" ? undefined : new Uint8Array(value));
  }

  async expectAllFolders(): Promise<void> {
    const names = Promise.all(
      this.folders.map(async ({ entryId }) => {
        const request = create(GetEntryRequestSchema, { principal: principalOfUser(this.#owner), entryId });
        const ask = this.cluster.caller.call(QueryService, (client, options) => client.getEntry(request, options));
        return ask.then(({ entry }) => entry?.name, String);
      }),
    );
    await this.run(5000);
    expect(await this.cluster.world.settle(names, 30_000)).toEqual(this.folders.map(({ name }) => name));
  }

  /** Returns the masters that the health check reports as repaired. */
  async repaired(): Promise<readonly string[]> {
    await this.run(2000);
    const request = create(GetOverviewRequestSchema);
    const asked = this.cluster.caller.call(OverviewService, (client, options) => client.getOverview(request, options));
    const { problems } = await this.cluster.world.settle(asked, 30_000);
    return problems.filter(({ kind }) => kind === "master_repaired").map(({ subject }) => subject);
  }

  /** `holdfast master recover` for master 1. */
  async recover(change: { readonly discardFrom?: number; readonly isDryRun?: boolean } = {}) {
    const { process } = this.cluster.processOn("master-1");
    const { disk, clock, random } = process;
    const openStore = (path: string) => process.openStore(path);
    const removeStore = (path: string) => process.removeStore(path);
    const options = { data: "/data", disk, clock, random, openStore, removeStore, logger: this.cluster.log };
    return this.cluster.world.settle(recoverMaster(options, { isDryRun: false, ...change }), 10_000);
  }
}

/** Tests that the scenario passes, and that it fails when the planted defect removes the relevant check. */
function needs(defect: string, name: string, scenario: () => Promise<void>): void {
  test(name, scenario);
  test(`and that fails with ${defect}`, () => expect(withPlanted(defect, scenario)).rejects.toThrow());
}

describe.each([1, 3])("with %i masters", (count) => {
  const all = Array.from({ length: count }, (_, position) => `master-${position + 1}`);

  needs("digestUnchecked", "a gap is found at the start, and every master rebuilds from its own files", async () => {
    const scene = await Scene.create(count);
    expect((await scene.cluster.leader()).master.raft.status().snapshotIndex).toBeGreaterThan(0);
    scene.crashAll();
    for (const id of scene.cluster.ids) scene.damageFolder(id, "drop");
    await scene.start();
    await scene.expectAllFolders();
    expect(await scene.repaired()).toEqual(all);
  });

  for (const [defect, damage] of [
    ["rowUnchecked", "change"],
    ["absenceUnchecked", "drop"],
  ] as const)
    needs(defect, `the leader never answers from a row that is damaged while it runs: ${damage}`, async () => {
      const scene = await Scene.create(count);
      // A restart empties the caches.
      scene.crashAll();
      await scene.start();
      const { id } = await scene.cluster.leader();
      scene.damageFolder(id, damage);
      await scene.expectAllFolders();
      expect(await scene.repaired()).toEqual([`master-${id}`]);
    });

  needs("tablesUnscrubbed", "the scrub finds a damaged row that nobody reads", async () => {
    const scene = await Scene.create(count);
    scene.damageFolder(1, "change");
    await scene.run(12_000);
    expect(await scene.repaired()).toEqual(["master-1"]);
  });
});

needs("digestsUncompared", "masters at rest find that one has other rows, and it gets theirs", async () => {
  const scene = await Scene.create(3);
  scene.cluster.crash(2);
  await falsify(scene.cluster, 2, Number(scene.folders[7]?.entryId));
  await scene.start();
  await scene.run(15_000);
  expect(await scene.repaired()).toEqual(["master-2"]);
  expect(scene.tables(2).map.get(Uint8Array.of(0x7f))).toEqual(scene.tables(1).map.get(Uint8Array.of(0x7f)));
});

test("a master whose snapshot file is damaged too gets the state from the others", async () => {
  const scene = await Scene.create(3);
  scene.cluster.crash(2);
  scene.damageFolder(2, "drop");
  scene.disk(2).corrupt("/data/snapshot", 200);
  await scene.start();
  await scene.run(5000);
  scene.cluster.crash(1);
  await scene.addFolders(1);
  await scene.expectAllFolders();
  expect(await scene.repaired()).toEqual(["master-2"]);
});

describe("the only master", () => {
  needs("logOutrunsSnapshot", "can rebuild in the very moment in which its log was shortened", async () => {
    const scene = await Scene.create(1, { ...shortLog, compactionCheckMs: 3000 });
    const { master } = await scene.cluster.leader();
    expect(await scene.cluster.world.runUntil(() => master.raft.status().snapshotIndex > 0, 10_000)).toBe(true);
    await scene.cluster.world.runFor(10);
    scene.crashAll();
    scene.damageFolder(1, "drop");
    await scene.start();
    await scene.expectAllFolders();
  });

  needs("oldTablesAccepted", "rebuilds tables that fell back to an earlier state", async () => {
    const scene = await Scene.create(1);
    const rowsOf = () => [...scene.tables().map.snapshot().upwards(undefined, undefined)];
    const earlier = rowsOf();
    await scene.addFolders(150);
    scene.crashAll();
    for (const { key } of rowsOf()) scene.tables().map.set(key, undefined);
    for (const { key, value } of earlier) scene.tables().map.set(key, value);
    await scene.start();
    await scene.expectAllFolders();
  });

  needs("snapshotUnscrubbed", "writes a damaged snapshot file anew before it is needed", async () => {
    const scene = await Scene.create(1);
    scene.disk().corrupt("/data/snapshot", 200);
    await scene.run(12_000);
    scene.crashAll();
    scene.damageFolder(1, "drop");
    await scene.start();
    await scene.expectAllFolders();
  });

  test("stops and names --restore when tables and snapshot file are both damaged, and keeps the rows", async () => {
    const scene = await Scene.create(1);
    scene.crashAll();
    const damaged = scene.tables();
    scene.damageFolder(1, "drop");
    scene.disk().corrupt("/data/snapshot", 200);
    for (const _start of [1, 2])
      await expect(scene.start()).rejects.toMatchObject({
        kind: "dataLoss",
        message: expect.stringContaining("--restore"),
      });
    expect(scene.cluster.world.machine("master-1").store("/data/projections")).toBe(damaged);
  });

  test("does not found an empty cluster when tables and log are both gone", async () => {
    const scene = await Scene.create(1, {});
    scene.crashAll();
    scene.cluster.world.machine("master-1").removeStore("/data/projections");
    for (const [path] of [...scene.disk().data.files()])
      if (path.startsWith("/data/raft/")) scene.disk().data.remove(path);
    await expect(scene.start()).rejects.toMatchObject({ message: expect.stringContaining("--restore") });
  });

  test.each([
    ["/data/raft/log-0000000000000001", 3000],
    ["/data/raft/identity", 20],
  ])("recovers automatically when %s is damaged and nothing is lost", async (path, offset) => {
    const scene = await Scene.create(1, {});
    scene.crashAll();
    scene.disk().corrupt(path, offset);
    await scene.start();
    await scene.addFolders(1);
    await scene.expectAllFolders();
    expect(await scene.repaired()).toEqual(["master-1"]);
    expect((await scene.cluster.status()).clusterId).toBe(simClusterId);
  });

  test("a dry run of master recover reads the log without rewriting a damaged identity file", async () => {
    const scene = await Scene.create(1, {});
    scene.crashAll();
    scene.disk().corrupt("/data/raft/identity", 20);
    const readIdentity = () => {
      const file = scene.disk().data.file("/data/raft/identity");
      return [...file.read(0, file.sizeBytes)];
    };
    const damaged = readIdentity();
    expect(await scene.recover({ isDryRun: true })).toMatchObject({ id: 1, logDamage: "" });
    expect(readIdentity()).toEqual(damaged);
    await scene.recover();
    expect(readIdentity()).not.toEqual(damaged);
  });

  test("asks for master recover when the end of its log is unknown, and then continues from its tables", async () => {
    const scene = await Scene.create(1, {});
    scene.crashAll();
    scene.disk().data.remove("/data/raft/log-0000000000000001");
    await expect(scene.start()).rejects.toMatchObject({
      kind: "dataLoss",
      message: expect.stringContaining("holdfast master recover --data /data"),
    });
    expect((await scene.recover()).logDamage).toContain("no segment");
    await scene.start();
    await scene.expectAllFolders();
  });
});

test("a master names the entry that it cannot apply, and continues once that entry is discarded", async () => {
  const scene = await Scene.create(1);
  const { cluster } = scene;
  const raft = (await cluster.leader()).master.raft as RaftNode;
  const stored = () => readProgress(readerOf(scene.tables().map));
  expect(await cluster.world.runUntil(() => stored().appliedIndex === raft.status().lastIndex, 60_000)).toBe(true);
  const { leadSequence, atMs } = stored();
  const events = [{ kind: "entryPurged", entryId: 9999, ownerId: 1, isFreedLater: false }] as const;
  const index = raft.status().lastIndex + 1;
  const batch = { requestId: "", actor: "test", atMs, events, outcome: new Uint8Array(0), sequence: leadSequence + 1 };
  await cluster.world.settle(raft.propose(encodeBatch(batch)), 10_000);
  await scene.run(1000);
  const failures = cluster.log.records.filter(({ event }) => /^master\..*_failed$/.test(event));
  expect(new Set(failures.map(({ event }) => event))).toEqual(new Set(["master.apply_failed"]));
  expect(failures[0]?.fields).toMatchObject({ index, eventKinds: "entryPurged" });

  scene.crashAll();
  await expect(scene.recover()).rejects.toThrow(`cannot apply log entry ${index} (entryPurged)`);
  await expect(scene.recover({ discardFrom: 2 })).rejects.toThrow("has already applied entry 2");
  await scene.recover({ discardFrom: index });
  await scene.start();
  await scene.addFolders(1);
  await scene.expectAllFolders();
});

test("a running master whose table files were deleted rebuilds them within a minute", async () => {
  const scene = await Scene.create(1);
  scene.tables().missingFile = "000005.ldb";
  await scene.run(62_000);
  await scene.expectAllFolders();
  expect(await scene.repaired()).toEqual(["master-1"]);
});

test("a running master whose log segments were deleted gets a new log from the others", async () => {
  const scene = await Scene.create(3);
  const { data } = scene.disk(2);
  const segments = () => data.list("/data/raft").filter((name) => /\d{4}/.test(name));
  expect(segments()).not.toEqual([]);
  for (const name of segments()) data.remove(`/data/raft/${name}`);
  await scene.run(10_000);
  expect(segments()).not.toEqual([]);
  await scene.expectAllFolders();
});
