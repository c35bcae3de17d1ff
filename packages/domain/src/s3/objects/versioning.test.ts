import { asAccount, must } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { LockKind } from "@holdfast/proto/model/v1/model";
import fc from "fast-check";
import { beforeEach, describe, expect, inject, test } from "vitest";
import { decideTidyActivity } from "../../activity/log/tidy.ts";
import { olderVersionBytes, usedBytes } from "../../changes/checks/quota.ts";
import { fileVersionsMax } from "../../changes/checks/version-limit.ts";
import { decideContinuePurge } from "../../changes/deletion/purge.ts";
import { decide, evolve } from "../../features.ts";
import { decideThinVersions } from "../../files/versions/thinning.ts";
import type { DomainCommand } from "../../kernel/commands.ts";
import { decideFollowTransfers } from "../../sharing/transfers/transfer.ts";
import { checkAgreement, rows } from "../../testing/check-agreement.ts";
import { commitFile, DomainWorld, moveEntry } from "../../testing/domain-world.ts";
import type { Versioning } from "../../tree/buckets/bucket-versioning.ts";
import { entryTable, versionTable } from "../../tree/entries/entries.ts";
import type { ObjectLock } from "../../tree/entries/entry-record.ts";
import { checkObjectLock, sparingProtected } from "./judge-object-lock.ts";

const [userId, bobId, bucket, dayMs] = [1, 2, "data", 86_400_000];
let world: DomainWorld;
let rootId: number;
let bucketId: number;

function start(): void {
  world = new DomainWorld();
  world.writer = { folderId: 0, mayLockObjects: true };
  ({ rootId } = world.user());
  world.user("bob@example.org");
  bucketId = world.must({ kind: "createBucket", userId, bucket }).entryId;
}
beforeEach(start);

const bytes = (sizeBytes: number) => ({ sizeBytes, inlineContent: new Uint8Array(sizeBytes) });
const setVersioning = (versioning: Versioning) => world.must({ kind: "setVersioning", userId, bucket, versioning });
const put = (key: string, sizeBytes = 1, lock?: ObjectLock) =>
  world.must(
    commitFile({ userId, object: { bucket, key, etag: "e", metadata: new Uint8Array(0), lock }, ...bytes(sizeBytes) }),
  );
const save = (parentId: number, name: string, sizeBytes: number) =>
  world.must(
    commitFile({ userId, parentId, name, conflict: ConflictPolicy.REPLACE, clientId: 7, ...bytes(sizeBytes) }),
  );
const remove = (key: string, id?: number | string, bypassesGovernance = false) => {
  const objects = [{ key, versionId: id?.toString() }];
  return must(
    world.must({ kind: "deleteObjects", userId, bucket, objects, bypassesGovernance }).objectResults[0],
    "one result",
  );
};
const get = (key: string, id?: number | string) =>
  world.ask(asAccount(userId), "getObject", { bucket, key, versionId: id?.toString(), withLayout: true });
const trash = (entryId: number): DomainCommand => ({ kind: "trashEntry", userId, entryId, onlyIfEmpty: false });
const parentOf = (entryId: number) => must(world.tables.get(entryTable, [entryId]), "it is there").parentId;
const freeAll = () => {
  while (world.apply(decideContinuePurge(world.tables, 5)) > 0);
};

/** Reads every page of a listing, and returns lines of the form "key id". The latest version of a key ends with "*". */
function listed(limit = 1000, delimiter = ""): string[] {
  const lines: string[] = [];
  for (let from = {}; ;) {
    const page = world.ask(asAccount(userId), "listObjectVersions", { bucket, limit, delimiter, ...from });
    lines.push(
      ...page.versions.map((one) => `${one.key} ${one.versionId}${one.isLatest ? "*" : ""}`),
      ...page.commonPrefixes,
    );
    if (page.nextAfter === undefined) return lines;
    from = { after: page.nextAfter, afterVersionId: page.nextAfterVersionId };
  }
}

