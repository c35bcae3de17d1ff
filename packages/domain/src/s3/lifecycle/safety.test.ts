import { asAccount, dayMs, hourMs, roles } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { LockKind } from "@holdfast/proto/model/v1/model";
import type { Role } from "@holdfast/proto/model/v1/model";
import fc from "fast-check";
import { beforeEach, describe, expect, inject, test } from "vitest";
import { suspendAccess } from "../../accounts/suspension/suspend.ts";
import { trashCount } from "../../changes/deletion/purge.ts";
import { encodeMetadata } from "../../changes/objects/object-metadata.ts";
import type { DomainCommand } from "../../kernel/commands.ts";
import { commitFile, moveEntry } from "../../testing/domain-world.ts";
import { annId, bobId, bucket, firstMidnightMs, LifecycleWorld, setLifecycle } from "../../testing/lifecycle-world.ts";
import { entryTable } from "../../tree/entries/entries.ts";

const [userId, ann] = [annId, asAccount(annId)];
const everything = setLifecycle([{ expirationDateMs: firstMidnightMs }]);
let world: LifecycleWorld;

beforeEach(() => void (world = new LifecycleWorld()));

const setVersioning = (versioning = {}, name = bucket) =>
  world.must({ kind: "setVersioning", userId, bucket: name, versioning });
const share = (entryId: number, role: Role) =>
  world.must({ kind: "setShares", userId, entryId, granteeIds: [bobId], granteeNames: [], role });
const trash = (entryId: number) => world.must({ kind: "trashEntry", userId, entryId, onlyIfEmpty: false });
const restore = (entryId: number) => world.must({ kind: "restoreEntry", userId, entryId, targetParentId: 0 });
const exists = (entryId: number) => world.tables.get(entryTable, [entryId]) !== undefined;

/** Expects the bucket to lose its objects on exactly this day. */
function expectDaysLeft(dayCount: number): void {
  world.passDays(dayCount - 1);
  expect(world.keys()).not.toEqual([]);
  world.passDays(1);
  expect(world.keys()).toEqual([]);
}

describe("the clock", () => {
  test.each([{ expirationDays: 3 }, { expirationDateMs: firstMidnightMs + 4 * dayMs }])(
    "a jump of a year deletes nothing, and the rule %j then continues",
    (rule) => {
      world.must(setLifecycle([rule]));
      world.put("a");
      world.passDays(1);
      world.jump(365 * dayMs);
      expectDaysLeft(3);
    },
  );

  test("a jump does not end a retention", () => {
    setVersioning();
    setVersioning({ hasObjectLock: true });
    world.put("a", { lock: { retentionMode: "COMPLIANCE", retainUntilMs: world.atMs + 4 * dayMs } });
    world.put("a");
    world.must(setLifecycle([{ noncurrentDays: 1 }]));
    world.passDays(3);
    world.jump(30 * dayMs);
    expect(world.versions()).toHaveLength(2);
    world.passDays(2);
    expect(world.versions()).toHaveLength(1);
  });

  test("after a clock that was ahead is corrected, old and new objects expire on time", () => {
    world.must(setLifecycle([{ expirationDays: 2 }]));
    world.put("old");
    world.jump(365 * dayMs);
    world.behindMs = 365 * dayMs;
    world.put("new");
    expectDaysLeft(3);
  });

  test("no sequence of jumps in either direction makes an object expire early", () => {
    const jumps = fc.array(fc.tuple(fc.integer({ min: -9000, max: 9000 }), fc.nat(1)), { minLength: 3, maxLength: 6 });
    const property = fc.property(jumps, (played) => {
      world = new LifecycleWorld();
      world.must(setLifecycle([{ expirationDays: 2 }]));
      const ageDays: number[] = [];
      for (const [byHours, waitedDays] of played) {
        // Leader time never goes back, so a clock that is set back only changes the dates.
        if (byHours < 0) world.behindMs -= byHours * hourMs;
        else world.jump(byHours * hourMs);
        world.put(`${ageDays.push(0) - 1}`);
        world.passDays(waitedDays);
        for (const [key, days] of ageDays.entries()) ageDays[key] = days + waitedDays;
        expect(world.keys()).toEqual(
          expect.arrayContaining(ageDays.flatMap((days, key) => (days < 2 ? `${key}` : []))),
        );
      }
    });
    fc.assert(property, { numRuns: inject("isSoak") ? 1000 : 15 });
  });
});

