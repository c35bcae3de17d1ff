import { dayMs, hourMs, minuteMs, roles } from "@holdfast/base";
import { describe, expect, it } from "vitest";
import { Client, WarningScene } from "../../testing/warning-scene.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { muteMs } from "./answers.ts";
import { dailyWarningsMax, warningsDueAtMs } from "./raise.ts";

/** Returns a scene in which the laptop stored 40 files two days ago, so that changing 20 of them raises a warning. */
function agedScene() {
  const scene = new WarningScene();
  const fileIds = scene.laptop.fill(scene.documentsId, 40);
  scene.wait(2 * dayMs);
  const { ann, bob, laptop, rootId, documentsId, world } = scene;
  return { scene, fileIds, ann, bob, laptop, rootId, documentsId, world };
}

describe("counting", () => {
  it("one incident causes one warning and one e-mail, and the warning's count keeps growing", () => {
    const { scene, ann, laptop, documentsId } = agedScene();
    laptop.fill(documentsId, 19);
    expect(ann.texts()).toEqual([]);
    laptop.put(documentsId, "19");
    expect(scene.sendEmails()).toEqual(["ann@example.org"]);
    laptop.fill(documentsId, 40);
    expect(ann.texts()).toEqual([
      "noticed that your device “Laptop” changed or deleted at least 40 files in “Documents”",
    ]);
    scene.wait(hourMs);
    expect(scene.sendEmails()).toEqual([]);
  });

  it("a file counts once, however it is saved, and whatever time the device sends", () => {
    const { scene, ann, laptop, documentsId, fileIds, world } = agedScene();
    for (let save = 0; save < 30; save++) laptop.put(documentsId, "39", 5);
    for (const [number, entryId] of fileIds.slice(0, 18).entries()) {
      laptop.move(entryId, documentsId, `${number}.locked`);
      laptop.put(documentsId, `${number}.locked`);
    }
    expect(ann.texts()).toEqual([]);
    const entryId = fileIds[20] ?? 0;
    laptop.must({ kind: "setAttributes", userId: 0, entryId, modifiedAtMs: world.atMs, propertyChanges: [] });
    laptop.put(documentsId, "20", world.atMs);
    scene.wait(0);
    expect(ann.warnings()).toMatchObject([{ fileCount: 20 }]);
  });

  it("a file that is moved onto another file replaces it", () => {
    const { ann, laptop, documentsId } = agedScene();
    for (let number = 0; number < 20; number++) {
      const entryId = laptop.put(documentsId, "new");
      const move = {
        entryId,
        targetParentId: documentsId,
        targetName: String(number),
        ifRevision: 0,
        conflict: 2,
      } as const;
      laptop.must({ kind: "moveEntry", userId: 0, ...move });
    }
    expect(ann.warnings()).toMatchObject([{ fileCount: 20 }]);
  });

  it("a deleted folder counts with its files, also behind new files, and uploads write no row", () => {
    const { ann, laptop, documentsId, world } = agedScene();
    for (let number = 0; number < 300; number++) laptop.put(documentsId, `!${number}`);
    expect(warningsDueAtMs(world.tables)).toBe(Infinity);
    laptop.trash(documentsId);
    expect(ann.texts()).toEqual(["noticed that your device “Laptop” changed or deleted at least 90 files"]);
  });

  it("old files count if they are hidden behind new files in a new folder, which is then deleted", () => {
    const scene = new WarningScene();
    const { ann, laptop, rootId, documentsId } = scene;
    laptop.fill(documentsId, 150);
    scene.wait(2 * dayMs);
    const folderId = laptop.folder(rootId, "New");
    laptop.fill(folderId, 250);
    laptop.move(documentsId, folderId);
    laptop.trash(folderId);
    expect(ann.warnings()).toMatchObject([{ fileCount: 150 }]);
  });

  it.each([false, true])("S3 deletions count, in a bucket with versioning: %s", (isVersioned) => {
    const { ann, laptop } = agedScene();
    const bucket = { userId: 0, bucket: "Documents" };
    if (isVersioned) ann.must({ kind: "setVersioning", ...bucket, versioning: { isSuspended: false } });
    const objects = Array.from({ length: 25 }, (_, number) => ({ key: String(number) }));
    laptop.must({ kind: "deleteObjects", ...bucket, objects });
    expect(ann.warnings()).toMatchObject([{ fileCount: 25 }]);
  });

  it("deleting the current version of an object counts", () => {
    const { scene, ann, laptop, documentsId, world } = agedScene();
    const bucket = { userId: 0, bucket: "Documents" };
    ann.must({ kind: "setVersioning", ...bucket, versioning: { isSuspended: false } });
    const objects = laptop.fill(documentsId, 19).map((entryId, number) => ({
      key: String(number),
      versionId: String(world.tables.get(entryTable, [entryId])?.versionId),
    }));
    scene.wait(2 * dayMs);
    ann.must({ kind: "deleteObjects", ...bucket, objects });
    ann.put(documentsId, "39");
    expect(ann.warnings()).toMatchObject([{ fileCount: 20 }]);
  });

  it("a rewind closes its warning and raises none, and a second attack is noticed", () => {
    const { ann, laptop, documentsId } = agedScene();
    laptop.fill(documentsId, 40);
    ann.rewind({ ...ann.terms(), fromMs: Number(ann.warnings()[0]?.lastAtMs) });
    expect(ann.texts()).toHaveLength(1);
    ann.rewind();
    expect(ann.texts()).toEqual([]);
    laptop.fill(documentsId, 20);
    expect(ann.texts()).toHaveLength(1);
  });

  it("all rows expire", () => {
    const { scene, ann, laptop, documentsId, world } = agedScene();
    laptop.fill(documentsId, 20);
    ann.put(documentsId, "39");
    scene.wait(30 * dayMs);
    expect([ann.texts(), warningsDueAtMs(world.tables)]).toEqual([[], Infinity]);
  });
});

