import { execFileSync, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { targetContract } from "../target.contract.ts";
import {
  backUp,
  create,
  open,
  randomChunks,
  restoreAll,
  sampleRun,
  unreadableAmong,
} from "../testing/sample-backups.ts";
import { DirectoryTarget } from "./directory-target.ts";
import { openIndexCache } from "./index-cache.ts";

function temporaryFolder(): string {
  const folder = mkdtempSync(path.join(tmpdir(), "holdfast-offsite-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

describe("a directory", () => targetContract(() => new DirectoryTarget(path.join(temporaryFolder(), "backup"))));

test("the empty mount point of a missing disk is not written to, and no data is reported as lost", async () => {
  const folder = temporaryFolder();
  const mountPoint = path.join(folder, "usb");
  const target = new DirectoryTarget(mountPoint);
  const repository = await create(target);
  const chunks = randomChunks(4);
  const { id } = await backUp(repository, chunks);
  await using writer = await repository.beginSnapshot(sampleRun);
  renameSync(mountPoint, path.join(folder, "disk"));
  mkdirSync(mountPoint);

  const notMounted = /disk is (connected and )?mounted/;
  await expect(writer.writeMetadata([Uint8Array.of(1)])).rejects.toThrow(notMounted);
  await expect(unreadableAmong(repository, chunks)).rejects.toThrow(notMounted);
  await expect(repository.listSnapshots()).rejects.toThrow(notMounted);
  await expect(backUp(repository, chunks)).rejects.toThrow(notMounted);
  await expect(open(target)).rejects.toThrow(notMounted);
  await writer.close();
  expect(readdirSync(mountPoint)).toEqual([]);
  renameSync(path.join(folder, "disk"), mountPoint);
  expect(await restoreAll(target)).toEqual([id]);
});

test("a new repository needs an existing parent, and a folder that is empty apart from the disk's own files", async () => {
  const folder = temporaryFolder();
  await expect(create(new DirectoryTarget(path.join(folder, "usb/backup")))).rejects.toThrow("usb does not exist");
  writeFileSync(path.join(folder, "letter.txt"), "");
  for (const root of [folder, path.join(folder, "letter.txt")])
    await expect(create(new DirectoryTarget(root))).rejects.toThrow("is not an empty folder");
  expect(readdirSync(folder)).toEqual(["letter.txt"]);
  renameSync(path.join(folder, "letter.txt"), path.join(folder, "lost+found"));
  for (const name of ["._.DS_Store", "Thumbs.db", "desktop.ini", ".TemporaryItems", ".AppleDouble", ".DAV"])
    writeFileSync(path.join(folder, name), "");
  await create(new DirectoryTarget(folder));
});

test("a listing does not enter the folders that a NAS adds, because they may be unreadable", async () => {
  const folder = temporaryFolder();
  const target = new DirectoryTarget(folder);
  await target.put("config", []);
  for (const name of ["objects/00/x", "objects/.DAV/x", "objects/00/@eaDir/x"]) await target.put(name, []);
  expect((await target.list("objects")).map(({ name }) => name)).toEqual(["objects/00/x"]);
});

test("only one of several simultaneous writers gets a name, and abandoned files are deleted after a day", async () => {
  const folder = temporaryFolder();
  const [recent, abandoned] = [`${randomUUID()}.tmp`, `${randomUUID()}.tmp`];
  mkdirSync(path.join(folder, "unfinished"));
  for (const name of [recent, abandoned]) writeFileSync(path.join(folder, "unfinished", name), "");
  utimesSync(path.join(folder, "unfinished", abandoned), 0, 0);
  const results = await Promise.allSettled(
    [0, 1, 2].map((at) => new DirectoryTarget(folder).put("config", [Uint8Array.of(at)])),
  );
  const winners = results.flatMap(({ status }, at) => (status === "fulfilled" ? at : []));
  expect([...((await new DirectoryTarget(folder).get("config")) ?? [])]).toEqual(winners);
  expect(readdirSync(path.join(folder, "unfinished"))).toEqual([recent]);
});

test("a cancelled write has deleted its temporary file by the time it fails", async () => {
  const folder = temporaryFolder();
  const abort = new AbortController();
  const cancelling = { signal: abort.signal, pace: () => Promise.resolve(abort.abort()) };
  await expect(new DirectoryTarget(folder).put("config", [Uint8Array.of(1)], cancelling)).rejects.toThrow("cancelled");
  expect(readdirSync(path.join(folder, "unfinished"))).toEqual([]);
});

test("the cache's folder is created when it is first needed", async () => {
  const folder = temporaryFolder();
  const cache = openIndexCache(path.join(folder, "caches/usb"));
  await backUp(await create(new DirectoryTarget(path.join(folder, "usb")), { cache }), randomChunks(1));
  expect(existsSync(path.join(folder, "caches/usb/index"))).toBe(true);
});

const canMount = process.getuid?.() === 0 && spawnSync("unshare", ["--mount", "true"]).status === 0;
if (!canMount) console.log("skipped: an off-site backup to a full and to a read-only disk (needs root, to mount one)");

test.runIf(canMount)("a full or read-only disk gets a clear error, and keeps its snapshots", async () => {
  const folder = temporaryFolder();
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=256k", "tmpfs", folder]);
  onTestFinished(() => void execFileSync("umount", [folder]));
  const target = new DirectoryTarget(folder);
  const repository = await create(target);
  const { id } = await backUp(repository, randomChunks(4));
  await expect(backUp(repository, randomChunks(4, 100_000))).rejects.toThrow(`The disk of ${folder} is full`);
  expect(readdirSync(path.join(folder, "unfinished"))).toEqual([]);
  expect(await repository.prune({ snapshotIds: [] })).toMatchObject({ obstacle: undefined });
  expect(await target.list("objects")).toHaveLength(1);
  execFileSync("mount", ["-o", "remount,ro", folder]);
  await expect(backUp(repository, randomChunks(1))).rejects.toThrow("read-only file system");
  expect(await restoreAll(target)).toEqual([id]);
});

const hasLoopDevices = canMount && spawnSync("losetup", ["--find"]).status === 0;
if (!hasLoopDevices) console.log("skipped: verifying an off-site backup on a failing disk (needs a loop device)");

test.runIf(hasLoopDevices).each(["objects", "parts", "snapshots"])(
  "a verification reads %s from the disk, not from the page cache",
  async (kind) => {
    const folder = temporaryFolder();
    const [image, mountPoint] = [path.join(folder, "image"), path.join(folder, "usb")];
    mkdirSync(mountPoint);
    execFileSync("mkfs.ext4", ["-q", "-b", "4096", "-O", "^has_journal", image, "2M"]);
    execFileSync("mount", ["-o", "loop", image, mountPoint]);
    onTestFinished(() => void execFileSync("umount", [mountPoint]));
    const target = new DirectoryTarget(mountPoint);
    const repository = await create(target);
    const { id } = await backUp(repository, randomChunks(1));
    const name = (await target.list(kind))[0]?.name ?? "";
    const content = readFileSync(path.join(mountPoint, name));
    // Changing the image bypasses the page cache of the mounted file system.
    const bytes = readFileSync(image);
    const start = bytes.indexOf(content);
    writeFileSync(image, bytes.fill(0, start, start + content.length).subarray(0, start + content.length), {
      flag: "r+",
    });
    expect(await repository.verify({ depth: "full" })).toMatchObject({ damagedSnapshotIds: [id] });
  },
);
