import { constants, readdir, stat } from "node:fs/promises";
import path from "node:path";
import { dataFolderNames, ignoreSystemError, roleCertificateName } from "@holdfast/base";
import { sparePathOf } from "@holdfast/runtime";

/** The keys and secrets that stay at the top of a data directory (docs/reference/formats/data-directory.md). */
const keyFileNames = [
  dataFolderNames.authorityKey,
  dataFolderNames.joinSecret,
  dataFolderNames.encryptionKeys,
  dataFolderNames.backupKey,
  "disk.key",
  dataFolderNames.machine,
];

const withSpare = (name: string): string[] => [name, sparePathOf(name)];

/**
 * Returns the paths, relative to the data directory, at which there may be a key file. Node's `glob` would do the same,
 * but takes about 50 ms of processor time at every start.
 */
async function possibleKeyFiles(dataPath: string): Promise<string[]> {
  const names = (await readdir(dataPath).catch(ignoreSystemError)) ?? [];
  const tlsNames = (await readdir(path.join(dataPath, "tls"), { recursive: true }).catch(ignoreSystemError)) ?? [];
  return [
    ...keyFileNames.flatMap(withSpare),
    "backup.key.copy",
    ...names
      .filter((name) => name.startsWith("node-"))
      .flatMap((name) => (name.endsWith(".join") ? [name] : withSpare(`${name}/${roleCertificateName}`))),
    ...tlsNames.filter((name) => /\/.*\.pem(\.spare)?$/.test(name)).map((name) => `tls/${name}`),
  ];
}

/**
 * Returns the sorted paths of any key files that other users can read. Holdfast creates key files with mode 0600, but
 * some file systems do not store modes, and copying a file can change its mode. The result is always empty on Windows,
 * which has no file modes.
 */
export async function findOpenKeyFiles(dataPath: string): Promise<string[]> {
  if (process.platform === "win32") return [];
  const open: string[] = [];
  for (const name of await possibleKeyFiles(dataPath)) {
    const file = path.join(dataPath, name);
    // A file that is missing or cannot be examined, for example on a failed disk, is skipped so that the other files
    // are still reported.
    const { mode = 0 } = (await stat(file).catch(ignoreSystemError)) ?? {};
    if ((mode & (constants.S_IRGRP | constants.S_IROTH)) !== 0) open.push(file);
  }
  return open.sort();
}
