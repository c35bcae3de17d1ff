/** Writes and verifies the folder of a scheduled backup or a base (docs/reference/formats/backup.md). */
import { createHash, hash } from "node:crypto";
import { constants, createReadStream, existsSync } from "node:fs";
import { link, mkdir, open, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import path from "node:path";
import {
  backupBlocksName,
  ignoreMissingFile,
  ignoreSystemError,
  isSystemError,
  metadataBackupName,
} from "@holdfast/base";
import { mapAhead } from "@holdfast/runtime";
import { syncFolder } from "@holdfast/runtime/node";
import { requireSpareRoom } from "../full-disk.ts";

const checksumFile = "SHA256SUMS";
/** More writes would occupy the threads that the masters and nodes of this process need for their own files. */
const writesMax = 2;

/** A whole block, or the next bytes of `metadata.age`. */
export interface BackupPiece {
  readonly data: Uint8Array;
  readonly isBlock: boolean;
}

/**
 * Durably writes a backup to `folder`, and replaces what an interrupted attempt has left there. Blocks that the backup
 * in `previousFolder` also has become hard links. Returns the last piece. Errors: `noSpace`, or a file system error.
 */
export async function writeBackup<Piece extends BackupPiece>(
  folder: string,
  pieces: AsyncIterable<Piece>,
  previousFolder: string | undefined,
): Promise<Piece | undefined> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(path.join(folder, backupBlocksName), { recursive: true });
  await using file = await open(path.join(folder, metadataBackupName), "w");
  const names = new Set<string>();
  const written = mapAhead(pieces, writesMax, async (piece) => {
    if (piece.isBlock) names.add(await writeBlock(folder, piece.data, previousFolder));
    return piece;
  });
  let last: Piece | undefined;
  for await (last of written) {
    if (last.isBlock) continue;
    await requireSpareRoom(folder, last.data.length);
    await file.appendFile(last.data);
  }
  await file.sync();
  // The checksums are the only way to detect damage before a restore, because the machine does not keep the backup key.
  await writeFile(path.join(folder, checksumFile), await checksumsOf(folder, [...names]), { flush: true });
  await syncFolder(path.join(folder, backupBlocksName));
  await syncFolder(folder);
  return last;
}

/** Returns the block's name. */
async function writeBlock(folder: string, data: Uint8Array, previousFolder: string | undefined): Promise<string> {
  const name = hash("sha256", data);
  const file = path.join(folder, backupBlocksName, name);
  // The previous backup may lack the block, and some file systems have no hard links.
  if (
    previousFolder !== undefined &&
    (await reuseBlock(path.join(previousFolder, backupBlocksName, name), file, data).catch(ignoreSystemError)) === true
  )
    return name;
  await requireSpareRoom(folder, data.length);
  await writeFile(file, data, { flush: true });
  return name;
}

/** Links to an intact copy of a block. A damaged copy is repaired for the backups that share it, but is not reused. */
async function reuseBlock(previous: string, file: string, data: Uint8Array): Promise<boolean> {
  const isIntact = (await readFile(previous, { flag: constants.O_NOFOLLOW })).equals(data);
  if (isIntact) await link(previous, file);
  else await writeFile(previous, data, { flush: true });
  return isIntact;
}

/**
 * Returns whether a file of the backup in a folder is missing, unreadable or altered. A backup from an older version,
 * which has neither blocks nor a checksum file, counts as intact.
 */
export async function isBackupDamaged(folder: string): Promise<boolean> {
  try {
    const names = await listBlocks(folder);
    for (const name of names)
      if (hash("sha256", await readFile(path.join(folder, backupBlocksName, name))) !== name) return true;
    const checksums = await checksumsOf(folder, names);
    const file = path.join(folder, checksumFile);
    return existsSync(file) ? (await readFile(file, "utf8")) !== checksums : names.length > 0;
  } catch (error) {
    if (isSystemError(error)) return true;
    throw error;
  }
}

/** Returns the size of a backup's blocks in bytes, including the shared ones. Unreadable blocks count as empty. */
export async function measureBlocks(folder: string): Promise<number> {
  let sizeBytes = 0;
  for (const name of (await listBlocks(folder).catch(ignoreSystemError)) ?? [])
    sizeBytes += (await stat(path.join(folder, backupBlocksName, name)).catch(ignoreSystemError))?.size ?? 0;
  return sizeBytes;
}

async function listBlocks(folder: string): Promise<string[]> {
  const names = (await readdir(path.join(folder, backupBlocksName)).catch(ignoreMissingFile)) ?? [];
  return names.filter((name) => /^[\da-f]{64}$/.test(name));
}

/** Returns the content of the checksum file, in the format of `sha256sum`. */
async function checksumsOf(folder: string, blockNames: readonly string[]): Promise<string> {
  const digest = createHash("sha256");
  for await (const piece of createReadStream(path.join(folder, metadataBackupName))) digest.update(piece as Buffer);
  const lines = blockNames.toSorted().map((name) => `${name}  ${backupBlocksName}/${name}\n`);
  return `${digest.digest("hex")}  ${metadataBackupName}\n${lines.join("")}`;
}