describe("restores and moves", () => {
  beforeEach(() => void world.must(setLifecycle([{ prefix: "tmp/", expirationDays: 2 }])));

  test.each<[string, () => unknown]>([
    ["the cluster", () => world.fold([{ kind: "clusterRecovered", idFloor: 999, grantedChunkIds: [] }])],
    ["the bucket from the trash", () => [trash(world.bucketId), restore(world.bucketId)]],
  ])("nothing is deleted for a week after a restore of %s", (_what, happen) => {
    world.put("tmp/a");
    world.passDays(2);
    happen();
    world.must(setLifecycle([{ prefix: "tmp/", expirationDays: 2 }]));
    expectDaysLeft(8);
  });

  test.each(["file", "folder"])(
    "an old %s that is moved in gets the whole period, and then goes to the trash",
    (kind) => {
      const targetParentId = world.folder(userId, world.bucketId, "tmp");
      const { entryId } = world.put("old/a");
      world.passDays(5);
      const movedId = kind === "file" ? entryId : (world.tables.get(entryTable, [entryId])?.parentId ?? 0);
      world.must(moveEntry({ userId, entryId: movedId, targetParentId, targetName: "a" }));
      const isListed = () => world.keys().some((key) => key.endsWith("/a"));
      world.passDays(2);
      expect(isListed()).toBe(true);
      world.passDays(1);
      expect([isListed(), exists(entryId)]).toEqual([false, true]);
    },
  );

  test.each(["file", "folder", "file that is then deleted", "folder whose file is then deleted"])(
    "the versions of a %s stay for 30 days after it was moved under a rule",
    (kind) => {
      setVersioning();
      const [, { entryId }] = [world.put("old/a"), world.put("old/a")];
      const targetParentId = world.folder(userId, world.bucketId, "tmp");
      world.must(setLifecycle([{ prefix: "tmp/", expirationDays: 1, noncurrentDays: 1 }]));
      const isFile = kind.startsWith("file");
      const movedId = isFile ? entryId : (world.tables.get(entryTable, [entryId])?.parentId ?? 0);
      world.must(moveEntry({ userId, entryId: movedId, targetParentId, targetName: "a" }));
      if (kind.endsWith("deleted")) world.remove(isFile ? "tmp/a" : "tmp/a/a");
      const versionCount = () => world.tables.get(entryTable, [entryId])?.versionCount;
      world.passDays(30);
      expect(versionCount()).toBe(2);
      world.passDays(1);
      expect(versionCount()).toBeUndefined();
    },
  );

  test("if a restore may have lost the removal of rules, they wait until their owner confirms them", () => {
    world.put("tmp/a");
    share(world.bucketId, roles.manager);
    world.fold(suspendAccess(world.tables, "recordsMissing"));
    const credentialId = `lifecycle-${world.bucketId}`;
    const confirm = (by: number, id: string) =>
      world.run({ kind: "confirmSuspended", userId: by, credentialIds: [id] } as DomainCommand);
    const others = { accountIds: [annId, bobId], shares: [{ entryId: world.bucketId, granteeId: bobId }] };
    world.fold([
      { kind: "credentialsConfirmed", userId, tokenHashes: [], linkIds: [], lifecycleFolderIds: [], ...others },
    ]);
    world.passDays(9);
    expect(world.keys()).toEqual(["tmp/a"]);
    expect(world.ask(ann, "listSuspended", {}).credentials).toContainEqual(
      expect.objectContaining({ credentialId, kind: "lifecycle", name: "/data" }),
    );
    expect(confirm(bobId, credentialId)).toBe("notFound");
    confirm(annId, credentialId);
    expectDaysLeft(1);
  });

  test("a file that is restored from the trash gets the whole period again", () => {
    const { entryId } = world.put("tmp/a");
    trash(entryId);
    world.passDays(5);
    restore(entryId);
    world.passDays(2);
    expect(world.keys()).toContain("tmp/a");
  });
});

