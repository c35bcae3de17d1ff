import { closeSync, constants, fsync, open } from "node:fs";
import { access, link, mkdir, readdir, readFile, rename, stat, statfs, unlink } from "node:fs/promises";
import { dirname } from "node:path";
import { promisify } from "node:util";
import { ignoringKinds, plainBytes } from "@holdfast/base";
import type { Disk } from "../../ports/disk.ts";
import { lockNodeDirectory } from "./directory-lock.ts";
import { diskCall } from "./disk-errors.ts";
import { findFileSystemId } from "./file-system-id.ts";
import { createFileDurably, openNodeFile, overwriteFileDurably } from "./node-file.ts";

const openDescriptor = promisify(open);
const syncDescriptor = promisify(fsync);

/** The `Disk` port for the local file system. */
export function createNodeDisk(): Disk {
  const fileSystemIds = new Map<string, string>();
  return {
    open: openNodeFile,
    createDurably: createFileDurably,
    overwriteDurably: overwriteFileDurably,
    readFile: (path) => diskCall(`read ${path}`, async () => plainBytes(await readFile(path))),
    rename: (source, target) => diskCall(`rename ${source} to ${target}`, () => rename(source, target)),
    link: (source, target) => diskCall(`link ${source} to ${target}`, () => link(source, target)),
    remove: (path) => diskCall(`remove ${path}`, () => unlink(path)),
    makeDirectory,
    list: async (path) => (await diskCall(`list ${path}`, () => readdir(path))).sort(),
    stat: statOrUndefined,
    checkWritable: (path) => diskCall(`write to ${path}`, () => access(path, constants.W_OK)),
    syncDirectory,
    space: async (path) => {
      const found = await diskCall(`measure ${path}`, () => statfs(path));
      const fileSystemId = fileSystemIds.get(path) ?? (await diskCall(`find ${path}`, () => findFileSystemId(path)));
      fileSystemIds.set(path, fileSystemId);
      const { blocks, bfree, bavail, bsize } = found;
      const withheldBytes = (bfree - bavail) * bsize;
      return { totalBytes: blocks * bsize, freeBytes: bavail * bsize, withheldBytes, fileSystemId };
    },
    lockDirectory: lockNodeDirectory,
  };
}

async function statOrUndefined(path: string): ReturnType<Disk["stat"]> {
  const found = await diskCall(`look at ${path}`, () => stat(path)).catch(ignoringKinds("notFound"));
  if (found?.isDirectory() === true) return { kind: "directory", sizeBytes: found.size, changedAtMs: found.ctimeMs };
  return found && { kind: "file", sizeBytes: found.size };
}

/** Unlike `syncFolder`, this is used for every replica on a local disk, so it saves a step in the thread pool. */
async function syncDirectory(path: string): Promise<void> {
  await diskCall(`sync folder ${path}`, async () => {
    const descriptor = await openDescriptor(path, "r");
    try {
      await syncDescriptor(descriptor);
    } finally {
      // Closing a folder writes nothing, so it need not go through the thread pool.
      closeSync(descriptor);
    }
  });
}

/** Creates a folder and its missing ancestors, and syncs the parent of each new one. */
async function makeDirectory(path: string): Promise<void> {
  const first = await diskCall(`make folder ${path}`, () => mkdir(path, { recursive: true }));
  if (first === undefined) return;
  for (let created = path; ; created = dirname(created)) {
    await syncDirectory(dirname(created));
    if (created === first || created === dirname(created)) return;
  }
}
