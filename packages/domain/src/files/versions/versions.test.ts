import { asAccount, must, pinnedVersionsMax, recentVersionsMax } from "@holdfast/base";
import fc from "fast-check";
import { beforeEach, expect, test } from "vitest";
import { decideContinueEviction, decideRoom } from "../../changes/deletion/eviction.ts";
import { garbageTable } from "../../cluster/chunks/tables.ts";
import { sliceCost, StepMeter } from "../../store/step-meter.ts";
import { readerOf } from "../../store/tables.ts";
import { checkAgreement } from "../../testing/check-agreement.ts";
import { commitFile, DomainWorld, moveEntry, testChunkSizeBytes } from "../../testing/domain-world.ts";
import { entryTable, versionTable } from "../../tree/entries/entries.ts";
import { thinnedOut } from "../../tree/versions/version-retention.ts";
import { readVersion, versionsOf, writeVersion } from "../../tree/versions/versions.ts";
import { decideThinVersions } from "./thinning.ts";

const dayMs = 86_400_000;
const file = { userId: 1, entryId: 2 };
let world: DomainWorld;

beforeEach(() => {
  world = new DomainWorld();
  world.user();
});

/** Version n has n bytes. */
function store(count: number): void {
  for (let sizeBytes = 1; sizeBytes <= count; sizeBytes++)
    world.must(commitFile({ userId: 1, parentId: 1, conflict: 2, sizeBytes, chunks: world.written(sizeBytes) }));
}
const versions = () => [...versionsOf(world.tables, must(world.tables.get(entryTable, [file.entryId]), "the file"))];
const sizes = () => versions().map(({ sizeBytes }) => sizeBytes);
const idOf = (number: number) => must(versions()[number - 1], "the version").versionId;
const keep = (versionId: number) => world.run({ kind: "keepVersion", ...file, versionId, isKept: true });

test("at the limit, the oldest unpinned version is deleted, even if it is being restored", () => {
  store(recentVersionsMax);
  keep(idOf(1));
  world.must({ kind: "restoreVersion", ...file, versionId: idOf(2) });
  expect([sizes().slice(0, 2), sizes().at(-1), sizes().length]).toEqual([[1, 3], 2, recentVersionsMax]);
  expect(world.view.rowsOf(garbageTable.tag)).toEqual([]);
  checkAgreement(world);
});

test("a restored version names its origin", () => {
  store(2);
  world.must({ kind: "restoreVersion", ...file, versionId: idOf(1) });
  const listed = world.ask(asAccount(1), "listVersions", { entryId: 2n }).versions;
  expect(listed.map(({ originVersionId }) => originVersionId)).toEqual([BigInt(idOf(1)), undefined, undefined]);
});

test("deleting older versions manually frees the announced space, and keeps pinned, recent and other people's versions", () => {
  store(4);
  keep(idOf(2));
  world.atMs += 10 * dayMs;
  world.must({ kind: "restoreVersion", ...file, versionId: idOf(3) });
  const offers = world.ask(asAccount(1), "getUsageBreakdown", {}).olderVersions;
  // The third version has the same content as the current version.
  expect(offers.map(({ ageDays, versionCount, bytes }) => [ageDays, versionCount, bytes])).toEqual([
    [30, 0, 0n],
    [7, 2, 1n],
    [0, 3, 5n],
  ]);
  const purge = (userId: number, offer: number) =>
    world.must({ kind: "purgeOlderVersions", userId, replacedBeforeMs: Number(offers[offer]?.replacedBeforeMs) });
  expect(purge(world.user("bob@example.org").userId, 2).purgedCount).toBe(0);
  expect([purge(1, 1).purgedCount, purge(1, 1).purgedCount, sizes()]).toEqual([2, 0, [2, 4, 3]]);
  expect([purge(1, 2).purgedCount, sizes()]).toEqual([1, [2, 3]]);
  checkAgreement(world);
});

test("restoring content that is already current creates no version", () => {
  store(2);
  for (let count = 0; count < 3; count++) world.must({ kind: "restoreVersion", ...file, versionId: idOf(1) });
  expect(sizes()).toEqual([1, 2, 1]);
});

