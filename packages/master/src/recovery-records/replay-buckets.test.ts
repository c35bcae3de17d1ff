import { decideContinuePurge, historyOf, idText, keyIn, metadataOf } from "@holdfast/domain/changes";
import type { TableReader } from "@holdfast/domain/store";
import { commitFile } from "@holdfast/domain/testing/domain-world";
import { setLifecycle } from "@holdfast/domain/testing/lifecycle-world";
import { childNamed, entryTable, folderSumsTable, lifecycleTable, versioningTable } from "@holdfast/domain/tree";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import fc from "fast-check";
import { expect, inject, it } from "vitest";
import { tableRange } from "../indexes/table-range.ts";
import { checkRestored, History } from "../testing/recorded-history.ts";
import type { TestMaster } from "../testing/test-master.ts";

const buckets = ["vault", "plain"];
const keys = ["x", "a/x", "a/b/e\u0301", "a/"];
const noBytes = new Uint8Array(0);

function itemsOf(tables: TableReader, rootId: number, name: string, key: string) {
  const bucket = childNamed(tables, rootId, name);
  return bucket === undefined ? [] : [...historyOf(tables, keyIn(tables, bucket, key))];
}

/** Returns everything that S3 shows about both buckets. */
function shownBy({ tables }: TestMaster, rootId: number) {
  return buckets.map((name) => {
    const bucket = childNamed(tables, rootId, name);
    const items = keys.map((key) =>
      itemsOf(tables, rootId, name, key).map((item) => {
        if (item.entry === undefined) return { marker: idText(item), atMs: item.atMs };
        if (item.version === undefined) return { folder: metadataOf(tables, item.entry) };
        // Only the folder history reads `gapFromId`, and that history starts again after a recovery (ADR 108).
        const { olderVersionId: _older, newerVersionId: _newer, gapFromId: _gap, ...version } = item.version;
        return { ...version, name: item.entry.name, spelling: item.entry.spelling };
      }),
    );
    const versioning = bucket && tables.get(versioningTable, [bucket.entryId]);
    const fileCount = bucket && (tables.get(folderSumsTable, [bucket.entryId])?.fileCount ?? 0);
    const { configuration, userId, idFloor } = (bucket && tables.get(lifecycleTable, [bucket.entryId])) ?? {};
    const lifecycle = { configuration, userId, idFloor, isFlagged: bucket?.entry.hasLifecycle };
    return { items, versioning, lifecycle, fileCount, protectedUntilMs: bucket?.entry.protectedUntilMs };
  });
}

const actions = [
  ...["put", "put", "put", "putLocked", "putLocked", "delete", "deleteVersion", "extend", "hold", "tag"],
  ...["enable", "suspend", "default", "setRules", "removeRules", "free", "fetch", "rewrite"],
  ...["putPublic", "publish", "unpublish"],
];
const steps = fc.array(
  fc.tuple(fc.constantFrom(...actions), fc.constantFrom(...buckets), fc.constantFrom(...keys), fc.nat(200)),
  { minLength: 10, maxLength: 30 },
);

type Step = [action: string, bucket: string, key: string, number: number];

/** After the backup, an object's content is saved again, through S3 or through another protocol. */
const sameContentExamples = ["put", "saveAsFile"].map((action): [Step[], Step[], boolean] => [
  [["put", "plain", "x", 41]],
  [[action, "plain", "x", 41]],
  true,
]);

/** Carries out one random step. A step that the masters refuse changes nothing, and is not an error. */
async function act(history: History, [action, bucket, key, number]: Step) {
  const { world } = history;
  const { userId, rootId } = history.account;
  if (childNamed(world.tables, rootId, bucket) === undefined)
    world.must({ kind: "createBucket", userId, bucket, hasObjectLock: bucket === "vault" });
  const items = itemsOf(world.tables, rootId, bucket, key);
  const item = items[number % items.length];
  const object = { userId, bucket, key, versionId: item && idText(item), bypassesGovernance: true };
  const lock = { retentionMode: "COMPLIANCE", retainUntilMs: (number + 1) * 86_400_000 };
  const inlineContent = key.endsWith("/") ? noBytes : Uint8Array.of(number % 3);
  const isPublic = action === "putPublic" || action === "publish";
  const write = {
    bucket,
    key,
    isPublic,
    etag: `e${number}`,
    metadata: noBytes,
    ...(action === "putLocked" && { lock }),
  };
  if (action.startsWith("put"))
    world.run(commitFile({ userId, object: write, inlineContent, sizeBytes: inlineContent.length }));
  if (action === "saveAsFile") {
    const place = { parentPath: `/${bucket}`, name: key, conflict: ConflictPolicy.REPLACE };
    world.must(commitFile({ userId, ...place, inlineContent, sizeBytes: inlineContent.length }));
  }
  if (action === "delete") world.run({ kind: "deleteObjects", userId, bucket, objects: [{ key }] });
  if (action === "deleteVersion") world.run({ kind: "deleteObjects", userId, bucket, objects: [object] });
  if (action === "extend") world.run({ kind: "setObjectLock", ...object, lock });
  if (action === "hold") world.run({ kind: "setObjectLock", ...object, lock: { hasLegalHold: number % 2 === 0 } });
  if (action === "tag") world.run({ kind: "setObjectTags", ...object, tags: [{ name: "n", value: String(number) }] });
  if (action.endsWith("publish")) world.run({ kind: "setObjectAcl", ...object, isPublic });
  if (action === "enable" || action === "suspend")
    world.run({ kind: "setVersioning", userId, bucket, versioning: { isSuspended: action === "suspend" } });
  if (action === "default") {
    const versioning = { hasObjectLock: true, defaultMode: "GOVERNANCE", defaultDays: 1 + number };
    world.run({ kind: "setVersioning", userId, bucket, versioning });
  }
  if (action.endsWith("Rules")) {
    const rules = action === "setRules" ? [{ expirationDays: 1 + number }] : [];
    world.must(setLifecycle(rules, { userId, entryId: childNamed(world.tables, rootId, bucket)?.entryId }));
  }
  if (action === "free") world.apply(decideContinuePurge(world.tables, 3));
  if (action === "fetch" || action === "rewrite") await history.fetch({ isRewrite: action === "rewrite" });
}

it("after any history, S3 shows the same versions, locks, ACLs, delete markers and metadata as before the loss", async () => {
  await fc.assert(
    fc.asyncProperty(steps, steps, fc.boolean(), async (before, after, hasBackup) => {
      const history = new History();
      const empty = await history.backUp();
      for (const step of before) await act(history, step);
      const backup = hasBackup ? await history.backUp() : empty;
      for (const step of after) await act(history, step);
      await history.fetch();
      await history.recover(backup);
      await checkRestored(backup);
      const { rootId } = history.account;
      expect(shownBy(backup, rootId)).toEqual(shownBy(await history.leader(), rootId));
      for await (const [, { name }] of tableRange(backup.store, entryTable)) expect(name).not.toMatch(/^Re/);
    }),
    { numRuns: inject("isSoak") ? 1500 : 25, examples: sameContentExamples },
  );
});
