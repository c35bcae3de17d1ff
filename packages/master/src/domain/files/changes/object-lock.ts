/** Decisions about versioning, retention and legal holds. What Object Lock refuses says `s3/judge-object-lock.ts`. */
import { roleOf, roles, type AccountPrincipal } from "@holdfast/base";
import { readRetentionLimitDays } from "../../cluster/setup/retention-limit.ts";
import { dayMs } from "../../cluster/setup/trash-retention.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { decided, invalid, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import {
  defaultDaysOf,
  haveSameDefault,
  versioningIn,
  versioningTable,
  type Versioning,
} from "../tree/bucket-versioning.ts";
import { entryKind, type ObjectLock } from "../tree/entry-record.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { defaultRetention } from "../tree/version-protection.ts";
import { noObjectLock } from "./object-access.ts";
import type { StoredItem } from "./object-history.ts";

const modes: ReadonlySet<string | undefined> = new Set(["GOVERNANCE", "COMPLIANCE"]);
/** A client computes a date by its own clock, which S3 allows to be this far off. */
const clockSkewMs = 15 * 60_000;

/** The refusal of a retention or a legal hold for a folder. */
export const folderHasNoLock = invalid('A key that ends with "/" is a folder, which has no versions to lock');

/** Whether a writer is the owner of a bucket. Only they delete versions, bypass a retention or lift a hold. */
export function isOwnerOf(bucket: LocatedEntry, { userId }: AccountPrincipal): boolean {
  return roleOf(userId, bucket) === roles.owner;
}

/**
 * Returns a refusal unless the owner of a folder asks, with a key that has the Object Lock permission. `deed` is a verb
 * phrase for the message. With `isLockedBucket`, the bucket is new or has Object Lock already. A key for all of the owner's
 * files then needs no permission, because S3 tools expect to create and configure their own locked buckets.
 */
export function checkConsent(
  { folder, writer }: { readonly folder: LocatedEntry; readonly writer: AccountPrincipal },
  deed: string,
  { isLockedBucket }: { readonly isLockedBucket: boolean },
): Refused | undefined {
  if (!isOwnerOf(folder, writer)) return onlyOwnerCan(deed);
  if (writer.mayLockObjects === true || (isLockedBucket && writer.folderId === 0)) return undefined;
  return refuse(
    "denied",
    `This S3 key needs the Object Lock permission to ${deed}. Create a key with that permission under Security, or with "holdfast s3-key create NAME --allow-object-lock".`,
  );
}

function onlyOwnerCan(deed: string): Refused {
  return refuse("denied", `Only the owner can ${deed}. In a team folder, its managers can.`);
}

interface BucketRequest {
  readonly bucket: LocatedEntry;
  readonly writer: AccountPrincipal;
}

const wrongState = (message: string) => refuse("precondition", message, "InvalidBucketState");
/** The refusal of settings for a folder that has those of a folder above it. */
export const versioningIsInherited = wrongState(
  "A folder above this bucket has versioning, and its settings hold here too.",
);

/** Sets versioning or Object Lock, and keeps the other. */
export function decideSetVersioning(
  tables: TableReader,
  { versioning: wanted = {} }: CommandOf<"setVersioning">,
  { bucket, writer }: BucketRequest,
): DecideResult {
  const { entryId } = bucket;
  const present = versioningIn(tables, entryId);
  if (present !== undefined && present.entryId !== entryId) return versioningIsInherited;
  if (wanted.hasObjectLock !== true) {
    const isSuspended = wanted.isSuspended === true || undefined;
    if (present?.hasObjectLock !== true) return decided({ kind: "versioningSet", entryId, isSuspended });
    return isSuspended ? wrongState("With Object Lock, versioning can't be suspended.") : unchanged;
  }
  if (present === undefined || present.isSuspended === true)
    return wrongState("Object Lock needs versioning to be enabled.");
  return decideLockSettings(tables, wanted, { bucket, writer });
}

/** Turns on versioning and Object Lock together, for an owner who has just entered their password. */
export function decideEnableObjectLock(
  tables: TableReader,
  command: CommandOf<"enableObjectLock">,
  { bucket, writer }: BucketRequest,
): DecideResult {
  const { entryId, entry, ownerId } = bucket;
  if (!isOwnerOf(bucket, writer)) return onlyOwnerCan("turn on Object Lock");
  if (entry.kind !== entryKind.folder || (entry.parentId === 0 && ownerId === writer.userId))
    return invalid("Object Lock is a setting of one folder. Choose a folder among your files");
  if ((versioningIn(tables, entryId)?.entryId ?? entryId) !== entryId) return versioningIsInherited;
  return decideLockSettings(tables, command, { bucket, writer: { ...writer, mayLockObjects: true } });
}