describe("what rules leave alone", () => {
  test("files from the web app go to the trash, and its folders stay", () => {
    world.file(userId, world.folder(userId, world.bucketId, "folder"), "a");
    world.must(everything);
    world.applyRules();
    expect([world.keys(), trashCount(world.tables, annId)]).toEqual([["folder/"], 1]);
  });

  test("pinned versions, legal holds and versions from the web app stay", () => {
    setVersioning();
    setVersioning({ hasObjectLock: true });
    const pin = ({ entryId, versionId }: { entryId: number; versionId: number }) =>
      world.must({ kind: "keepVersion", userId, entryId, versionId, isKept: true, name: "" });
    const saved = { userId, parentId: world.bucketId, name: "a", conflict: ConflictPolicy.REPLACE };
    const kept = [
      world.put("a"),
      world.put("a", { lock: { hasLegalHold: true } }),
      world.must(commitFile(saved)),
    ] as const;
    world.put("a");
    const current = world.put("a");
    [kept[0], current].forEach(pin);
    world.must(setLifecycle([{ expirationDays: 1, noncurrentDays: 1 }]));
    world.passDays(4);
    expect(world.versions().map(({ versionId }) => Number(versionId))).toEqual(
      [...kept, current].map(({ versionId }) => versionId).reverse(),
    );
  });

  test("older versions stay while the current one is lost, unless the object has been deleted", () => {
    setVersioning();
    world.put("a");
    const chunks = world.written(5);
    const object = { bucket, key: "a", etag: "e", metadata: encodeMetadata({ headers: [], tags: [], parts: [] }) };
    world.must(commitFile({ userId, object, sizeBytes: 5, chunks }));
    const chunkIds = chunks.map(({ chunkId }) => chunkId);
    for (const nodeId of [1, 2, 3])
      world.fold([{ kind: "replicaLost", chunkIds, nodeId, reason: "corrupt", drillId: 0 }]);
    world.must(setLifecycle([{ noncurrentDays: 1 }]));
    world.passDays(3);
    expect(world.versions()).toHaveLength(2);
    world.remove("a");
    world.passDays(3);
    expect(world.versions()).toMatchObject([{ isDeleteMarker: true }]);
  });

  test("a file with a WebDAV lock waits until it is unlocked, and does not hold up the others", () => {
    const [, entryId = 0] = ["a", "b", "c", "d"].map((key) => world.put(key).entryId);
    const lock = { token: "urn:a", isShared: false, isDeep: false, ownerXml: "", timeoutSeconds: 600 };
    world.must({ kind: "lockEntry", userId, entryId, ...lock, appPasswordSha256: new Uint8Array(0) } as DomainCommand);
    world.must(everything);
    world.applyRules();
    expect(world.keys()).toEqual(["b"]);
    expectDaysLeft(1);
  });

  test("a file that the author of the rules has locked by hand is kept", () => {
    const [entryId = 0] = ["a", "b"].map((key) => world.put(key).entryId);
    const lock = { lockKind: LockKind.MANUAL, token: "manual:1", appPasswordSha256: new Uint8Array(0) };
    world.must({ kind: "lockFile", userId, entryId, ...lock } as DomainCommand);
    world.must(everything);
    world.applyRules();
    expect(world.keys()).toEqual(["a"]);
  });

  test("a nested bucket with its own versioning is not affected", () => {
    const entryId = world.must({ kind: "createBucket", userId, bucket: "inner" }).entryId;
    setVersioning({}, "inner");
    const fileId = world.file(userId, entryId, "a");
    world.must(moveEntry({ userId, entryId, targetParentId: world.bucketId, targetName: "inner" }));
    world.must(everything);
    world.applyRules();
    expect(world.keys()).toEqual(["inner/", "inner/a"]);
    expect(world.ask(ann, "getLifecycle", { entryId: BigInt(fileId) }).lifecycles).toEqual([]);
  });
});

