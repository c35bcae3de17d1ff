/** Moves files into an encrypted folder. They must be copied, because the kernel refuses to rename them into it. */
import { constants, existsSync } from "node:fs";
import {
  copyFile,
  link,
  lstat,
  mkdir,
  open,
  readdir,
  readlink,
  rm,
  rmdir,
  stat,
  symlink,
  unlink,
} from "node:fs/promises";
import path from "node:path";
import {
  errorMessageOf,
  HoldfastError,
  ignoreMissingFile,
  isSystemError,
  masterFolderNames,
  masterFolderPattern,
  mebibyte,
} from "@holdfast/base";
import { syncFolder, toDiskError } from "@holdfast/runtime/node";

/** The files of a batch exist twice until it is durable, so these limits also bound the free space that is needed. */
const batchMax = { fileCount: 32, bytes: 32 * mebibyte };

/** The size of the files in a folder and its subfolders. */
export interface TreeSize {
  fileCount: number;
  bytes: number;
  /** The free space that moving them needs. */
  spareBytes: number;
}

/**
 * Measures a folder. Throws `precondition` if it contains a mount point or a link to a folder, because the data behind
 * it would stay unencrypted. File system errors are passed on.
 */
export async function measureTree(folder: string, size: TreeSize): Promise<void> {
  const { dev } = await stat(folder);
  for (const name of await readdir(folder)) {
    const file = path.join(folder, name);
    const own = await lstat(file);
    const target = own.isSymbolicLink() ? await stat(file).catch(ignoreMissingFile) : own;
    if (target?.isDirectory() === true) {
      if (own.isSymbolicLink() || own.dev !== dev)
        throw new HoldfastError(
          "precondition",
          `${file} is a mount point or a link to another folder, so its files cannot be encrypted. Nothing was changed. Move them into ${folder} first. To use another disk for replicas, use --more-data.`,
        );
      await measureTree(file, size);
    } else {
      size.fileCount++;
      size.bytes += own.size;
      size.spareBytes = Math.max(size.spareBytes, own.size + 2 * batchMax.bytes);
      // A file with hard links exists twice until its last link has been moved.
      if (own.nlink > 1) size.spareBytes += Math.ceil(own.size / own.nlink);
    }
  }
}

/**
 * Moves everything from `source` to `target`, and leaves `source` empty. A file is deleted only after its copy is
 * durable, and is copied again if it still exists, so the move can be interrupted and repeated at any point. Errors:
 * `noSpace`, `diskFailed`. Hard links, which backups use, are preserved: `copyByInode` remembers their first copy.
 */
export async function moveTree(
  source: string,
  target: string,
  onMoved: (bytes: number) => void,
  copyByInode = new Map<string, string>(),
): Promise<void> {
  let batch: { readonly name: string; readonly bytes: number }[] = [];
  const flush = async (): Promise<void> => {
    // Every copy must have ended before an error is reported, so that nothing is written after the lock is released.
    const copies = await Promise.allSettled(batch.map(({ name }) => copyDurably(source, target, name, copyByInode)));
    for (const copy of copies) if (copy.status === "rejected") throw copy.reason;
    await syncFolder(target);
    for (const { name, bytes } of batch) await unlink(path.join(source, name)).then(() => onMoved(bytes));
    batch = [];
  };
  for (const name of await readdir(source)) {
    const found = await lstat(path.join(source, name));
    if (found.isDirectory()) {
      if (!existsSync(path.join(target, name))) await mkdir(path.join(target, name), { mode: found.mode });
      await syncFolder(target);
      await moveTree(path.join(source, name), path.join(target, name), onMoved, copyByInode);
      await rmdir(path.join(source, name));
      continue;
    }
    batch.push({ name, bytes: found.size });
    const bytes = batch.reduce((sum, file) => sum + file.bytes, 0);
    if (batch.length >= batchMax.fileCount || bytes >= batchMax.bytes) await flush();
  }
  await flush();
}

async function copyDurably(
  sourceFolder: string,
  targetFolder: string,
  name: string,
  copyByInode: Map<string, string>,
): Promise<void> {
  const [source, target] = [path.join(sourceFolder, name), path.join(targetFolder, name)];
  try {
    const found = await lstat(source);
    await rm(target, { force: true });
    if (found.isSymbolicLink()) return await symlink(await readlink(source), target);
    // Sockets and pipes have no content.
    if (!found.isFile()) return;
    const { dev, ino } = await lstat(source, { bigint: true });
    const inode = `${dev}:${ino}`;
    const firstCopy = copyByInode.get(inode);
    if (firstCopy !== undefined) return await link(firstCopy, target);
    // A master would take a copy of its start record for a sign of a rollback. An empty record means "unknown".
    const isEmptied = name === masterFolderNames.startRecord && masterFolderPattern.test(path.basename(sourceFolder));
    if (!isEmptied) await copyFile(source, target, constants.COPYFILE_EXCL);
    await using copy = await open(target, isEmptied ? "w" : "r", found.mode);
    if (!isEmptied && (await copy.stat()).size !== found.size)
      throw new HoldfastError(
        "diskFailed",
        `${source} changed while it was being copied. Stop everything that uses it.`,
      );
    // Nodes use the modification time to decide when to empty their trash.
    await copy.utimes(found.atime, found.mtime);
    await copy.sync();
    if (found.nlink > 1) copyByInode.set(inode, target);
  } catch (cause) {
    if (!isSystemError(cause)) throw cause;
    const { kind } = toDiskError("copy", cause);
    const remedy =
      kind === "noSpace"
        ? "Free up some space on the disk"
        : "If the file is damaged, delete it, so that Holdfast repairs it from another replica. Otherwise fix the cause";
    const message = `${source} could not be copied (${errorMessageOf(cause)}). Your data is safe. ${remedy}, and then run this command again.`;
    throw new HoldfastError(kind === "noSpace" ? kind : "diskFailed", message, { cause });
  }
}
