/** Runs `holdfast sync` on real disks that are unplugged, lose power, or cannot hold every name. */
import { mkdir, rename, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { exfatMissing, LoopDisk, loopDiskMissing } from "@holdfast/tests-harness";
import { expect, it, onTestFinished } from "vitest";
import { filesIn, prepareSync } from "./sync-folders.ts";

const [withoutExfat, withoutExt4] = [exfatMissing(), loopDiskMissing()];
if (withoutExfat !== undefined) console.log(`skipped: holdfast sync on an exFAT disk (${withoutExfat})`);
if (withoutExt4 !== undefined) console.log(`skipped: holdfast sync through a power cut (${withoutExt4})`);

/** Returns a new disk, and an account in which another computer has stored these files. */
async function diskAndAccount(files: Readonly<Record<string, string>>, options: { readonly isExfat: boolean }) {
  const disk = await LoopDisk.create({ ...options, sizeBytes: 64 * 2 ** 20 });
  onTestFinished(() => disk[Symbol.asyncDispose]());
  const account = await prepareSync();
  for (const [name, text] of Object.entries(files)) {
    await mkdir(path.dirname(path.join(account.other, name)), { recursive: true });
    await writeFile(path.join(account.other, name), text);
  }
  expect((await account.syncOnce(account.other)).code).toBe(0);
  return { ...account, disk, root: path.join(disk.path, "synced") };
}

it.skipIf(withoutExfat)(
  "exFAT: reports the names that the disk cannot hold, and moves for a change of case",
  async () => {
    const files = { twin: "1", Twin: "2", "what?": "3", up: "4", down: "5" };
    const { holdfast, root, other, syncOnce } = await diskAndAccount(files, { isExfat: true });
    const first = await syncOnce(root);
    expect(first.code).toBe(8);
    expect(first.stderr).toMatch(/not synced: twin: .* cannot tell apart/i);
    expect(first.stderr).toContain("not synced: what?: This disk cannot hold this name.");
    await rename(path.join(root, "up"), path.join(root, "UP"));
    await holdfast.ok(["mv", "/down", "/DOWN"]);
    const steps = (await syncOnce(root)).stdout.toString().split("\n");
    expect(steps.filter((line) => line.includes(": ")).toSorted()).toEqual(["move here: DOWN", "move on server: UP"]);
    await syncOnce(other);
    expect(await filesIn(other)).toEqual({ twin: "1", Twin: "2", "what?": "3", UP: "4", DOWN: "5" });
    expect(await filesIn(root)).toMatchObject({ UP: "4", DOWN: "5" });
  },
);

it.skipIf(withoutExfat)("exFAT: deletes nothing when the disk is unplugged, or returns with other inodes", async () => {
  const files = { "a/one": "1", "a/two": "2", "b/three": "3" };
  const { disk, root, other, syncOnce, startSyncing } = await diskAndAccount(files, { isExfat: true });
  expect((await syncOnce(root)).code).toBe(0);
  const inodeOf = async (name: string) => (await stat(path.join(root, name))).ino;
  const before = await inodeOf("b/three");
  await disk.reboot();
  expect(await inodeOf("b/three")).not.toBe(before);
  const { ended } = startSyncing(root);
  await writeFile(path.join(root, "a/new"), "4");
  await expect.poll(() => syncOnce(other).then(() => filesIn(other))).toEqual({ ...files, "a/new": "4" });
  await disk.unplug();
  await writeFile(path.join(other, "later"), "5");
  await syncOnce(other);
  expect((await ended).stderr).toContain("has been moved, emptied or unplugged. Nothing was deleted.");
  await disk.reboot();
  for (const folder of [root, other]) {
    expect((await syncOnce(folder)).code).toBe(0);
    expect(await filesIn(folder)).toEqual({ ...files, "a/new": "4", later: "5" });
  }
});

it.skipIf(withoutExt4)("ext4: a power cut after downloads leaves no empty file to upload", async () => {
  const files = { "a/one": "1", two: "2" };
  const { disk, root, other, syncOnce } = await diskAndAccount(files, { isExfat: false });
  expect((await syncOnce(root)).code).toBe(0);
  await disk.cutPower();
  for (const folder of [root, other]) {
    expect((await syncOnce(folder)).code).toBe(0);
    expect(await filesIn(folder)).toEqual(files);
  }
});
