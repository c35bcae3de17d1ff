import { asAccount, dayMs } from "@holdfast/base";
import fc from "fast-check";
import { beforeEach, expect, inject, test } from "vitest";
import { decideContinuePurge, trashCount } from "../../changes/deletion/purge.ts";
import { checkAgreement, rows } from "../../testing/check-agreement.ts";
import { annId, bucket, firstMidnightMs, LifecycleWorld, setLifecycle } from "../../testing/lifecycle-world.ts";
import { lifecycleTable, type Rule } from "../../tree/buckets/lifecycles.ts";

const [userId, ann] = [annId, asAccount(annId)];
const temporary = [{ name: "kind", value: "temporary" }];
let world: LifecycleWorld;

beforeEach(() => void (world = new LifecycleWorld()));

const enableVersioning = () => world.must({ kind: "setVersioning", userId, bucket, versioning: {} });

test("an expired object goes to the trash", () => {
  world.must(setLifecycle([{ expirationDays: 1 }]));
  world.put("a");
  world.passDays(2);
  expect([world.keys(), trashCount(world.tables, annId)]).toEqual([[], 1]);
});

test("application data expires at the midnight that its header announces, and takes its implied folders with it", () => {
  world.fold([{ kind: "appDataSet", entryId: world.bucketId, isOn: true }]);
  const key = { folderId: 0, deviceId: 5 };
  world.writer = key;
  world.must(
    setLifecycle([
      { prefix: "tmp/", expirationDays: 2 },
      { prefix: "tmp/a", expirationDays: 9 },
    ]),
  );
  const expiry = { atMs: firstMidnightMs + 3 * dayMs, ruleId: "rule-0" };
  expect(world.put("tmp/a/b").expiry).toEqual(expiry);
  expect(world.put("tmp-not").expiry).toBeUndefined();
  world.put("tmp/folder/", { sizeBytes: 0 });
  expect(world.ask(ann, "getObject", { bucket, key: "tmp/a/b" }).expiry?.atMs).toBe(BigInt(expiry.atMs));
  world.passDays(2);
  expect(world.keys()).toHaveLength(3);
  world.passDays(1);
  expect(world.keys()).toEqual(["tmp-not"]);
  expect(trashCount(world.tables, annId)).toBe(0);
  const { lines } = world.ask(ann, "listActivity", { entryId: BigInt(world.bucketId), limit: 10 });
  expect(`${lines[0]?.who} ${lines[0]?.text}`).toMatch(
    /^A lifecycle rule set by ann@example.org deleted .* permanently$/,
  );
  checkAgreement(world);
});

test.each<[string, Partial<Rule>, readonly string[]]>([
  ["a tag", { tags: temporary }, ["large", "small"]],
  ["a tag and a prefix", { tags: temporary, prefix: "other" }, ["large", "small", "tagged"]],
  ["a lower size limit", { largerThanBytes: 5 }, ["small", "tagged"]],
  ["an upper size limit", { smallerThanBytes: 5 }, ["large", "tagged"]],
  ["a disabled rule", { isEnabled: false }, ["large", "small", "tagged"]],
  ["a later date", { expirationDateMs: firstMidnightMs + dayMs }, ["large", "small", "tagged"]],
])("a date in the past, with %s", (_what, rule, left) => {
  world.put("small", { sizeBytes: 4 });
  world.put("large", { sizeBytes: 6, tags: [{ name: "kind", value: "other" }] });
  world.put("tagged", { sizeBytes: 5, tags: temporary });
  world.must(setLifecycle([{ expirationDateMs: firstMidnightMs, ...rule }]));
  world.applyRules();
  expect(world.keys()).toEqual(left);
});

test("random histories keep exactly the versions and delete markers that Amazon's rules keep", () => {
  const days = fc.option(fc.integer({ min: 1, max: 3 }), { nil: undefined });
  const rules = fc.record({
    expirationDays: days,
    noncurrentDays: fc.integer({ min: 1, max: 3 }),
    keptVersionCount: days,
  });
  const steps = fc.array(
    fc.tuple(fc.constantFrom("put", "put", "delete", "wait", "wait"), fc.constantFrom("a", "d/b")),
    {
      minLength: 20,
      maxLength: 30,
    },
  );
  const property = fc.property(rules, steps, (rule, played) => {
    world = new LifecycleWorld();
    enableVersioning();
    world.must(setLifecycle([rule]));
    // The items of each key, newest first. An item's age counts from the first midnight after it was added.
    const model = new Map<string, { isMarker: boolean; day: number }[]>([
      ["a", []],
      ["d/b", []],
    ]);
    let today = 0;
    for (const [what, key] of played) {
      if (what === "put") world.put(key);
      if (what === "delete") world.remove(key);
      if (what !== "wait") model.get(key)?.unshift({ isMarker: what === "delete", day: today + 1 });
      if (what !== "wait") continue;
      world.passDays(1);
      today++;
      for (const [name, items] of model) model.set(name, expireInModel(items, rule, today));
      const expected = [...model].flatMap(([name, items]) => items.map(({ isMarker }) => `${name} ${isMarker}`));
      expect(world.versions().map((one) => `${one.key} ${one.isDeleteMarker}`)).toEqual(expected);
    }
    checkAgreement(world);
  });
  fc.assert(property, { numRuns: inject("isSoak") ? 500 : 10 });
});

