import { asAccount, dayMs, deviceIdOf, hourMs, minuteMs, must } from "@holdfast/base";
import { RewindState } from "@holdfast/proto/rewind/v1/model";
import { describe, expect, it } from "vitest";
import { readRewind } from "../../history/rewind/state.ts";
import { usersTable } from "../../kernel/users.ts";
import { idsIn } from "../../store/ordered-index.ts";
import { moveEntry } from "../../testing/domain-world.ts";
import { annId, applyRules, bucket, LifecycleWorld, setLifecycle } from "../../testing/lifecycle-world.ts";
import { WarningScene } from "../../testing/warning-scene.ts";
import { pausedDeviceTable } from "../../tree/buckets/lifecycles.ts";
import { childrenSet } from "../../tree/entries/entries.ts";
import { entryOf } from "../../tree/evolve-entries.ts";
import { locate } from "../../tree/places/locate.ts";
import { appPasswordsOf } from "../app-passwords/decide.ts";
import { decideWarnings } from "./raise.ts";

/** Ann has old files. With `setRule`, her laptop sets a rule whose date has passed. */
function oldFiles(count = 60) {
  const scene = new WarningScene();
  const { world, ann, laptop, documentsId: entryId } = scene;
  scene.wait(hourMs);
  const emptyAtMs = world.atMs - minuteMs;
  ann.fill(entryId, count);
  scene.wait(2 * dayMs);
  const setRule = (client = laptop) => client.must(setLifecycle([{ expirationDateMs: dayMs }], { entryId }));
  const apply = () => {
    applyRules(world);
    scene.wait(0);
  };
  const tokenSha256 = must(appPasswordsOf(world.tables, annId)[0], "the laptop has a password");
  return {
    scene,
    world,
    ann,
    laptop,
    entryId,
    emptyAtMs,
    tokenSha256,
    setRule,
    apply,
    revoke: (pausesRules = false) => ann.must({ kind: "endAppPassword", userId: annId, tokenSha256, pausesRules }),
    fileCount: () => entryOf(world.tables, entryId).childCount,
    rules: () => world.ask(ann.principal, "getLifecycle", { entryId: BigInt(entryId) }).lifecycles[0],
    notifications: () => world.ask(ann.principal, "listNotifications", {}).notifications.map(({ text }) => text),
  };
}