describe("the moment", () => {
  it("is before the files that an attack added and moved first, and after the device's earlier work", () => {
    const { scene, ann, laptop, documentsId, rootId, fileIds, world } = agedScene();
    laptop.put(documentsId, "honest work");
    const workMs = world.atMs;
    scene.wait(6 * minuteMs);
    const attackMs = world.atMs;
    const hiddenId = laptop.folder(rootId, "Pay");
    for (const step of [() => laptop.move(fileIds[39] ?? 0, hiddenId), () => laptop.put(rootId, "note"), () => 0]) {
      scene.wait(4 * minuteMs);
      ann.put(rootId, "other work");
      step();
    }
    for (const entryId of fileIds.slice(0, 20)) laptop.trash(entryId);
    const { fromMs, ...terms } = ann.terms();
    expect([fromMs > workMs, fromMs <= attackMs]).toEqual([true, true]);
    expect(terms).toMatchObject({
      entryId: rootId,
      path: "/",
      changer: { deviceId: BigInt(laptop.principal.deviceId ?? 0) },
    });
  });

  it("is after a first sync of files with old times, even if the attack follows within seconds", () => {
    const scene = new WarningScene();
    const { ann, laptop, documentsId, world } = scene;
    laptop.fill(documentsId, 60, 5);
    const syncedMs = world.atMs;
    scene.wait(2000);
    const attackMs = world.atMs;
    laptop.put(documentsId, "note");
    laptop.fill(documentsId, 20);
    expect([ann.terms().fromMs > syncedMs, ann.terms().fromMs <= attackMs]).toEqual([true, true]);
  });

  it("is not pulled back by a document that is saved every minute", () => {
    const { scene, ann, laptop, documentsId, world } = agedScene();
    for (let minute = 0; minute < 30; minute++) {
      laptop.put(documentsId, "thesis");
      scene.wait(minuteMs);
    }
    laptop.fill(documentsId, 20);
    expect(world.atMs - ann.terms().fromMs).toBeLessThan(3 * minuteMs);
  });
});