/** Any key may repeat the present settings, as tools do that apply a whole configuration. */
function decideLockSettings(tables: TableReader, wanted: Versioning, { bucket, writer }: BucketRequest): DecideResult {
  const { entryId } = bucket;
  const { defaultMode, defaultDays, defaultYears } = wanted;
  const days = defaultDaysOf(wanted);
  if (defaultMode === undefined ? days > 0 : !modes.has(defaultMode) || days < 1)
    return invalid("A default retention has the mode GOVERNANCE or COMPLIANCE, and lasts for at least one day");
  const stored = tables.get(versioningTable, [entryId]);
  const isLockedBucket = stored?.hasObjectLock === true;
  if (isLockedBucket && haveSameDefault(stored, wanted)) return unchanged;
  const deed = isLockedBucket ? "change a default retention" : "turn on Object Lock for an existing folder";
  return (
    checkConsent({ folder: bucket, writer }, deed, { isLockedBucket }) ??
    checkLimit(tables, days) ??
    decided({ kind: "versioningSet", entryId, hasObjectLock: true, defaultMode, defaultDays, defaultYears })
  );
}

function checkLimit(tables: TableReader, days: number): Refused | undefined {
  const limitDays = readRetentionLimitDays(tables);
  if (days <= limitDays) return undefined;
  const limit = limitDays === 1 ? "1 day" : `${limitDays} days`;
  return invalid(
    `A retention can last for at most ${limit}. Choose a shorter one, or ask an administrator to raise the maximum`,
  );
}

/**
 * The refusal of a lock that is malformed, over, or longer than the administrator allows; otherwise undefined. Whatever
 * goes beyond the default retention in `folder` needs the owner's consent. `present` is the lock that the version has.
 */
export function checkStatedLock(
  tables: TableReader,
  { retentionMode, retainUntilMs, hasLegalHold }: ObjectLock,
  context: { readonly folder: LocatedEntry; readonly writer: AccountPrincipal; readonly atMs: number },
  present: ObjectLock = {},
): Refused | undefined {
  const { folder, writer, atMs } = context;
  const versioning = versioningIn(tables, folder.entryId);
  // An owner who turned on Object Lock without a default retention has left it to their keys to lock objects.
  const isLeftToKeys = versioning?.defaultMode === undefined && isOwnerOf(folder, writer);
  const checkBeyondDefault = (deed: string) =>
    isLeftToKeys ? undefined : checkConsent(context, deed, { isLockedBucket: true });
  const isNewHold = hasLegalHold === true && present.hasLegalHold !== true;
  const holdRefusal = isNewHold ? checkBeyondDefault("set a legal hold") : undefined;
  if (holdRefusal !== undefined || (retentionMode === undefined && retainUntilMs === undefined)) return holdRefusal;
  if (!modes.has(retentionMode) || retainUntilMs === undefined)
    return invalid("A retention has the mode GOVERNANCE or COMPLIANCE, and a date");
  if (retainUntilMs <= atMs) return invalid("The date of a retention must be in the future");
  const isWithin = (lock: ObjectLock) =>
    retainUntilMs <= (lock.retainUntilMs ?? 0) &&
    (retentionMode === "GOVERNANCE" || lock.retentionMode === "COMPLIANCE");
  if (isWithin(present)) return undefined;
  const clientAtMs = atMs + clockSkewMs;
  const isConsented = isWithin(defaultRetention(versioning, clientAtMs));
  return (
    (isConsented ? undefined : checkBeyondDefault("lock an object beyond the bucket's default retention")) ??
    checkLimit(tables, (retainUntilMs - clientAtMs) / dayMs)
  );
}

/** Sets the retention or the legal hold of a version, and keeps the other. */
export function decideSetObjectLock(
  tables: TableReader,
  { lock = {}, bypassesGovernance }: CommandOf<"setObjectLock">,
  context: {
    readonly writer: AccountPrincipal;
    readonly bucket: LocatedEntry;
    readonly found: { readonly item: StoredItem };
    readonly atMs: number;
  },
): DecideResult {
  const { writer, bucket, found, atMs } = context;
  if (versioningIn(tables, bucket.entryId)?.hasObjectLock !== true) return noObjectLock;
  const { version } = found.item;
  if (version === undefined) return folderHasNoLock;
  if (version.hasLegalHold === true && lock.hasLegalHold === false && !isOwnerOf(bucket, writer))
    return refuse("denied", "Only the owner can lift a legal hold.");
  const { entryId, versionId } = version;
  const { retentionMode, retainUntilMs } = lock.hasLegalHold === undefined ? lock : version;
  const { hasLegalHold = version.hasLegalHold } = lock;
  const isBypassed = (bypassesGovernance && isOwnerOf(bucket, writer)) || undefined;
  return (
    checkStatedLock(tables, lock, { folder: bucket, writer, atMs }, version) ??
    decided({ kind: "versionLockSet", entryId, versionId, retentionMode, retainUntilMs, hasLegalHold, isBypassed })
  );
}
