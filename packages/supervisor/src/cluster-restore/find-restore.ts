/** Decides what a start has to do about an off-site backup. Every start runs this file, so it imports little. */
import { existsSync } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { dataFolderNames, HoldfastError, ignoringCodes, parseObject } from "@holdfast/base";
import { sparePathOf } from "@holdfast/runtime";
import { spareCopies } from "@holdfast/runtime/node";
import { hasIdentity, restoreRecordName, type DataDirectory } from "../data-directory.ts";
import { isMetadataBackup } from "../restore.ts";
import type { ClusterSettings } from "../settings.ts";
import type { RestoreSource } from "./open-source.ts";

/** The content of `restore.json`, with which a start resumes a restore even without `--restore`. */
export interface RestoreRecord {
  /**
   * During "metadata", the masters' folder is being built, and no role has run yet. During "chunks", the cluster runs and
   * its chunks are being copied back. "incomplete" means that the restore has ended without some chunks.
   */
  readonly stage: "metadata" | "chunks" | "incomplete" | "complete";
  /** This field and the next are absent if the file was damaged. */
  readonly source?: RestoreSource;
  readonly snapshotId?: string;
}

/** A restore from an off-site backup that this start may have to begin or continue. */
export interface OffsiteRestore {
  /** Undefined only with `--abandon-restore`. */
  readonly source: RestoreSource | undefined;
  /** The id, or the beginning of the id, of the snapshot to restore. An empty string means the newest snapshot. */
  readonly snapshot: string;
  /** Whether the data folder has no cluster yet. */
  readonly needsMetadata: boolean;
}

/**
 * Returns the off-site restore that the settings or an interrupted start ask for, or undefined if there is none. Nothing
 * is written. Errors: `notFound`, `precondition` (another snapshot has been restored here).
 */
export async function findOffsiteRestore(
  settings: ClusterSettings,
  dataPath: string,
  callerDirectory: string,
): Promise<OffsiteRestore | undefined> {
  const record = await readRestoreRecord(dataPath);
  const hasRun = existsSync(path.join(dataPath, dataFolderNames.machine));
  const needsMetadata = !hasRun && (!hasIdentity(dataPath) || record?.stage === "metadata");
  if (settings.abandonRestore && needsMetadata)
    throw new HoldfastError(
      "precondition",
      `${dataPath} does not contain a restored cluster, so there is no restore to abandon. Nothing was changed. To start again, empty the folder.`,
    );
  if (settings.abandonRestore) return { source: undefined, snapshot: "", needsMetadata };
  if (settings.restore === "") return record && interruptedRestore(record, needsMetadata);
  const resolve = (file: string): string => file && path.resolve(callerDirectory, file);
  if (isMetadataBackup(resolve(settings.restore))) return undefined;
  const snapshot = settings.restoreSnapshot === "latest" ? "" : settings.restoreSnapshot.toLowerCase();
  if (!needsMetadata && record?.snapshotId?.startsWith(snapshot) === false)
    throw new HoldfastError(
      "precondition",
      `${dataPath} has been restored from the snapshot ${record.snapshotId}. Nothing was changed. To restore the snapshot ${snapshot}, use an empty data folder.`,
    );
  const source = {
    location: isUrl(settings.restore) ? settings.restore : resolve(settings.restore),
    keyFile: resolve(settings.restoreKeyFile),
    credentialsFile: resolve(settings.restoreCredentialsFile),
  };
  // On a machine that has run, this is probably a mistyped metadata backup. Machines with seeds share their settings,
  // however, and only one of them may have the backup's disk.
  if (!needsMetadata && record === undefined && !isUrl(source.location) && settings.seeds.length === 0)
    await (await import("./open-source.ts")).requireBackupIn(source.location);
  return { source, snapshot, needsMetadata };
}

/** Returns the restore that an earlier start left unfinished, if its record still names the source. */
function interruptedRestore(record: RestoreRecord, needsMetadata: boolean): OffsiteRestore | undefined {
  const { stage, source, snapshotId = "" } = record;
  const isUnfinished = stage === "metadata" || stage === "chunks";
  return isUnfinished && source !== undefined ? { source, snapshot: snapshotId, needsMetadata } : undefined;
}

/**
 * Returns the restore if the machine, which now has a cluster, may still have chunks to copy. Throws `precondition` if
 * the machine has created a cluster of its own, because the administrator would otherwise take it for the restored one.
 */
export async function remainingRestore(
  restore: OffsiteRestore,
  { path: dataPath, identity }: DataDirectory,
  report: (line: string) => void,
): Promise<OffsiteRestore | undefined> {
  const record = await readRestoreRecord(dataPath);
  if (record?.stage === "complete") {
    report("The restore into this data folder is already complete, so its settings are ignored. You can remove them.");
    return undefined;
  }
  // A machine that has joined can take over if the restoring machine fails.
  if (record !== undefined || identity.masters === 0 || restore.source === undefined) return restore;
  throw new HoldfastError(
    "precondition",
    `${dataPath} already contains a cluster, which may have been created by a start without --restore. Nothing was changed. To restore an off-site backup, use an empty data folder. To restore a metadata backup, specify the folder that contains metadata.age. Otherwise, start without --restore.`,
  );
}

/** Whether the value of `--restore` is a URL, such as s3://BUCKET, rather than a path. */
export function isUrl(location: string): boolean {
  return /^[a-z][a-z\d+.-]+:\/\//i.test(location);
}

/**
 * Reads `restore.json`, or returns undefined if this machine has never restored an off-site backup. A damaged file counts
 * as a restore that may be unfinished, because the leader knows whether it is.
 */
export async function readRestoreRecord(dataPath: string): Promise<RestoreRecord | undefined> {
  const file = path.join(dataPath, restoreRecordName);
  const text = await readFile(file, "utf8").catch(ignoringCodes("ENOENT", "ENOTDIR"));
  if (text === undefined) return undefined;
  const record = parseObject(text);
  return typeof record?.["stage"] === "string" ? (record as unknown as RestoreRecord) : { stage: "chunks" };
}

/** Durably stores `restore.json`. */
export function writeRestoreRecord(dataPath: string, record: RestoreRecord): Promise<void> {
  return spareCopies.write(path.join(dataPath, restoreRecordName), `${JSON.stringify(record, undefined, 2)}\n`);
}

/** Removes `restore.json` and its spare copy. */
export async function removeRestoreRecord(dataPath: string): Promise<void> {
  const file = path.join(dataPath, restoreRecordName);
  for (const each of [sparePathOf(file), file]) await rm(each, { force: true });
}
