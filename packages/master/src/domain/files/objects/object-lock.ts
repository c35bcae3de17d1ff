/** Decisions about versioning, retention and legal holds. What Object Lock refuses says `versioning/judge.ts`. */
import { roleOf, roles, type AccountPrincipal } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import { decided, invalid, refuse, type Refused } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import type { ObjectLock } from "../entries/entry-record.ts";
import type { LocatedEntry } from "../entries/locate.ts";
import { versioningIn } from "../versioning/state.ts";
import { noObjectLock, refuseFor } from "./access.ts";
import type { StoredItem } from "./history.ts";

const modes: ReadonlySet<string | undefined> = new Set(["GOVERNANCE", "COMPLIANCE"]);
const defaultDaysMax = 36_525;
/** The last time with a year of four digits. */
const retainUntilMsMax = 253_402_300_799_999;

/** The refusal of a retention or a legal hold for a folder. */
export const folderHasNoLock = invalid('A key that ends with "/" is a folder, which has no versions to lock');

/** Whether a writer is the owner of a bucket. Only they delete versions, bypass a retention or lift a hold. */
export function isOwnerOf(bucket: LocatedEntry, { userId }: AccountPrincipal): boolean {
  return roleOf(userId, bucket) === roles.owner;
}

/** Sets versioning or Object Lock, and keeps the other. */
export function decideSetVersioning(
  tables: TableReader,
  { versioning: wanted = {} }: CommandOf<"setVersioning">,
  { bucket: { entryId } }: { readonly bucket: LocatedEntry },
): DecideResult {
  const wrongState = (message: string) => refuseFor("precondition", "InvalidBucketState", message);
  const present = versioningIn(tables, entryId);
  if (present !== undefined && present.entryId !== entryId)
    return wrongState("A folder above this bucket has versioning, and its settings hold here too.");
  if (wanted.hasObjectLock !== true) {
    const isSuspended = wanted.isSuspended === true || undefined;
    if (isSuspended && present?.hasObjectLock === true)
      return wrongState("With Object Lock, versioning can't be suspended.");
    return decided({ kind: "versioningSet", ...present, entryId, isSuspended });
  }
  if (present === undefined || present.isSuspended === true)
    return wrongState("Object Lock needs versioning to be enabled.");
  const { defaultMode, defaultDays, defaultYears } = wanted;
  const days = (defaultDays ?? 0) + 365 * (defaultYears ?? 0);
  if (defaultMode === undefined ? days > 0 : !modes.has(defaultMode) || days < 1 || days > defaultDaysMax)
    return invalid("A default retention has a mode, and lasts from one day to 100 years");
  return decided({ kind: "versioningSet", entryId, hasObjectLock: true, defaultMode, defaultDays, defaultYears });
}

/** The refusal of a retention that is malformed or over; otherwise undefined. */
export function checkStatedLock({ retentionMode, retainUntilMs }: ObjectLock, atMs: number): Refused | undefined {
  if (retentionMode === undefined && retainUntilMs === undefined) return undefined;
  if (!modes.has(retentionMode) || retainUntilMs === undefined || retainUntilMs > retainUntilMsMax)
    return invalid("A retention has the mode GOVERNANCE or COMPLIANCE, and a date");
  return retainUntilMs > atMs ? undefined : invalid("The date of a retention must be in the future");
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
    checkStatedLock(lock, atMs) ??
    decided({ kind: "versionLockSet", entryId, versionId, retentionMode, retainUntilMs, hasLegalHold, isBypassed })
  );
}