test("a lost file cannot be copied or moved onto another file", () => {
  store(1);
  const { chunkIds } = must(versions()[0], "the version");
  for (const nodeId of [1, 2, 3])
    world.fold([{ kind: "replicaLost", chunkIds, nodeId, reason: "corrupt", drillId: 0 }]);
  world.must(commitFile({ userId: 1, parentId: 1, name: "good" }));
  const onto = {
    kind: "moveEntry",
    ...file,
    targetParentId: 1,
    targetName: "good",
    conflict: 2,
    ifRevision: 0,
  } as const;
  const copy = { ...onto, kind: "copyEntry" } as const;
  expect([onto, copy, { ...copy, targetName: "new" }].map((one) => world.run(one))).toEqual(
    Array(3).fill("precondition"),
  );
  world.must({ ...onto, targetName: "renamed" });
});

test("a lost version is not restored over a file that can be read", () => {
  store(2);
  const { chunkIds, versionId } = must(versions()[0], "the older version");
  for (const nodeId of [1, 2, 3])
    world.fold([{ kind: "replicaLost", chunkIds, nodeId, reason: "corrupt", drillId: 0 }]);
  expect(world.run({ kind: "restoreVersion", ...file, versionId })).toBe("precondition");
  expect(sizes()).toEqual([1, 2]);
});

test.each<[string, () => void]>([
  ["because of their age", () => world.apply(decideThinVersions(world.tables, file.entryId, 31 * dayMs))],
  ["in bulk", () => world.must({ kind: "purgeOlderVersions", userId: 1, replacedBeforeMs: world.atMs + 1 })],
  [
    "to make room for another file",
    () => {
      world.must({ kind: "changeUser", userId: 1, quotaBytes: 3 });
      world.must(commitFile({ userId: 1, parentId: 1, name: "new", sizeBytes: 1, chunks: world.written(1) }));
      while (world.apply(decideContinueEviction(world.tables, world.context)) > 0);
    },
  ],
])("the older versions of a file whose current version is lost are not deleted %s", (_reason, deleteOlder) => {
  store(2);
  const { chunkIds } = must(versions()[1], "the current version");
  for (const nodeId of [1, 2, 3])
    world.fold([{ kind: "replicaLost", chunkIds, nodeId, reason: "corrupt", drillId: 0 }]);
  deleteOlder();
  expect(sizes()).toEqual([1, 2]);
});

test("an eviction checks only a few large files in each step, and still frees enough space", () => {
  const [fileCount, largeBytes] = [30, 100 * testChunkSizeBytes];
  for (let number = 0; number < fileCount; number++)
    for (const sizeBytes of [1, largeBytes]) {
      const chunks = world.written(sizeBytes);
      world.must(commitFile({ userId: 1, parentId: 1, name: `file ${number}`, conflict: 2, sizeBytes, chunks }));
    }
  world.must({ kind: "changeUser", userId: 1, quotaBytes: fileCount * largeBytes + 1 });
  let meter = new StepMeter();
  const request = { ownerId: 1, writer: { folderId: 0 }, atMs: world.atMs, dateMs: world.atMs };
  const room = decideRoom(readerOf(world.view, meter), request, 1);
  for (let events = room.ok ? room.value : []; events.length > 0;) {
    expect(meter.cost).toBeLessThan(2 * sliceCost);
    world.fold(events);
    meter = new StepMeter();
    ({ events } = decideContinueEviction(readerOf(world.view, meter), world.context));
  }
  expect(world.history.filter(({ kind }) => kind === "versionPurged")).toHaveLength(fileCount - 1);
});

test("content is compared by the hashes of its chunks, and counts as equal only while the current version has enough replicas", () => {
  const save = (hashByte: number) => {
    const chunks = world.written(5).map((chunk) => ({ ...chunk, digest: new Uint8Array(32).fill(hashByte) }));
    world.must(commitFile({ userId: 1, parentId: 1, conflict: 2, sizeBytes: 5, sha256: new Uint8Array(32), chunks }));
    return versions().length;
  };
  expect([save(1), save(1), save(2)]).toEqual([1, 1, 2]);
  const { chunkIds } = must(versions().at(-1), "the current version");
  for (const nodeId of [1, 2]) world.fold([{ kind: "replicaLost", chunkIds, nodeId, reason: "corrupt", drillId: 0 }]);
  expect(save(2)).toBe(3);
  checkAgreement(world);
});