describe("answers", () => {
  it("an app password cannot dismiss, mute or silence its warning", () => {
    const { scene, ann, laptop, documentsId, world } = agedScene();
    // An e-mail about a share starts the pause between e-mails.
    const carol = world.user("carol@example.org");
    const asCarol = new Client(scene, { ...ann.principal, userId: carol.userId });
    asCarol.share(asCarol.folder(carol.rootId, "Plans"), ann.principal.userId);
    scene.sendEmails();
    laptop.fill(documentsId, 20);
    expect(laptop.dismiss({ mutes: true })).toBe("denied");
    laptop.must({ kind: "markNotificationsRead", userId: 0, throughNumber: 999 });
    laptop.trash(documentsId);
    expect([scene.sendEmails(), ann.texts().length]).toEqual([["ann@example.org"], 1]);
  });

  it("disconnecting revokes the device, and the warning stays until it is dismissed", () => {
    const { ann, bob, laptop, documentsId, world } = agedScene();
    laptop.fill(documentsId, 20);
    const disconnect = { kind: "disconnectDevice", userId: 0, warningId: ann.warningId() } as const;
    expect([bob.run(disconnect), bob.dismiss(disconnect), ann.run(disconnect)]).toEqual(["notFound", "notFound", {}]);
    expect(world.history.at(-1)).toMatchObject({ kind: "appPasswordEnded", name: "Laptop" });
    expect(ann.warnings()).toMatchObject([{ canDisconnect: false, changer: { device: "Laptop" } }]);
    ann.dismiss();
    expect(ann.texts()).toEqual([]);
  });

  it("muting lasts for 30 days, and applies to one device", () => {
    const { scene, ann, laptop, documentsId } = agedScene();
    laptop.fill(documentsId, 20);
    ann.dismiss({ mutes: true });
    scene.wait(muteMs - 3 * dayMs);
    laptop.fill(documentsId, 40);
    expect(ann.texts()).toEqual([]);
    scene.wait(dayMs);
    ann.device("Phone").fill(documentsId, 40);
    scene.wait(2 * dayMs);
    laptop.fill(documentsId, 40);
    expect(ann.warnings()).toMatchObject([{ changer: { device: "Laptop" } }, { changer: { device: "Phone" } }]);
  });

  it("an ignored warning does not hide a later attack", () => {
    const { scene, ann, laptop, documentsId, fileIds } = agedScene();
    laptop.fill(documentsId, 20);
    scene.sendEmails();
    scene.wait(2 * hourMs);
    for (const entryId of fileIds.slice(20)) laptop.trash(entryId);
    expect([ann.texts().length, scene.sendEmails()]).toEqual([2, ["ann@example.org"]]);
  });
});

describe("other people", () => {
  it("both the owner and the collaborator are warned, and each answers only for themselves", () => {
    const { scene, ann, bob, documentsId, rootId } = agedScene();
    ann.share(documentsId, bob.principal.userId);
    bob.device("Secret name").fill(documentsId, 20);
    expect(scene.sendEmails()).toEqual(["ann@example.org", "bob@example.org"]);
    expect(ann.warnings()).toMatchObject([
      { canDisconnect: false, sharedEntryId: BigInt(documentsId), changer: { device: "" } },
    ]);
    expect(ann.texts()[0]).toContain("a device of bob@example.org");
    expect(ann.run({ kind: "disconnectDevice", userId: 0, warningId: ann.warningId() })).toBe("denied");
    expect(bob.warnings()).toMatchObject([{ canDisconnect: true }]);
    expect([ann.terms().entryId, bob.terms().path]).toEqual([rootId, "/Shared with me/Documents"]);
    bob.dismiss({ mutes: true });
    expect([ann.texts().length, bob.texts().length]).toEqual([1, 0]);
  });

  it("a collaborator who mutes a device is not warned again, but the owner is", () => {
    const { ann, bob, documentsId, fileIds } = agedScene();
    ann.share(documentsId, bob.principal.userId);
    const device = bob.device("PC");
    device.fill(documentsId, 20);
    bob.dismiss({ mutes: true });
    ann.dismiss();
    for (const entryId of fileIds.slice(20)) device.trash(entryId);
    expect([ann.texts().length, bob.texts().length]).toEqual([1, 0]);
  });

  it("the owner's rewind leaves the warning open for the owner of the device", () => {
    const { ann, bob, documentsId } = agedScene();
    ann.share(documentsId, bob.principal.userId);
    bob.device("PC").fill(documentsId, 20);
    ann.rewind();
    expect([ann.texts().length, bob.texts().length]).toEqual([0, 1]);
  });

  it("a collaborator with many devices causes only a few e-mails a day", () => {
    const { scene, ann, bob, documentsId } = agedScene();
    ann.share(documentsId, bob.principal.userId);
    const sent: string[] = [];
    for (let number = 0; number < 8; number++) {
      bob.device(`PC ${number}`).fill(documentsId, 20, 5);
      sent.push(...scene.sendEmails());
      scene.wait(2 * hourMs);
    }
    expect(sent.filter((address) => address === "ann@example.org")).toHaveLength(dailyWarningsMax);
  });

  it("the managers of a team folder are warned, and an editor who used the web app is not", () => {
    const scene = new WarningScene();
    const { ann, bob, world } = scene;
    const { userId } = ann.principal;
    world.must({ kind: "createTeamFolder", userId, name: "Atelier", managerName: "ann@example.org", quotaBytes: 0 });
    const team = { entryId: world.history.findLast((event) => event.kind === "teamFolderCreated")?.rootEntryId ?? 0 };
    ann.share(team.entryId, bob.principal.userId, roles.editor);
    ann.fill(team.entryId, 40, 5);
    bob.fill(team.entryId, 20);
    expect(ann.texts()).toEqual(["noticed that bob@example.org changed or deleted at least 20 files in “Atelier”"]);
    expect([bob.texts(), ann.terms().path]).toEqual([[], "/Team folders/Atelier"]);
  });
});