test("any sequence of writes and deletions leaves the versions that S3 specifies, for any page size", () => {
  const keys = ["a", "d-x", "d/b", "d/e/f"];
  const what = fc.constantFrom("put", "put", "delete", "deleteVersion", "deleteVersion", "toggle");
  const steps = fc.array(fc.record({ what, key: fc.constantFrom(...keys), pick: fc.nat(20) }), {
    minLength: 30,
    maxLength: 50,
  });
  const property = fc.property(steps, fc.integer({ min: 1, max: 4 }), (played, limit) => {
    start();
    // The items of each key, newest first. A delete marker has no size.
    const model = new Map<string, readonly { readonly id: string; readonly sizeBytes?: number }[]>();
    let state: "off" | "enabled" | "suspended" = "off";
    // A "null" version that S3 no longer lists may be kept in the version history or in the trash.
    let nullBytes = 0;
    for (const { what: step, key, pick } of played) {
      const before = model.get(key) ?? [];
      const kept = state === "enabled" ? before : before.filter(({ id }) => id !== "null");
      if (step === "toggle") {
        state = state === "enabled" ? "suspended" : "enabled";
        setVersioning({ isSuspended: state === "suspended" });
      } else if (step === "put") {
        const { versionId, isVersioned } = put(key, pick % 3);
        if (!isVersioned) nullBytes += pick % 3;
        model.set(key, [{ id: isVersioned ? String(versionId) : "null", sizeBytes: pick % 3 }, ...kept]);
      } else if (step === "delete") {
        const { markerId: id } = remove(key);
        model.set(key, id === undefined ? kept : [{ id }, ...kept]);
      } else {
        const gone = before[pick % before.length];
        remove(key, gone?.id ?? 999);
        model.set(
          key,
          before.filter((one) => one !== gone),
        );
      }
    }
    const all = keys.flatMap((key) => (model.get(key) ?? []).map((one, at) => ({ ...one, key, at })));
    expect(listed(limit)).toEqual(all.map(({ key, id, at }) => `${key} ${id}${at === 0 ? "*" : ""}`));
    expect(listed(1, "/").filter((line) => line.includes("/"))).toEqual(
      all.some(({ key }) => key.includes("/")) ? ["d/"] : [],
    );
    for (const { key, id, at, sizeBytes } of all)
      expect(get(key, at === 0 ? undefined : id).layout?.inlineContent.length).toBe(sizeBytes);
    checkAgreement(world);
    for (const { key, id } of all) remove(key, id);
    expect(usedBytes(world.tables, userId)).toBeLessThanOrEqual(nullBytes);
    expect(world.run({ kind: "deleteBucket", userId, bucket })).toEqual({});
    world.run({ kind: "emptyTrash", userId });
    freeAll();
    expect(usedBytes(world.tables, userId)).toBe(0);
  });
  fc.assert(property, { numRuns: inject("isSoak") ? 1000 : 20, endOnFailure: true });
});

test("a file behind a delete marker is inaccessible, counts as older versions, and is transferred and deleted with its bucket", () => {
  setVersioning({});
  const { entryId } = put("d/file", 5);
  for (let count = 0; count < 120; count++) remove("a");
  remove("d/file");
  expect(() => world.ask(asAccount(userId), "getEntry", { entryId: BigInt(entryId) })).toThrow("not exist");
  expect(world.ask(asAccount(userId), "listFolder", { folderId: BigInt(bucketId), limit: 9 }).entries).toEqual([]);
  expect([usedBytes(world.tables, userId), olderVersionBytes(world.tables, userId)]).toEqual([5, 5]);
  expect(world.run({ kind: "deleteBucket", userId, bucket })).toBe("notEmpty");
  world.must({ kind: "offerTransfer", userId, entryId: bucketId, receiverName: "bob@example.org", keptRole: 0 });
  world.must({ kind: "acceptTransfer", userId: bobId, entryId: bucketId });
  while (world.apply(decideFollowTransfers(world.tables)) > 0);
  expect([world.tables.get(entryTable, [entryId])?.ownerId, usedBytes(world.tables, bobId)]).toEqual([bobId, 5]);
  checkAgreement(world);
  world.must({ kind: "purgeEntry", userId: bobId, entryId: bucketId });
  freeAll();
  // The two root folders remain, and the folder that the delete marker emptied is in the trash.
  expect([rows(world, entryTable.tag).length, rows(world, versionTable.tag)]).toEqual([3, []]);
});

