import { createHash } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { isSystemError, metadataBackupName } from "@holdfast/base";

const checksumFile = "SHA256SUMS";

/**
 * Writes the checksum to a backup's folder, in `sha256sum` format. The checksum is the only way to detect damage before
 * a restore, because the backup key is not meant to stay on the machine. File system errors are passed on.
 */
export async function writeBackupChecksum(folder: string): Promise<void> {
  await writeFile(path.join(folder, checksumFile), await checksumLineOf(folder), { flush: true });
}

/**
 * Returns whether the backup in a folder is missing, unreadable or altered. A backup from an older version, which has
 * no checksum file, counts as intact.
 */
export async function isBackupDamaged(folder: string): Promise<boolean> {
  try {
    const line = await checksumLineOf(folder);
    const file = path.join(folder, checksumFile);
    return existsSync(file) && (await readFile(file, "utf8")) !== line;
  } catch (error) {
    if (isSystemError(error)) return true;
    throw error;
  }
}

async function checksumLineOf(folder: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const piece of createReadStream(path.join(folder, metadataBackupName))) hash.update(piece as Buffer);
  return `${hash.digest("hex")}  ${metadataBackupName}\n`;
}
