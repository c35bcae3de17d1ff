/** From the name of a bucket and a key to an entry. */
import { checkKey, checkName, keyNames, normaliseName, ok, type Action } from "@holdfast/base";
import type { Resource } from "../../kernel/feature.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { ownAccount } from "../../kernel/resources.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { aliveEntry, destination, type Destination } from "../tree/access.ts";
import { versioningIn } from "../tree/bucket-versioning.ts";
import { childNamed } from "../tree/children.ts";
import { entryKind, entryTable } from "../tree/entries.ts";
import type { EntryRecord } from "../tree/entry-record.ts";
import type { LocatedEntry } from "../tree/locate.ts";

/** Names an object. */
interface ObjectName {
  readonly bucket: string;
  readonly key: string;
  readonly lock?: object | undefined;
}

/** An entry with its id. */
export type Child = Pick<LocatedEntry, "entryId" | "entry">;

/** The refusal when there is no object at a key. */
export const noSuchKey = refuse("notFound", "The key does not exist.", "NoSuchKey");
/** The refusal of a retention or a legal hold in a bucket that can't have any. */
export const noObjectLock = refuse("invalidArgument", "The bucket does not have Object Lock.", "InvalidRequest");
const noSuchBucket = refuse("notFound", "The bucket does not exist.", "NoSuchBucket");

/** The folder whose folders are an account's buckets. `ownName` is set if it is a bucket itself. */
export interface TopFolder {
  readonly entryId: number;
  readonly ownName: string | undefined;
}

/** See `TopFolder`. Errors: `denied` (no account). */
export const topFolder: Resource<TopFolder> = (tables, principal) => {
  const account = ownAccount(tables, principal);
  if (!account.ok) return account;
  const { userId, folderId } = account.value;
  if (folderId !== 0) return ok({ entryId: folderId, ownName: tables.get(entryTable, [folderId])?.name || undefined });
  return ok({ entryId: tables.get(usersTable, [userId])?.rootEntryId ?? 0, ownName: undefined });
};

/** A bucket to which the principal may do this. Errors: those of `topFolder`, `notFound`, `denied`. */
export function bucketNamed(action: Action, bucket: string): Resource<LocatedEntry> {
  return (tables, principal) => {
    const top = topFolder(tables, principal);
    if (!top.ok) return top;
    const name = normaliseName(bucket);
    if (checkName(name) !== undefined) return noSuchBucket;
    const { entryId: topId, ownName } = top.value;
    const entryId = name === ownName ? topId : childNamed(tables, topId, name)?.entryId;
    if (entryId === undefined) return noSuchBucket;
    const found = aliveEntry(action, entryId)(tables, principal);
    if (!found.ok) return found.error.kind === "notFound" ? noSuchBucket : found;
    return found.value.entry.kind === entryKind.folder ? found : noSuchBucket;
  };
}

/** How far a key leads. */
interface KeyPath {
  /** The last folder on the way to its last name. */
  readonly folderId: number;
  /** The names from there on, as the key spells them. */
  readonly names: readonly string[];
  /** What has the first of these names. */
  readonly child: Child | undefined;
}

function followKey(tables: TableReader, bucketId: number, key: string): KeyPath {
  const names = keyNames(key);
  for (let depth = 0, folderId = bucketId; ; depth++) {
    const spelled = names[depth] ?? "";
    const name = normaliseName(spelled);
    const child = checkName(name) === undefined ? childNamed(tables, folderId, name) : undefined;
    if (depth === names.length - 1 || child?.entry.kind !== entryKind.folder || spellingOf(child.entry) !== spelled)
      return { folderId, names: names.slice(depth), child };
    folderId = child.entryId;
  }
}

function spellingOf({ name, spelling = name }: EntryRecord): string {
  return spelling;
}

/** The object at a key: a file, or a kept folder if the key ends with "/". */
export function objectAt(tables: TableReader, bucketId: number, key: string): Child | undefined {
  const { names, child } = followKey(tables, bucketId, key);
  if (child === undefined || names.length > 1 || spellingOf(child.entry) !== names[0]) return undefined;
  const { kind, isImplied = false } = child.entry;
  return (kind === entryKind.folder) === key.endsWith("/") && !isImplied ? child : undefined;
}

/** The last folder on the way to a key, and those that are missing below it. Undefined if a name is taken. */
export function freeWayTo(tables: TableReader, bucketId: number, key: string) {
  const { folderId, names, child } = followKey(tables, bucketId, key);
  return child === undefined ? { folderId, missingNames: names.slice(0, -1) } : undefined;
}

/** Where an object goes. `missingNames` are spelled as in the key, and `fileName` is in NFC. */
function objectDestination({ bucket, key, lock }: ObjectName): Resource<Destination> {
  return (tables, principal) => {
    // A lock binds the owner, so an editor may not set one.
    const found = bucketNamed(lock === undefined ? "read" : "share", bucket)(tables, principal);
    if (!found.ok) return found;
    if (lock !== undefined && versioningIn(tables, found.value.entryId)?.hasObjectLock !== true) return noObjectLock;
    const malformed = checkKey(key);
    if (malformed !== undefined) return refuse("invalidArgument", `${malformed.message}.`, malformed.reason);
    const path = followKey(tables, found.value.entryId, key);
    const target = destination(path.folderId)(tables, principal);
    if (!target.ok) return target;
    const missingNames = path.names.slice(0, -1);
    const fileName = normaliseName(path.names.at(-1) ?? "");
    return checkWay(path, key) ?? ok({ folder: target.value.folder, missingNames, fileName });
  };
}

function checkWay({ names, child }: KeyPath, key: string): Refused | undefined {
  if (child === undefined) return undefined;
  const { name, kind } = child.entry;
  if (spellingOf(child.entry) !== names[0])
    return refuse("nameTaken", `"${name}" exists with another Unicode spelling.`, "KeySpellingConflict");
  const needsFolder = names.length > 1 || key.endsWith("/");
  if (needsFolder === (kind === entryKind.folder)) return undefined;
  return needsFolder
    ? refuse("nameTaken", `"${name}" is a file, so no key can be below it.`, "ObjectParentIsFile")
    : refuse("nameTaken", `"${name}" is a folder, so it can't be a file too.`, "ExistingObjectIsDirectory");
}

/** The `access` of a command that uses `decideStoreObject`. Errors: those of `bucketNamed`, `invalidArgument`, `nameTaken`. */
export function accessToPut(object: ObjectName) {
  return { writer: ownAccount, target: objectDestination(object) };
}

/** As `accessToPut`, but the target is the bucket: the folders of a key may come and go during a long upload. */
export function accessToUpload(object: ObjectName) {
  const target: Resource<Destination> = (tables, principal) => {
    const place = objectDestination(object)(tables, principal);
    if (!place.ok) return place;
    const bucket = bucketNamed("add", object.bucket)(tables, principal);
    return bucket.ok ? ok({ ...place.value, folder: bucket.value, missingNames: [] }) : bucket;
  };
  return { writer: ownAccount, target };
}