test("versions stored outside S3 are never deleted automatically, and a long version history is deleted in steps", () => {
  setVersioning({});
  const { entryId } = save(bucketId, "file", 0);
  for (let count = 1; count < 400; count++) save(bucketId, "file", 1);
  world.must({ kind: "purgeOlderVersions", userId, replacedBeforeMs: 2 ** 50 });
  world.apply(decideThinVersions(world.tables, entryId, 999 * dayMs));
  expect(listed()).toHaveLength(400);
  world.largestBatchRows = 0;
  world.must({ kind: "purgeEntry", userId, entryId: bucketId });
  freeAll();
  expect(world.largestBatchRows).toBeLessThan(300);
  expect(rows(world, versionTable.tag)).toEqual([]);
});

test("a file with a long version history disappears immediately, and its versions are deleted in steps", () => {
  setVersioning({});
  const { entryId } = save(bucketId, "file", 0);
  for (let count = 1; count < 400; count++) save(bucketId, "file", 1);
  world.largestBatchRows = 0;
  world.must({ kind: "purgeEntry", userId, entryId });
  expect([listed(), usedBytes(world.tables, userId)]).toEqual([[], 0]);
  expect(() => world.must({ kind: "purgeEntry", userId, entryId })).toThrow("notFound");
  freeAll();
  expect(world.largestBatchRows).toBeLessThan(300);
  expect([rows(world, versionTable.tag), world.tables.get(entryTable, [entryId])]).toEqual([[], undefined]);
});

describe("a bucket in a bucket", () => {
  const inner = { userId, bucket: "inner" };
  const asInner = (command: DomainCommand) => {
    world.writer = { ...world.writer, folderId: bucketId };
    world.must(command);
    world.writer = { ...world.writer, folderId: 0 };
  };
  beforeEach(() => asInner({ kind: "createBucket", ...inner, hasObjectLock: true }));

  test("loses no versions when an object is deleted through the outer bucket without a version id", () => {
    const [{ entryId }] = [put("inner/file"), put("inner/file")];
    put("inner/held");
    const held = { ...inner, key: "held", lock: { hasLegalHold: true }, bypassesGovernance: false };
    asInner({ kind: "setObjectLock", ...held });
    const objects = [{ key: "inner/held" }, { key: "inner/file" }];
    const { objectResults } = world.must({ kind: "deleteObjects", userId, bucket, objects });
    expect(objectResults.map(({ errorKind }) => errorKind)).toEqual(["denied", undefined]);
    expect(world.tables.get(entryTable, [entryId])).toMatchObject({ versionCount: 2, parentId: 0 });
  });

  test.each([{ isSuspended: true }, { hasObjectLock: true }])(
    "keeps its Object Lock if the outer bucket gets %o",
    (outer) => {
      const versioning = { hasObjectLock: true, defaultMode: "COMPLIANCE", defaultDays: 1 };
      asInner({ kind: "setVersioning", ...inner, versioning });
      setVersioning({});
      setVersioning(outer);
      const { entryId } = put("inner/file");
      expect([world.run(trash(entryId)), remove("inner/file").errorKind]).toEqual(["denied", "denied"]);
      checkAgreement(world);
    },
  );
});

test("the activity shows who hid a file with a delete marker, and who brought it back", () => {
  setVersioning({});
  put("file");
  world.actor = "user:1";
  remove("file", remove("file").markerId);
  const { lines } = world.ask(asAccount(userId), "listActivity", { entryId: BigInt(bucketId), limit: 9 });
  expect(lines.map(({ text }) => text)).toEqual(["restored “file”", "hid “file” with a delete marker (S3)"]);
});

