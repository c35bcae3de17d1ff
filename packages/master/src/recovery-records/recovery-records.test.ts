import { create } from "@bufbuild/protobuf";
import { concatBytes, must } from "@holdfast/base";
import type { DomainCommand, DomainEvent } from "@holdfast/domain/kernel";
import { commitFile, DomainWorld } from "@holdfast/domain/testing/domain-world";
import { commitPacked, compactInto, packedFileBytes } from "@holdfast/domain/testing/pack-commands";
import { entryTable, etagOf } from "@holdfast/domain/tree";
import { LabelSchema, type Label } from "@holdfast/proto/machines/v1/machines";
import type { KeyValueStore } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, it } from "vitest";
import { applyWithoutLog, recoverFiles } from "../recovery/recover-files.ts";
import { createFolder, TestMaster } from "../testing/test-master.ts";
import { listRecoveryRecords } from "./list-records.ts";
import { decryptRecoveryRecords, encryptRecoveryRecords } from "./record-file.ts";

async function* each<T>(items: readonly T[]): AsyncGenerator<T> {
  yield* items;
}

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

async function recordsAfter(store: KeyValueStore, versionId: number): Promise<Label[]> {
  return (await all(listRecoveryRecords(store, { versionId, changeNumber: undefined }, async () => undefined))).flat();
}

const isFile = ({ name, isFolder }: Label): boolean => name !== "" && !isFolder;

/** A master with an account and one file, as at the time of a backup. */
async function backedUp() {
  const master = new TestMaster();
  const { userId, rootId } = await master.initialise();
  const run = async (command: DomainCommand) => (await master.execute(command)).outcome.entryId ?? 0;
  const file = (parentId: number, name: string) =>
    run(commitFile({ userId, parentId, name, inlineContent: Uint8Array.of(7), sizeBytes: 1 }));
  await file(rootId, "old");
  const records = () => recordsAfter(master.store, 0);
  const recover = async (found: readonly Label[]) => {
    await recoverFiles({ store: master.store, machine: master.stateMachine }, () => each(found), Date.UTC(2027, 0));
    return (await records())
      .filter(isFile)
      .map(({ folders, name, inlineContent }) => `${[...folders, name].join("/")}=${inlineContent.join()}`);
  };
  const rootTag = () => etagOf(master.tables, rootId, must(master.tables.get(entryTable, [rootId]), "the root exists"));
  return { userId, rootId, run, file, records, recover, rootTag };
}

const record = (entryId: bigint, versionId: bigint, name: string, more = {}) =>
  create(LabelSchema, {
    entryId,
    versionId,
    name,
    ownerEmail: "new@example.org",
    sizeBytes: 1n,
    inlineContent: Uint8Array.of(Number(versionId)),
    ...more,
  });

it("brings back what is newer than the backup in its own folder, or in the trash", async () => {
  const { userId, rootId, run, file, records } = await backedUp();
  await file(await run(createFolder(userId, await run(createFolder(userId, rootId, "a")), "b")), "new");
  await run({ kind: "trashEntry", userId, entryId: await file(rootId, "trashed"), onlyIfEmpty: false });
  expect(await (await backedUp()).recover(await records())).toEqual(["old=7", "a/b/new=7", "trashed=7"]);
});

it("gives a folder that it changes a tag that the lost masters never gave", async () => {
  const lost = await backedUp();
  const tags: string[] = [];
  for (let count = 0; count < 10; count++) {
    await lost.file(lost.rootId, `new ${count}`);
    tags.push(lost.rootTag());
  }
  const restored = await backedUp();
  await restored.recover([record(10n, 5n, "x", { ownerEmail: (await lost.records())[0]?.ownerEmail })]);
  expect(tags).not.toContain(restored.rootTag());
});

it("takes the newest version of a file, and keeps different files that had the same name", async () => {
  const found = [
    record(10n, 5n, "x"),
    record(10n, 6n, "x"),
    record(11n, 7n, "x"),
    record(12n, 8n, "y", { folders: ["x"] }),
  ];
  expect(await (await backedUp()).recover(found)).toEqual([
    "old=7",
    "Recovered/x=6",
    "Recovered/x (2)=7",
    "Recovered/x (3)/y=8",
  ]);
});

it("lets copies share a chunk, but never gives it to a file with other bytes", async () => {
  const content = (hashByte: number) => ({
    inlineContent: new Uint8Array(),
    chunks: [{ chunkId: 9n, generation: 1, lengthBytes: 1, sha256: new Uint8Array(32).fill(hashByte) }],
  });
  const found = [
    record(10n, 5n, "x", content(0)),
    record(11n, 6n, "copy", content(0)),
    record(12n, 7n, "y", content(1)),
  ];
  expect(await (await backedUp()).recover(found)).toEqual(["old=7", "Recovered/x=", "Recovered/copy="]);
});

it.each([
  ["before the files", 0],
  ["after the files", Infinity],
])("follows a compaction that is newer than a backup made %s", async (_when, eventsMax) => {
  const world = new DomainWorld();
  const { userId, rootId } = world.user();
  const setUpCount = world.history.length;
  for (const command of commitPacked({ userId, parentId: rootId }, world.written(8 * packedFileBytes)).slice(6))
    world.must(command);
  const stateOf = async (events: readonly DomainEvent[]) => {
    const { store, stateMachine: machine } = new TestMaster();
    await applyWithoutLog({ store, machine }, events, 1);
    return { store, machine, records: (versionId: number) => recordsAfter(store, versionId) };
  };
  const backup = await stateOf(world.history.slice(0, setUpCount + eventsMax));
  const found = await (await stateOf(world.history)).records(0);
  world.must(compactInto(world.tables, world.written(2 * packedFileBytes)));
  found.push(...(await (await stateOf(world.history)).records(2)));
  await recoverFiles(backup, () => each(found), Date.UTC(2027, 0));
  const files = (await backup.records(0)).filter(isFile);
  expect(files.map(({ name, chunks, offsetBytes }) => [name, chunks[0]?.chunkId, offsetBytes])).toEqual([
    ["6", 2n, 0],
    ["7", 2n, packedFileBytes],
  ]);
});

it("hides names without the secret; a damaged or torn record costs only itself", async () => {
  const { random } = createSimWorld(1).machine("master").startProcess();
  const encrypt = (name: string) => encryptRecoveryRecords([record(1n, 1n, name)], "secret", random);
  const file = concatBytes([
    encrypt("first name"),
    encrypt("damaged").fill(0, 20, 30),
    encrypt("third"),
    encrypt("torn").subarray(0, 30),
  ]);
  const read = async (secret: string) =>
    (await all(decryptRecoveryRecords(each([...file].map((byte) => Uint8Array.of(byte))), secret))).map(
      (found) => found?.name,
    );
  expect(await read("secret")).toEqual(["first name", undefined, "third", undefined]);
  expect((await read("other")).join("")).toBe("");
  expect(new TextDecoder().decode(file)).not.toContain("first name");
});
