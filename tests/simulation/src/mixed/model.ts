/** What the folders of a mixed run must contain, and who may use them. It follows the documentation, and shares no code with the masters. */
import { createHash } from "node:crypto";
import { dayMs, must } from "@holdfast/base";

/** Nothing is ever shared with the administrator. */
export const names = ["owner", "ann", "bob", "administrator"] as const;
export type Name = (typeof names)[number];

export interface ModelFolder {
  readonly id: bigint;
  /** The path without its first slash. The top folder is also an S3 bucket. */
  readonly path: string;
  isRestricted: boolean;
  shares: Partial<Record<Name, "viewer" | "editor">>;
}

export interface ModelVersion {
  readonly id: bigint;
  readonly digest: string;
  /** The date just before the version was sent, and the date at which it was acknowledged. */
  readonly sentAtMs: number;
  readonly storedAtMs: number;
  readonly isFromS3: boolean;
  /** The end of its Object Lock, or 0. */
  readonly retainUntilMs: number;
}

export interface ModelFile {
  readonly id: bigint;
  readonly name: string;
  folderPath: string;
  /** Oldest first. */
  versions: ModelVersion[];
  /** A hidden file is behind a delete marker. */
  state: "live" | "trashed" | "hidden";
  hiddenAtMs?: number;
  /** A manual lock has no token. */
  lock?: { readonly holder: Name; readonly token?: string; readonly isOffice?: boolean } | undefined;
  /** The people who lost access while they held a lock. Such a lock applies again if they regain access soon enough. */
  formerHolders?: readonly Name[];
}

/** Plain data, so that a copy can describe a snapshot. */
export interface Model {
  folders: ModelFolder[];
  files: ModelFile[];
}

/** The bucket with versioning, Object Lock and lifecycle rules. */
export const versionedBucket = "records";
/** Objects with this prefix expire after a day. So do all older versions that were stored through S3. */
export const expiringPrefix = "tmp-";

/** Returns the digest by which the model identifies content. */
export function contentDigestOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex").slice(0, 16);
}

/** Returns a folder that must exist. */
export function folderAt({ folders }: Model, path: string): ModelFolder {
  return must(
    folders.find((folder) => folder.path === path),
    "the model has the folder",
  );
}

/** Returns the newest version of a file. */
export function currentOf({ versions }: ModelFile): ModelVersion {
  return must(versions.at(-1), "a file has a version");
}

/** Returns a file's path without its first slash. */
export function pathOf({ folderPath, name }: Pick<ModelFile, "folderPath" | "name">): string {
  return `${folderPath}/${name}`;
}

/** Whether a path is a folder itself, or is inside it. */
export function isWithin(path: string, folderPath: string): boolean {
  return `${path}/`.startsWith(`${folderPath}/`);
}

/** Returns a person's roles in a folder. Shares from above stop at a restricted folder. */
function rolesIn(model: Model, name: Name, path: string): readonly string[] {
  if (name === "owner") return ["editor"];
  const { shares, isRestricted } = folderAt(model, path);
  const parentPath = path.split("/").slice(0, -1).join("/");
  return [shares[name] ?? [], isRestricted || parentPath === "" ? [] : rolesIn(model, name, parentPath)].flat();
}

/** Whether a person may read the current content of a folder's files. */
export function mayRead(model: Model, name: Name, folderPath: string): boolean {
  return rolesIn(model, name, folderPath).length > 0;
}

/** Whether a person may change a folder's files, and read their older versions. */
export function mayEdit(model: Model, name: Name, folderPath: string): boolean {
  return rolesIn(model, name, folderPath).includes("editor");
}

/** Whether a person may change a file without presenting a lock's token. */
export function mayChange(model: Model, name: Name, { folderPath, lock }: ModelFile): boolean {
  return mayEdit(model, name, folderPath) && (lock === undefined || (lock.token === undefined && lock.holder === name));
}

/** Whether the lifecycle rules select a file's current version, now or later. */
export function isExpiring({ folderPath, name }: ModelFile): boolean {
  return folderPath === versionedBucket && name.startsWith(expiringPrefix);
}

/** Whether the lifecycle rules may have put a delete marker on a file. They skip locked files. */
export function mayHaveExpired(file: ModelFile, nowMs: number): boolean {
  return isExpiring(file) && file.lock === undefined && nowMs >= dayAfter(currentOf(file).sentAtMs);
}

/** Whether the lifecycle rules may have deleted a version. */
export function mayBeDeleted(file: ModelFile, version: ModelVersion, nowMs: number): boolean {
  if (file.folderPath !== versionedBucket || !version.isFromS3 || nowMs < version.retainUntilMs) return false;
  const next = file.versions[file.versions.indexOf(version) + 1];
  const replacedAtMs = next?.sentAtMs ?? file.hiddenAtMs ?? (isExpiring(file) ? dayAfter(version.sentAtMs) : Infinity);
  return nowMs >= dayAfter(replacedAtMs);
}

/** Adds a day, and rounds up to midnight UTC as Amazon S3 does. */
function dayAfter(dateMs: number): number {
  return (Math.ceil(dateMs / dayMs) + 1) * dayMs;
}