describe("lifecycle rules", () => {
  it("count as the work of their key, and a rewind of that work pauses them", () => {
    const { world, ann, entryId, setRule, apply, fileCount, rules, notifications } = oldFiles();
    setRule();
    expect(notifications()).toEqual([
      "used the key “Laptop” to set lifecycle rules that delete files in “Documents” automatically",
    ]);
    apply();
    expect(ann.texts()).toEqual([
      "noticed that your device “Laptop” changed or deleted at least 60 files in “Documents”, possibly through its lifecycle rules",
    ]);
    const folder = { entryId: BigInt(entryId) };
    expect(world.ask(ann.principal, "listActivity", folder).lines[0]).toMatchObject({
      who: "A lifecycle rule set by Laptop",
      count: 60,
    });
    const request = { ...folder, fromMs: BigInt(ann.terms().fromMs) };
    expect(world.ask(ann.principal, "countChanges", { request }).response?.changers).toMatchObject([
      { changer: { device: "Laptop" }, counts: { deleted: 60 } },
    ]);
    expect(world.ask(ann.principal, "previewRewind", { terms: request }).pausesRules).toBe(true);
    ann.rewind();
    expect([fileCount(), ann.texts(), rules()?.isPaused]).toEqual([60, [], true]);
    expect(notifications()[0]).toContain("paused the lifecycle rules of “Documents”");
    expect(world.ask(ann.principal, "listActivity", folder).lines[0]?.text).toBe(
      "paused the lifecycle rules of “Documents”",
    );
    setRule(ann);
    expect(rules()?.isPaused).toBe(false);
  });

  it("stay in force if a rewind undoes only other deletions", () => {
    const { ann, laptop, entryId, world, setRule, rules } = oldFiles();
    setRule();
    for (const fileId of idsIn(world.tables, childrenSet(entryId))) laptop.trash(fileId);
    ann.rewind();
    expect(rules()?.isPaused).toBe(false);
  });

  it.each([false, true])("are paused by disconnecting their key (revoked before: %s)", (isRevoked) => {
    const { world, ann, setRule, apply, revoke, rules } = oldFiles();
    setRule();
    expect(world.ask({ kind: "cluster" }, "listAppPasswords", { userId: 1n }).appPasswords).toMatchObject([
      { ruleFolderCount: 1, ruleFolderPaths: ["/Documents"] },
    ]);
    if (isRevoked) revoke();
    apply();
    expect(ann.warnings()).toMatchObject([{ canDisconnect: true }]);
    ann.must({ kind: "disconnectDevice", userId: annId, warningId: ann.warningId() });
    expect(rules()).toMatchObject({ isPaused: true, isPausedByUser: true });
    expect(ann.warnings()).toMatchObject([{ canDisconnect: false }]);
  });

  it("can be paused by a revocation before they delete anything", () => {
    const { world, ann, tokenSha256, setRule, apply, revoke, fileCount } = oldFiles();
    setRule();
    revoke(true);
    apply();
    expect(fileCount()).toBe(60);
    setRule(ann);
    expect(world.tables.get(pausedDeviceTable, [deviceIdOf(tokenSha256)])).toBeUndefined();
  });

  it.each(["renaming their folder", "tagging them"])("warn if a key brings files under an old rule by %s", (way) => {
    const scene = new WarningScene();
    const { world, ann, laptop } = scene;
    const entryId = ann.folder(scene.rootId, "scans");
    const tags = [{ name: "temporary", value: "yes" }];
    const passDays = (count: number) => {
      for (let step = 0; step < 12 * count; step++) {
        world.atMs += 2 * hourMs;
        world.fold([{ kind: "timeNoted" }]);
      }
      applyRules(world);
      scene.wait(0);
    };
    ann.must(
      setLifecycle(
        [
          { expirationDays: 1, prefix: "tmp/" },
          { expirationDays: 1, tags },
        ],
        { entryId },
      ),
    );
    passDays(1);
    const workId = ann.folder(entryId, "work");
    const fileIds = ann.fill(workId, 60);
    passDays(32);
    if (way === "renaming their folder") laptop.move(workId, entryId, "tmp");
    else
      for (const name of fileIds.keys())
        laptop.must({ kind: "setObjectTags", userId: annId, bucket: "scans", key: `work/${name}`, tags });
    passDays(4);
    expect(ann.warnings()).toMatchObject([{ fileCount: 60 }]);
  });

  it.each([{ expirationDays: 2 }, { noncurrentDays: 2 }])("warn only about objects from before the rule %j", (rule) => {
    const warnedCount = (isRuleFirst: boolean) => {
      const world = new LifecycleWorld();
      world.must({ kind: "setVersioning", userId: annId, bucket, versioning: {} });
      if (isRuleFirst) world.must(setLifecycle([rule]));
      for (let count = 0; count < 50; count++) world.put(String(count % 25));
      world.must(setLifecycle([rule]));
      world.passDays(3);
      world.apply(decideWarnings(world.tables, world.atMs));
      return world.ask(asAccount(annId), "listWarnings", {}).warnings[0]?.fileCount;
    };
    expect([warnedCount(false), warnedCount(true)]).toEqual([25, undefined]);
  });
});

describe("a rewind", () => {
  it("raises a warning if it removes many old files, and answering the warning brings them back", () => {
    const { scene, ann, entryId, emptyAtMs: fromMs, fileCount } = oldFiles();
    ann.must({ kind: "startRewind", terms: { entryId, fromMs, toMs: 0, keepsNew: false } });
    scene.finish("rewind");
    expect(ann.texts()).toEqual([
      "noticed that a rewind that was started from your account changed or deleted at least 60 files in “Documents”",
    ]);
    ann.rewind();
    expect([fileCount(), ann.texts()]).toEqual([60, []]);
  });

  it("raises no warning when it repairs an attack from several days ago", () => {
    const { scene, ann, laptop, entryId } = oldFiles();
    laptop.fill(entryId, 60);
    scene.wait(3 * dayMs);
    ann.rewind();
    expect(ann.texts()).toEqual([]);
  });

  it("stops when its credential ends", () => {
    const { scene, world, ann, entryId, emptyAtMs: fromMs, tokenSha256, revoke, fileCount } = oldFiles();
    ann.must({
      kind: "startRewind",
      terms: { entryId, fromMs, toMs: 0, keepsNew: false },
      credentialSha256: tokenSha256,
    });
    revoke();
    scene.finish("rewind");
    expect([readRewind(world.tables, 1)?.state, fileCount()]).toEqual([RewindState.SIGNED_OUT, 60]);
  });
});

it.each([false, true])("a move that copies in steps is its device's work (revoked meanwhile: %s)", (isRevoked) => {
  const { scene, world, ann, laptop, entryId, tokenSha256, revoke } = oldFiles(120);
  const targetParentId = scene.bob.folder(world.tables.get(usersTable, [2])?.rootEntryId ?? 0, "Inbox");
  scene.bob.share(targetParentId, annId);
  laptop.must(moveEntry({ entryId, targetParentId, credentialSha256: tokenSha256 }));
  if (isRevoked) revoke();
  scene.finish("folder-copy");
  expect(locate(world.tables, entryId)?.isInTrash).toBe(!isRevoked);
  expect(ann.warnings()).toMatchObject(isRevoked ? [] : [{ fileCount: 120, changer: { device: "Laptop" } }]);
});
