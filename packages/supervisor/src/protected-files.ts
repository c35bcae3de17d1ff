import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { HoldfastError } from "@holdfast/base";
import { sparePathOf, type Reconcile } from "@holdfast/runtime";
import { spareCopies } from "@holdfast/runtime/node";
import { isKeyOf, isSoundAuthorityCertificate } from "@holdfast/trust";
import { reconcileIdentity } from "./data-directory.ts";

/** Files that the supervisor rewrites while it runs. Their readers validate them. */
const stateFiles = ["holdfast.json", "machine.json", "addresses.json", "local-nodes.json"];

/** The cluster's keys, each with a check of its content. */
const keyFiles: Readonly<Record<string, (text: string) => boolean>> = {
  "authority.pem": (text) => isSoundAuthorityCertificate(text) && isKeyOf(text, text),
  "authority.crt": isSoundAuthorityCertificate,
  "join.secret": (text) => /^[0-9a-f]{64}$/.test(text.trim()),
  "sealing.keys": areEncryptionKeys,
};

type Report = (line: string) => void;

/**
 * Repairs a data directory's small files from their spare copies (ADR 37), before anything reads them. Throws
 * `precondition` if a newer version wrote the data. File system errors are passed on.
 */
export function repairFiles(dataPath: string, report: Report): Promise<void> {
  return repair(dataPath, [...stateFiles, ...Object.keys(keyFiles)], report);
}

/** Repairs only the keys. It is called while the cluster runs, because a restarted process reads them again. */
export function repairKeys(dataPath: string, report: Report): Promise<void> {
  return repair(dataPath, Object.keys(keyFiles), report);
}

async function repair(dataPath: string, names: readonly string[], report: Report): Promise<void> {
  for (const name of names) {
    const file = path.join(dataPath, name);
    const special: Readonly<Record<string, Reconcile>> = {
      "holdfast.json": (found, spare) => reconcileIdentity(file, found, spare),
      "sealing.keys": reconcileEncryptionKeys,
    };
    if (await spareCopies.repair(file, special[name]))
      report(
        `${file} was damaged or missing, and was repaired from its spare copy. Check this disk for errors. (To edit the file manually, delete ${sparePathOf(name)} first.)`,
      );
  }
}

/**
 * Throws `dataLoss` if a key is damaged, or is `required` and missing. Generating a replacement would lock out the
 * other machines, and make the recovery records and all encrypted data unreadable.
 */
export async function requireSoundKeys(dataPath: string, required: readonly string[]): Promise<void> {
  for (const [name, isSound] of Object.entries(keyFiles)) {
    const file = path.join(dataPath, name);
    const exists = existsSync(file);
    // A machine that has authority.pem regenerates the certificate from it.
    if (name === "authority.crt" && !required.includes(name)) continue;
    if (exists ? isSound(await readFile(file, "utf8")) : !required.includes(name)) continue;
    throw new HoldfastError(
      "dataLoss",
      `${file} is ${exists ? "damaged" : "missing"}, and there is no intact spare copy. Nothing was changed. Copy the file from another machine that runs a master. If there is no such machine, move the file and the masters' folders away, and start with --restore BACKUP, because backups include the keys. See docs/administration/recover-from-a-failure.md.`,
    );
  }
}

/** Creates the missing spare copies. Call it after every file has been validated, and before any is rewritten. */
export async function protectFiles(dataPath: string): Promise<void> {
  for (const name of [...stateFiles, ...Object.keys(keyFiles)]) await spareCopies.protect(path.join(dataPath, name));
}

/**
 * Merges the encryption keys file with its spare copy. Administrators edit and copy this file, so new keys are kept and
 * lost ones are restored. A key that shares its first or last half with a known key is treated as a damaged copy of
 * that key.
 */
export function reconcileEncryptionKeys(found: string, spare: string): string {
  const keysIn = (text: string): readonly string[] => text.match(/^[0-9a-f]{64}(?=\s*$)/gm) ?? [];
  const known = keysIn(spare);
  if (areEncryptionKeys(found) && known.every((key) => found.includes(key))) return found;
  const isNew = (key: string): boolean =>
    !known.some((other) => other.startsWith(key.slice(0, 32)) || other.endsWith(key.slice(32)));
  return [...keysIn(found).filter(isNew), spare].join("\n");
}

function areEncryptionKeys(text: string): boolean {
  return /^([0-9a-f]{64}\s+)+$/.test(`${text}\n`);
}
