import { constants, glob, stat } from "node:fs/promises";
import path from "node:path";
import { ignoreSystemError } from "@holdfast/base";

/** The keys and secrets that stay in a data directory (docs/reference/formats/data-directory.md). */
const keyFilePatterns = [
  "{authority.pem,join.secret,sealing.keys,backup.key,disk.key,machine.json}{,.spare}",
  "backup.key.copy",
  "node-*.join",
  "node-*/certificate.pem{,.spare}",
  "tls/*/**/*.pem{,.spare}",
];

/**
 * Returns the sorted paths of any key files that other users can read. Holdfast creates key files with mode 0600, but
 * some file systems do not store modes, and copying a file can change its mode. The result is always empty on Windows,
 * which has no file modes.
 */
export async function findOpenKeyFiles(dataPath: string): Promise<string[]> {
  if (process.platform === "win32") return [];
  const open: string[] = [];
  for await (const name of glob(keyFilePatterns, { cwd: dataPath })) {
    const file = path.join(dataPath, name);
    // A file that cannot be examined, for example on a failed disk, is skipped so that the other files are still
    // reported.
    const { mode = 0 } = (await stat(file).catch(ignoreSystemError)) ?? {};
    if ((mode & (constants.S_IRGRP | constants.S_IROTH)) !== 0) open.push(file);
  }
  return open.sort();
}