function expireInModel(items: readonly { isMarker: boolean; day: number }[], rule: Partial<Rule>, today: number) {
  const { expirationDays = Infinity, noncurrentDays = Infinity, keptVersionCount = 0 } = rule;
  let newerCount = 0;
  const kept = items.filter(({ isMarker }, at) => {
    if (at === 0) return true;
    const isKept = newerCount < keptVersionCount || (items[at - 1]?.day ?? 0) + noncurrentDays > today;
    if (isKept && !isMarker) newerCount++;
    return isKept;
  });
  const [newest] = items;
  if (newest === undefined || newest.day + expirationDays > today) return kept;
  if (!newest.isMarker) return [{ isMarker: true, day: today + 1 }, ...kept];
  return items.length === 1 ? [] : kept;
}

test("a delete marker is removed once it hides nothing", () => {
  enableVersioning();
  world.put("hidden");
  for (const key of ["hidden", "alone"]) world.remove(key);
  world.must(setLifecycle([{ removesDeleteMarkers: true, noncurrentDays: 1 }]));
  world.applyRules();
  expect(world.versions().map(({ key }) => key)).toEqual(["hidden", "hidden"]);
  world.passDays(3);
  expect(world.versions()).toEqual([]);
});

test("many objects, many versions and a folder without an index take many bounded steps", () => {
  const folderId = world.folder(userId, world.bucketId, "web");
  for (let count = 0; count < 260; count++) world.file(userId, folderId, `${count}`);
  enableVersioning();
  const versionIds = Array.from({ length: 140 }, () => String(world.put("log").versionId));
  world.must(
    setLifecycle([
      { prefix: "web/", expirationDays: 1 },
      { noncurrentDays: 1, keptVersionCount: 3, prefix: "log" },
    ]),
  );
  world.largestBatchRows = 0;
  world.passDays(2);
  expect(world.keys()).toEqual(["log", "web/"]);
  expect(world.versions().flatMap(({ key, versionId }) => (key === "log" ? [versionId] : []))).toEqual(
    versionIds.slice(-4).reverse(),
  );
  expect(world.largestBatchRows).toBeLessThan(1000);
});

test("a version that becomes current between two steps is not deleted", () => {
  enableVersioning();
  for (let count = 0; count < 70; count++) world.put("log");
  world.atMs += 9 * dayMs;
  world.must(setLifecycle([{ noncurrentDays: 1 }]));
  const objects = [{ key: "log", versionId: world.versions()[0]?.versionId }];
  world.applyRules(() => world.must({ kind: "deleteObjects", userId, bucket, objects }));
  expect(world.keys()).toEqual(["log"]);
});

test("only the uploads that a rule selects are aborted, at the date that their header announces", () => {
  world.must(setLifecycle([{ prefix: "a", abortUploadDays: 1 }]));
  const expiries = ["a", "b"].map((key) => {
    const object = { bucket, key, etag: "", metadata: new Uint8Array(0) };
    return world.must({ kind: "createMultipartUpload", userId, uploadId: key.repeat(32), object, modifiedAtMs: 0 })
      .expiry;
  });
  expect(expiries).toEqual([{ atMs: firstMidnightMs + 2 * dayMs, ruleId: "rule-0" }, undefined]);
  const open = () => world.ask(ann, "listMultipartUploads", { bucket, limit: 9 }).uploads.map(({ key }) => key);
  world.passDays(1);
  expect(open()).toEqual(["a", "b"]);
  world.passDays(1);
  expect(open()).toEqual(["b"]);
});

test("the rules of a deleted bucket are deleted", () => {
  world.must(setLifecycle([{ expirationDays: 1 }]));
  world.must({ kind: "deleteBucket", userId, bucket });
  while (world.apply(decideContinuePurge(world.tables, 5)) > 0);
  expect(rows(world, lifecycleTable.tag)).toEqual([]);
  checkAgreement(world);
});