describe("Object Lock", () => {
  const setLock = (key: string, lock: ObjectLock, bypassesGovernance = false) =>
    world.run({ kind: "setObjectLock", userId, bucket, key, lock, bypassesGovernance });
  beforeEach(() => {
    setVersioning({});
    setVersioning({ hasObjectLock: true });
  });

  test.each(["COMPLIANCE", "GOVERNANCE", undefined])(
    "holds against every way to lose a version: %s",
    (retentionMode) => {
      const lock = retentionMode === undefined ? { hasLegalHold: true } : { retentionMode, retainUntilMs: dayMs };
      const { entryId, versionId } = put("d/file", 3, lock);
      const folderId = parentOf(entryId);
      save(folderId, "file", 4);
      const otherId = world.folder(userId, rootId, "other");
      world.must({ kind: "offerTransfer", userId, entryId: bucketId, receiverName: "bob@example.org", keptRole: 0 });
      const over = { userId, entryId: otherId, targetParentId: folderId, targetName: "file", overwrites: true };
      const attempts: DomainCommand[] = [
        ...[entryId, folderId, bucketId].flatMap((id): DomainCommand[] => [
          trash(id),
          { kind: "trashEntry", userId, entryId: id, onlyIfEmpty: false, clientId: 7 },
          { kind: "purgeEntry", userId, entryId: id },
          moveEntry({ userId, entryId: id, targetName: "file.bak", clientId: 7 }),
          moveEntry({ userId, entryId: id, targetParentId: otherId }),
        ]),
        moveEntry(over),
        { kind: "copyEntry", ...over, conflict: ConflictPolicy.REPLACE },
        { kind: "purgeVersion", userId, entryId, versionId },
        { kind: "acceptTransfer", userId: bobId, entryId: bucketId },
      ];
      const because = retentionMode === undefined ? "legal hold" : "locked until 1970-01-02 00:00 UTC";
      for (const attempt of attempts)
        expect(world.decide(attempt)).toMatchObject({
          error: { kind: "denied", message: expect.stringContaining(because) },
        });
      const step = { events: [{ kind: "entryTrashed", entryId, sourceParentId: folderId } as const], outcome: {} };
      expect(sparingProtected(world.tables, step, world.atMs).events).toEqual([]);
      expect(remove("d/file").errorKind).toBeUndefined();
      expect([remove("d/file", versionId).errorKind, world.run(trash(bucketId))]).toEqual(["denied", "denied"]);
      expect(remove("d/file", versionId, true).errorKind).toBe(retentionMode === "GOVERNANCE" ? undefined : "denied");
      checkAgreement(world);
      world.must({ kind: "removeUser", userId, heirId: bobId });
      const events = [{ kind: "entryTrashed", entryId: rootId, sourceParentId: parentOf(rootId) } as const];
      const isRefusedAt = (atMs: number) => checkObjectLock(world.tables, events, { atMs, evolve }) !== undefined;
      expect([dayMs - 1, dayMs].map(isRefusedAt)).toEqual([
        retentionMode !== "GOVERNANCE",
        retentionMode === undefined,
      ]);
    },
  );

  test("a retention can only be extended, unless the owner bypasses governance mode", () => {
    const retention = (retentionMode: string, days: number) => ({ retentionMode, retainUntilMs: days * dayMs });
    put("file", 1, retention("GOVERNANCE", 2));
    expect([setLock("file", retention("GOVERNANCE", 1)), setLock("file", {})]).toEqual(["denied", "denied"]);
    expect(setLock("file", retention("COMPLIANCE", 1), true)).toEqual({});
    expect([setLock("file", retention("GOVERNANCE", 9), true), setLock("file", {}, true)]).toEqual([
      "denied",
      "denied",
    ]);
    expect([setLock("file", retention("COMPLIANCE", 3)), setLock("file", { hasLegalHold: false })]).toEqual([{}, {}]);
    expect(get("file").lock).toMatchObject({ retentionMode: "COMPLIANCE", retainUntilMs: BigInt(3 * dayMs) });
  });

  test("the default retention applies to files that are saved or moved into the bucket, except transient files", () => {
    setVersioning({ hasObjectLock: true, defaultMode: "COMPLIANCE", defaultDays: 1 });
    const [folderId, movedId] = [world.folder(userId, rootId, "folder"), world.file(userId, rootId, "moved")];
    world.file(userId, folderId, "inner");
    world.must(moveEntry({ userId, entryId: movedId, targetParentId: bucketId }));
    expect(world.run(moveEntry({ userId, entryId: folderId, targetParentId: bucketId }))).toBe("denied");
    const [savedId = 0, lockFileId = 0, renamedId = 0] = ["saved", "~$saved", "new.tmp"].map(
      (name) => save(bucketId, name, 1).entryId,
    );
    world.must(moveEntry({ userId, entryId: renamedId, targetName: "new", clientId: 7 }));
    const restoredId = world.must(trash(world.file(userId, rootId, "restored"))).entryId;
    world.must({ kind: "restoreEntry", userId, entryId: restoredId, targetParentId: bucketId });
    const outcomes = [movedId, restoredId, savedId, renamedId, lockFileId].map((id) => world.run(trash(id)));
    expect(outcomes).toEqual(["denied", "denied", "denied", "denied", { entryId: lockFileId }]);
    world.atMs += dayMs;
    world.must(trash(bucketId));
    checkAgreement(world);
  });
});

