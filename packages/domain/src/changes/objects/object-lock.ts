/**
 * Decides changes to versioning, retention and legal holds. `s3/objects/judge-object-lock.ts` enforces the resulting
 * protection.
 */
import {
  dayMs,
  isRetentionMode,
  phrase,
  retentionModes,
  roleOf,
  roles,
  s3ClockSkewMsMax,
  type AccountPrincipal,
  type Phrase,
} from "@holdfast/base";
import { readRetentionLimitDays } from "../../cluster/setup/retention-limit.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { dateOf, type BatchTime } from "../../kernel/evolve-context.ts";
import { decided, invalid, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { hasRestrictedBelow, versioningConflict } from "../../tree/access/restrictions.ts";
import {
  defaultDaysOf,
  haveSameDefault,
  versioningIn,
  versioningTable,
  type Versioning,
} from "../../tree/buckets/bucket-versioning.ts";
import { defaultRetention } from "../../tree/buckets/version-protection.ts";
import { entryKind, type ObjectLock } from "../../tree/entries/entry-record.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { noObjectLock } from "./object-access.ts";
import type { StoredItem } from "./object-history.ts";

/** The refusal for a retention or legal hold on a folder. */
export const folderHasNoLock = invalid('A key that ends with "/" is a folder, which has no versions to lock');

/** Returns whether a writer owns a bucket. Only owners may delete versions, bypass a retention or lift a legal hold. */
export function isOwnerOf(bucket: LocatedEntry, { userId }: AccountPrincipal): boolean {
  return roleOf(userId, bucket) === roles.owner;
}

/**
 * Returns a refusal unless the request comes from the folder's owner and uses a key with the Object Lock permission.
 * `operation` is a verb phrase for the error message.
 *
 * Set `isLockedBucket` if the bucket is new or already has Object Lock. A key that covers all of the owner's files then
 * does not need the permission, because S3 tools expect to create and configure their own locked buckets.
 */
export function checkConsent(
  { folder, writer }: { readonly folder: LocatedEntry; readonly writer: AccountPrincipal },
  operation: string,
  { isLockedBucket }: { readonly isLockedBucket: boolean },
): Refused | undefined {
  if (!isOwnerOf(folder, writer))
    return refuse("denied", `Only the owner, or a manager of a team folder, can ${operation}.`);
  if (writer.mayLockObjects === true || (isLockedBucket && writer.folderId === 0)) return undefined;
  return refuse(
    "denied",
    `This S3 key needs the Object Lock permission to ${operation}. Create a key with that permission under Security, or with "holdfast s3 key create NAME --allow-object-lock".`,
  );
}

interface BucketRequest {
  readonly bucket: LocatedEntry;
  readonly writer: AccountPrincipal;
}

const wrongState = (message: Phrase | string) => refuse("precondition", message, "InvalidBucketState");
/** The refusal for changing the versioning of a folder that inherits its settings from a folder above it. */
export const versioningIsInherited = wrongState(
  phrase("A folder above this one has versioning, and its settings also apply here."),
);

/** Changes either the versioning state or the Object Lock settings of a bucket, but never both. */
export function decideSetVersioning(
  tables: TableReader,
  { versioning: wanted = {} }: CommandOf<"setVersioning">,
  { bucket, writer }: BucketRequest,
): DecideResult {
  const { entryId } = bucket;
  const present = versioningIn(tables, entryId);
  if (present !== undefined && present.entryId !== entryId) return versioningIsInherited;
  if (hasRestrictedBelow(tables, entryId)) return versioningConflict;
  if (wanted.hasObjectLock !== true) {
    const isSuspended = wanted.isSuspended === true || undefined;
    if (present?.hasObjectLock !== true) return decided({ kind: "versioningSet", entryId, isSuspended });
    return isSuspended ? wrongState("Versioning can't be suspended in a bucket with Object Lock.") : unchanged;
  }
  if (present === undefined || present.isSuspended === true)
    return wrongState("Enable versioning before you turn on Object Lock.");
  return decideLockSettings(tables, wanted, { bucket, writer });
}

/** Turns on versioning and Object Lock together, for an owner who has just entered their password. */
export function decideEnableObjectLock(
  tables: TableReader,
  command: CommandOf<"enableObjectLock">,
  { bucket, writer }: BucketRequest,
): DecideResult {
  const { entryId, entry, ownerId } = bucket;
  if (!isOwnerOf(bucket, writer))
    return refuse("denied", phrase("Only the owner, or a manager of a team folder, can turn on Object Lock."));
  if (entry.kind !== entryKind.folder || (entry.parentId === 0 && ownerId === writer.userId))
    return invalid(phrase("Object Lock can be turned on only for a folder inside your files. Choose a folder."));
  if ((versioningIn(tables, entryId)?.entryId ?? entryId) !== entryId) return versioningIsInherited;
  if (hasRestrictedBelow(tables, entryId)) return versioningConflict;
  return decideLockSettings(tables, command, { bucket, writer: { ...writer, mayLockObjects: true } });
}

/**
 * Sets a bucket's default retention. Any S3 key may send the current settings again without changing them, because some
 * tools reapply a bucket's whole configuration.
 */
function decideLockSettings(tables: TableReader, wanted: Versioning, { bucket, writer }: BucketRequest): DecideResult {
  const { entryId } = bucket;
  const { defaultMode, defaultDays, defaultYears } = wanted;
  const days = defaultDaysOf(wanted);
  const isValid = defaultMode === undefined ? days === 0 : isRetentionMode(defaultMode) && days >= 1;
  if (!isValid)
    return invalid(
      phrase("A default retention needs the mode GOVERNANCE or COMPLIANCE and a period of at least one day."),
    );
  const stored = tables.get(versioningTable, [entryId]);
  const isLockedBucket = stored?.hasObjectLock === true;
  if (isLockedBucket && haveSameDefault(stored, wanted)) return unchanged;
  const operation = isLockedBucket ? "change a default retention" : "turn on Object Lock for an existing folder";
  return (
    checkConsent({ folder: bucket, writer }, operation, { isLockedBucket }) ??
    checkLimit(tables, days) ??
    decided({ kind: "versioningSet", entryId, hasObjectLock: true, defaultMode, defaultDays, defaultYears })
  );
}

function checkLimit(tables: TableReader, days: number): Refused | undefined {
  const limitDays = readRetentionLimitDays(tables);
  if (days <= limitDays) return undefined;
  return invalid(
    limitDays === 1
      ? phrase(
          "The retention period can be at most 1 day. Choose a shorter period, or ask an administrator to raise the maximum.",
        )
      : phrase(
          "The retention period can be at most {limit} days. Choose a shorter period, or ask an administrator to raise the maximum.",
          { limit: limitDays },
        ),
  );
}

/**
 * Returns a refusal if a requested lock is malformed or ends in the past. A lock that is stricter than the default
 * retention of `folder` must also pass `checkConsent`. `present` is the version's current lock.
 *
 * The administrator's maximum applies to compliance mode, which nobody can undo. A date in governance mode needs the
 * same consent as a legal hold, which has no end at all, and the owner can remove either of them at any time.
 */
export function checkStatedLock(
  tables: TableReader,
  { retentionMode, retainUntilMs, hasLegalHold }: ObjectLock,
  context: { readonly folder: LocatedEntry; readonly writer: AccountPrincipal } & BatchTime,
  present: ObjectLock = {},
): Refused | undefined {
  const { folder, writer } = context;
  const versioning = versioningIn(tables, folder.entryId);
  // If a bucket has Object Lock but no default retention, locks can only be set on individual objects. The owner's keys
  // may then do so without additional consent.
  const isLeftToKeys = versioning?.defaultMode === undefined && isOwnerOf(folder, writer);
  const checkBeyondDefault = (operation: string) =>
    isLeftToKeys ? undefined : checkConsent(context, operation, { isLockedBucket: true });
  const isNewHold = hasLegalHold === true && present.hasLegalHold !== true;
  const holdRefusal = isNewHold ? checkBeyondDefault("set a legal hold") : undefined;
  if (holdRefusal !== undefined) return holdRefusal;
  if (retentionMode === undefined && retainUntilMs === undefined) return undefined;
  if (!isRetentionMode(retentionMode) || retainUntilMs === undefined)
    return invalid("A retention needs the mode GOVERNANCE or COMPLIANCE and a date");
  if (retainUntilMs <= dateOf(context)) return invalid("The retention date must be in the future");
  // A retention is within a lock if it ends no later and its mode is no stricter.
  const isWithin = (lock: ObjectLock) =>
    retainUntilMs <= (lock.retainUntilMs ?? 0) &&
    (retentionMode === retentionModes.governance || lock.retentionMode === retentionModes.compliance);
  if (isWithin(present)) return undefined;
  // Clients compute retention dates with their own clocks.
  const clientAtMs = dateOf(context) + s3ClockSkewMsMax;
  const isConsented = isWithin(defaultRetention(versioning, clientAtMs));
  return (
    (isConsented ? undefined : checkBeyondDefault("lock an object beyond the bucket's default retention")) ??
    (retentionMode === retentionModes.governance ? undefined : checkLimit(tables, (retainUntilMs - clientAtMs) / dayMs))
  );
}

/** Changes either the retention or the legal hold of a version, but never both. */
export function decideSetObjectLock(
  tables: TableReader,
  { lock = {}, bypassesGovernance }: CommandOf<"setObjectLock">,
  context: {
    readonly writer: AccountPrincipal;
    readonly bucket: LocatedEntry;
    readonly found: { readonly item: StoredItem };
  } & BatchTime,
): DecideResult {
  const { writer, bucket, found } = context;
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
    checkStatedLock(tables, lock, { ...context, folder: bucket }, version) ??
    decided({ kind: "versionLockSet", entryId, versionId, retentionMode, retainUntilMs, hasLegalHold, isBypassed })
  );
}