test("storing a file again corrects a wrong SHA-256 that an earlier release accepted from a client", () => {
  for (const statedByte of [9, 1]) {
    const chunks = world.written(5).map((chunk) => ({ ...chunk, digest: new Uint8Array(32).fill(1) }));
    const sha256 = new Uint8Array(32).fill(statedByte);
    world.must(commitFile({ userId: 1, parentId: 1, conflict: 2, sizeBytes: 5, sha256, chunks }));
  }
  expect(versions().at(-1)?.sha256[0]).toBe(1);
});

test("the number of pinned versions is limited", () => {
  store(recentVersionsMax);
  for (let number = 1; number <= pinnedVersionsMax; number++) expect(keep(idOf(number))).toEqual({ entryId: 2 });
  expect([keep(idOf(pinnedVersionsMax + 1)), keep(idOf(1))]).toEqual(["precondition", { entryId: 2 }]);
});

test("another user's version is inaccessible, even through the id of the caller's own file", () => {
  store(2);
  const { userId, rootId } = world.user("bob@example.org");
  for (const entryId of [file.entryId, world.file(userId, rootId, "own")])
    for (const kind of ["restoreVersion", "purgeVersion"] as const)
      expect(world.run({ kind, userId, entryId, versionId: idOf(1) })).toBe("notFound");
});

test("a file's only version is embedded in its row until it is pinned or replaced, and reads the same either way", () => {
  const rowCount = () => world.view.rowsOf(versionTable.tag).length;
  const content = { userId: 1, parentId: 1, sizeBytes: 5, modifiedAtMs: 7, clientChecksums: "MD5:ab" };
  const kept = world.must(commitFile({ ...content, name: "kept", chunks: world.written(5) }));
  const replaced = world.must(commitFile({ ...content, name: "replaced", chunks: world.written(5) }));
  const read = () => [kept, replaced].map(({ versionId }) => readVersion(world.tables, versionId));
  const [keptBefore, replacedBefore] = read();
  expect(keptBefore).toMatchObject({ sizeBytes: 5, modifiedAtMs: 7, clientChecksums: "MD5:ab", authorId: 1 });
  world.must(moveEntry({ userId: 1, entryId: kept.entryId, targetParentId: 1, targetName: "renamed" }));
  expect([rowCount(), read()]).toEqual([0, [keptBefore, replacedBefore]]);
  world.must({ kind: "keepVersion", userId: 1, entryId: kept.entryId, versionId: kept.versionId, isKept: true });
  const { versionId } = world.must(commitFile({ userId: 1, parentId: 1, name: "replaced", conflict: 2 }));
  expect(read()).toEqual([
    { ...keptBefore, isKept: true },
    { ...replacedBefore, newerVersionId: versionId },
  ]);
  expect(rowCount()).toBe(3);
  checkAgreement(world);
});

test("versions that were stored before authors were recorded are never deleted because of their age", () => {
  store(4);
  for (const version of versions()) writeVersion(world.tables, version.versionId, { ...version, authorId: undefined });
  const thin = (days: number) => world.apply(decideThinVersions(world.tables, file.entryId, days * dayMs));
  expect(thin(31)).toBe(0);
  store(4);
  keep(idOf(6));
  expect([thin(29), thin(31), sizes()]).toEqual([0, 2, [1, 2, 3, 4, 2, 4]]);
  checkAgreement(world);
});

function left(days: readonly number[], today: number): number[] {
  const all = days.map((day) => ({ day, createdAtMs: day * dayMs, isKept: false }));
  const gone = thinnedOut(all, today * dayMs);
  return all.filter((one) => !gone.includes(one)).map(({ day }) => day);
}

test.each([
  [30, [0, 0.5, 1, 8, 29]],
  [60, [0.5, 1, 8, 29]],
  [120, [1, 8, 29]],
  [400, [8, 29]],
])("on day %i the versions of days %j are left", (today, expected) => {
  expect(left([0, 0.5, 1, 8, 29], today)).toEqual(expected);
});

test("deleting old versions earlier never removes a version that a later run would keep", () => {
  fc.assert(
    fc.property(fc.uniqueArray(fc.nat(200), { size: "medium" }), fc.nat(450), (quarters, earlier) => {
      const days = quarters.map((quarter) => quarter / 4).toSorted((a, b) => a - b);
      expect(left(left(days, earlier), 450)).toEqual(left(days, 450));
    }),
  );
});