test("a bucket has no more delete markers than its owner may have files", () => {
  setVersioning({});
  world.must({ kind: "changeUser", userId, entriesMax: 3 });
  const [first] = ["a", "b", "c"].map((key) => remove(key).markerId);
  expect(remove("d").errorKind).toBe("quotaExceeded");
  remove("a", first);
  expect(remove("d").errorKind).toBeUndefined();
});

test("the activity shows a delete marker and its removal, even if the file's folders are removed with it", () => {
  world.actor = `user:${userId}`;
  setVersioning({});
  put("d/stays");
  put("d/e/f/file");
  const lines = () =>
    world
      .ask(asAccount(userId), "listActivity", { entryId: BigInt(bucketId), limit: 99 })
      .lines.map(({ text }) => text);
  const { markerId } = remove("d/e/f/file");
  world.apply(decideTidyActivity(world.tables, world.atMs + dayMs));
  expect(lines()).toContain("hid “file” in “d” with a delete marker (S3)");
  remove("d/e/f/file", markerId);
  expect(lines()[0]).toBe("restored “file” to “f”");
});

test("the version history shows which versions the bucket keeps", () => {
  save(bucketId, "file", 1);
  put("file", 2);
  setVersioning({});
  const entryId = BigInt(put("file", 3).entryId);
  const { versions } = world.ask(asAccount(userId), "listVersions", { entryId });
  expect(versions.map(({ isVersioned }) => isVersioned)).toEqual([true, true, undefined]);
});

test("a file cannot get more versions than one event can move or delete", () => {
  setVersioning({});
  const { entryId } = put("a");
  const entry = must(world.tables.get(entryTable, [entryId]), "it is there");
  world.tables.set(entryTable, [entryId], { ...entry, versionCount: fileVersionsMax - 1 });
  put("a", 2);
  expect(() => put("a", 3)).toThrow("limit of 10000 versions");
});

test("the current version of a locked file cannot be deleted, but an older one can", () => {
  setVersioning({});
  const [first, , last] = [put("a", 1), put("a", 2), put("a", 3)];
  const lock = { entryId: first.entryId, lockKind: LockKind.EDITOR, token: "a", appPasswordSha256: new Uint8Array(0) };
  const locked = decide(world.tables, { kind: "lockFile", ...lock }, asAccount(userId), world.context);
  if (locked.ok) world.apply(locked.value);
  remove("a", first.versionId);
  expect(() => remove("a", last.versionId)).toThrow("locked");
  expect(listed()).toHaveLength(2);
});