describe("access", () => {
  test("a manager of a shared folder can neither set nor remove rules", () => {
    share(world.bucketId, roles.manager);
    const asBob = { userId: bobId, entryId: world.bucketId };
    expect([[{ expirationDays: 1 }], []].map((rules) => world.run(setLifecycle(rules, asBob)))).toEqual([
      "denied",
      "denied",
    ]);
  });

  test("an editor cannot make a rule select somebody else's object", () => {
    const tags = [{ name: "expire", value: "yes" }];
    world.must(setLifecycle([{ tags, expirationDays: 1 }]));
    world.put("a");
    share(world.bucketId, roles.editor);
    world.writer = { folderId: world.bucketId };
    const tag = (by: number, stated = tags) =>
      world.run({ kind: "setObjectTags", userId: by, bucket, key: "a", tags: stated });
    expect(tag(bobId)).toBe("denied");
    expect(tag(bobId, [{ name: "expire", value: "no" }])).not.toBe("denied");
    expect(tag(annId)).not.toBe("denied");
  });

  test.each([
    ["other content", 9],
    ["the same content", 1],
  ])("the owner's object stays recoverable if an editor uploads %s with the tag of a rule", (_what, byte) => {
    const tags = [{ name: "expire", value: "yes" }];
    world.must(setLifecycle([{ tags, expirationDays: 1 }]));
    const { entryId } = world.put("a");
    share(world.bucketId, roles.editor);
    world.writer = { folderId: world.bucketId };
    const object = { bucket, key: "a", etag: "e", metadata: encodeMetadata({ headers: [], tags, parts: [] }) };
    world.must(commitFile({ userId: bobId, object, sizeBytes: 1, inlineContent: Uint8Array.of(byte) }));
    world.passDays(3);
    expect(world.tables.get(entryTable, [entryId])?.versionCount).toBe(2);
  });

  test("rules are paused by a transfer, until the new owner sets them", () => {
    const { entryId } = world.put("a");
    world.must(everything);
    const { bucketId, rootId } = world;
    const places = { sourceParentId: rootId, targetParentId: rootId + 1, targetName: bucket };
    world.fold([{ kind: "entryTransferred", entryId: bucketId, formerOwnerId: annId, ownerId: bobId, ...places }]);
    world.passDays(2);
    expect(world.tables.get(entryTable, [entryId])?.trashedAtMs).toBe(0);
    expect(world.ask(asAccount(bobId), "getBucketLifecycle", { bucket }).configuration?.rules[0]?.isEnabled).toBe(
      false,
    );
    world.must({ ...everything, userId: bobId } as typeof everything);
    world.applyRules();
    expect(world.tables.get(entryTable, [entryId])?.trashedAtMs).toBeGreaterThan(0);
  });

  test("the rules of a team folder stop when their author is no longer a manager", () => {
    const [teamId, entryId] = [3, 900];
    world.fold([{ kind: "teamFolderCreated", teamId, rootEntryId: entryId, name: "Team", quotaBytes: 0 }]);
    const setRole = (role: Role) =>
      world.fold([{ kind: "shareSet", entryId, granteeId: bobId, role, userId, alias: "", formerRole: 0 }]);
    setRole(roles.manager);
    const [firstId, secondId] = ["a", "b"].map((name) => world.file(bobId, entryId, name));
    world.must(setLifecycle([{ prefix: "a", expirationDays: 1 }, { expirationDays: 3 }], { userId: bobId, entryId }));
    world.passDays(2);
    setRole(roles.editor);
    world.passDays(3);
    expect([firstId, secondId].map((id = 0) => world.tables.get(entryTable, [id])?.parentId)).toEqual([0, entryId]);
  });

  test("the viewer of a subfolder learns what affects it, but nothing about the folders above it", () => {
    const rules = [
      { prefix: "secret/shared/logs", expirationDays: 1 },
      { prefix: "secret/other", expirationDays: 2 },
    ];
    world.must(setLifecycle(rules));
    const sharedId = world.folder(userId, world.folder(userId, world.bucketId, "secret"), "shared");
    const fileId = world.file(userId, sharedId, "logs.txt");
    share(sharedId, roles.viewer);
    const describeFor = (entryId: number) => world.ask(asAccount(bobId), "getLifecycle", { entryId: BigInt(entryId) });
    expect(describeFor(sharedId).lifecycles).toMatchObject([
      { folderId: 0n, folderName: "", mayChange: false, rules: [{ id: "", prefix: "logs" }] },
    ]);
    expect(describeFor(fileId).expiresAtMs).toBe(BigInt(firstMidnightMs + 2 * dayMs));
  });

  test("the owner is notified of new rules, even if they come from their own key", () => {
    world.must(everything);
    expect(world.ask(ann, "listNotifications", {}).notifications.map(({ kind }) => kind)).toEqual(["lifecycleSet"]);
  });
});
