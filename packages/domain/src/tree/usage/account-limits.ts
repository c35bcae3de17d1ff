import { distinctBytesFormat, phrase, refused, type Phrase } from "@holdfast/base";
import { isGuest } from "../../kernel/guests.ts";
import { refuseVerbatim, type Refused } from "../../kernel/refusals.ts";
import { readCounter } from "../../kernel/state.ts";
import { usersTable, type UserRecord } from "../../kernel/users.ts";
import { orderedCount } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { commentUsageOf } from "../entries/comments.ts";
import { placeCountOf } from "../places/places.ts";
import { uploadExpirySet, uploadMetadataTable, uploadsOfUserSet } from "./upload-tables.ts";
import { folderSumsTable, trashSumsTable } from "./usage.ts";

/**
 * By default, an account may have one file or folder per kB of quota, subject to the minimum and maximum given here.
 * The limit exists because an empty file uses no quota but still takes up space on every master.
 */
const defaultEntries = { quotaBytesEach: 1000, min: 1000, max: 5_000_000 } as const;
/** An account may store 1 kB of metadata for each item that its limit allows, and at least 1 MB in total. */
const metadataAllowance = { bytesEach: 1000, bytesMin: 1_000_000, bytesMax: 2 ** 52 } as const;
/**
 * An owner's own moves are refused only at this number of former places. It leaves room to rewind the whole account and
 * to undo that rewind after apps and collaborators have used up their allowance.
 */
const ownerPlaces = { perEntry: 4, min: 100_000 } as const;
const defaultUploadsMax = 1000;
/**
 * Any user can create guests, so their limits are low. A guest owns no entries, but the number of entries sets the
 * metadata allowance, which must be enough for an upload with the largest number of parts.
 */
const guestDefaults = { entriesMax: 6000, uploadsMax: 100 } as const;
/** If the cluster has this many unfinished uploads or more, each account is limited to `assuredUploads`. */
export const clusterUploadsMax = 100_000;
const assuredUploads = 16;

/** See `holdfast.master.v1.AccountLimits`. */
export interface AccountLimits {
  readonly entryCount: number;
  readonly entriesMax: number;
  readonly uploadCount: number;
  readonly uploadsMax: number;
  readonly metadataBytes: number;
  readonly metadataBytesMax: number;
}

/** Returns an account's usage and limits. It takes a few reads, regardless of the size of the account. */
export function limitsOf(tables: TableReader, userId: number, user: UserRecord): AccountLimits {
  return {
    entryCount: entryCountOf(tables, userId, user),
    entriesMax: entriesMaxOf(user),
    uploadCount: orderedCount(tables, uploadsOfUserSet(userId)),
    uploadsMax: uploadsMaxOf(user),
    metadataBytes: metadataBytesOf(tables, userId),
    metadataBytesMax: metadataBytesMaxOf(user),
  };
}

/** Returns a refusal if `moreCount` additional files and folders would exceed an account's limit. */
export function checkEntryLimit(tables: TableReader, userId: number, moreCount: number): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined) return undefined;
  const entriesMax = entriesMaxOf(user);
  // An account cannot have more entries than the number of ids that the cluster has issued. If that number is within
  // the limit, there is no need to count the account's entries.
  if (readCounter(tables, "id:entry") + moreCount <= entriesMax) return undefined;
  const entryCount = entryCountOf(tables, userId, user);
  if (entryCount + moreCount <= entriesMax) return undefined;
  const limit = { limit: entriesMax, count: entryCount, needed: moreCount };
  return refuseOverLimit(
    userId,
    moreCount === 1
      ? phrase(
          "This account has reached its limit of {limit} files and folders, including those in the trash. Nothing was added. Delete some items and empty the trash, or ask an administrator for a higher limit.",
          limit,
        )
      : phrase(
          "This would add {needed} files and folders, but the account already has {count} and its limit is {limit}, including those in the trash. Nothing was added. Delete some items and empty the trash, or ask an administrator for a higher limit.",
          limit,
        ),
  );
}

/**
 * Returns a refusal if an account's history has no room for another move. `isRestricted` is set for a restricted app
 * password or a collaborator, for whom former places count towards the account's limit on files and folders.
 */
export function checkPlaceLimit(tables: TableReader, userId: number, isRestricted: boolean): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined) return undefined;
  const [placeCount, entriesMax] = [placeCountOf(tables, userId), entriesMaxOf(user)];
  if (placeCount >= placesMaxOf(user))
    return refuseOverLimit(
      userId,
      phrase(
        "The history of this account is full, because its items were moved, renamed or deleted {count} times in the last 30 days. Nothing was changed. Try again when older changes have expired, or ask an administrator for a higher limit of files and folders.",
        { count: placeCount },
      ),
    );
  // As in `checkEntryLimit`, the number of issued ids often shows that there is no need to count the entries.
  if (!isRestricted || readCounter(tables, "id:entry") + placeCount < entriesMax) return undefined;
  if (entryCountOf(tables, userId, user) + placeCount < entriesMax) return undefined;
  return refuseOverLimit(
    userId,
    phrase(
      "This app can't move or rename more items, because the account's files, folders and recent moves have reached its limit of {limit}. Nothing was changed. Use the web app instead, or ask an administrator for a higher limit.",
      { limit: entriesMax },
    ),
  );
}

/** Returns how many former places an account may have. */
export function placesMaxOf(user: UserRecord): number {
  return Math.max(ownerPlaces.min, ownerPlaces.perEntry * entriesMaxOf(user));
}

/** Refuses a command with a message that states an account's limits. `refusalFor` hides the message from other people. */
export function refuseOverLimit(accountId: number, message: Phrase | string): Refused {
  return refused({ ...refuseVerbatim("quotaExceeded", message).error, accountId });
}

/**
 * Returns a refusal if a bucket cannot take another delete marker. `hiddenCount` is the number of delete markers and
 * hidden files in the bucket. These do not count towards the account's limit on files and folders.
 */
export function checkMarkerLimit(tables: TableReader, userId: number, hiddenCount: number): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined || hiddenCount < entriesMaxOf(user)) return undefined;
  return refuseOverLimit(
    userId,
    `This bucket has reached its limit of ${entriesMaxOf(user)} delete markers and deleted objects. Nothing was deleted. Delete some of them by their version ids, or ask an administrator for a higher limit.`,
  );
}

/** Returns a refusal if `moreBytes` of additional metadata would exceed an account's metadata limit. */
export function checkMetadataLimit(tables: TableReader, userId: number, moreBytes: number): Refused | undefined {
  const user = moreBytes > 0 ? tables.get(usersTable, [userId]) : undefined;
  if (user === undefined) return undefined;
  const [usedBytes, bytesMax] = [metadataBytesOf(tables, userId), metadataBytesMaxOf(user)];
  if (usedBytes + moreBytes <= bytesMax) return undefined;
  const format = distinctBytesFormat([moreBytes, usedBytes, bytesMax]);
  return refuseOverLimit(
    userId,
    phrase(
      'This needs {needed} of metadata, but the account already uses {used} of its {limit}. Nothing was changed. Metadata includes custom properties, S3 tags, older versions, shares, links and comments. To see what uses it, open the Storage page or run "holdfast metadata ls". An administrator can also raise the limit of files and folders, which allows more metadata.',
      { needed: format(moreBytes), used: format(usedBytes), limit: format(bytesMax) },
    ),
  );
}

/** Returns a refusal if an account's unfinished uploads have reached their metadata limit. */
export function checkUploadMetadata(tables: TableReader, userId: number): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  const heldBytes = tables.get(uploadMetadataTable, [userId])?.bytes ?? 0;
  if (user === undefined || heldBytes < metadataBytesMaxOf(user)) return undefined;
  return refuseVerbatim(
    "quotaExceeded",
    phrase(
      'The unfinished uploads of this account have too many parts or too much metadata, so this upload was not stored. Use larger parts, or cancel some uploads on the Storage page or with "holdfast jobs ls upload" and "holdfast jobs cancel upload".',
    ),
  );
}

/** Returns a refusal if an account cannot start another upload in parts. */
export function checkUploadLimit(tables: TableReader, userId: number): Refused | undefined {
  const user = tables.get(usersTable, [userId]);
  if (user === undefined) return undefined;
  const { uploadCount, uploadsMax } = limitsOf(tables, userId, user);
  const isCrowded = uploadCount >= assuredUploads && orderedCount(tables, uploadExpirySet) >= clusterUploadsMax;
  if (uploadCount < uploadsMax && !isCrowded) return checkUploadMetadata(tables, userId);
  return refuseVerbatim(
    "quotaExceeded",
    uploadCount < uploadsMax
      ? phrase(
          'The upload was not started because the cluster has too many unfinished uploads. This account has {count} of them. Cancel some on the Storage page or with "holdfast jobs ls upload" and "holdfast jobs cancel upload".',
          { count: uploadCount },
        )
      : phrase(
          'The upload was not started because this account has reached its limit of unfinished uploads ({limit}). Cancel some on the Storage page or with "holdfast jobs ls upload" and "holdfast jobs cancel upload".',
          { limit: uploadsMax },
        ),
  );
}

/** Returns how many unfinished uploads an account may have. Uploads through its links are counted separately. */
export function uploadsMaxOf(user: UserRecord): number {
  return user.uploadsMax || (isGuest(user) ? guestDefaults.uploadsMax : defaultUploadsMax);
}

/** Returns how many files and folders an account may have. */
export function entriesMaxOf(user: UserRecord): number {
  const { entriesMax, quotaBytes } = user;
  if (entriesMax > 0) return entriesMax;
  if (isGuest(user)) return guestDefaults.entriesMax;
  const { quotaBytesEach, min, max } = defaultEntries;
  return quotaBytes === 0 ? max : Math.min(max, Math.max(min, Math.floor(quotaBytes / quotaBytesEach)));
}

/**
 * Returns how many bytes of metadata an account may have. Its unfinished uploads have a separate limit of the same
 * size.
 */
export function metadataBytesMaxOf(user: UserRecord): number {
  const { bytesEach, bytesMin, bytesMax } = metadataAllowance;
  return Math.max(bytesMin, Math.min(entriesMaxOf(user) * bytesEach, bytesMax));
}

/** Returns the total metadata size of an account's files and folders, including those in the trash, and of its comments. */
export function metadataBytesOf(tables: TableReader, userId: number): number {
  const rootId = tables.get(usersTable, [userId])?.rootEntryId ?? 0;
  const inFolders = tables.get(folderSumsTable, [rootId])?.metadataBytes ?? 0;
  const inTrash = tables.get(trashSumsTable, [userId])?.metadataBytes ?? 0;
  return inFolders + inTrash + commentUsageOf(tables, userId).bytes;
}

function entryCountOf(tables: TableReader, userId: number, { rootEntryId }: UserRecord): number {
  const sums = [tables.get(folderSumsTable, [rootEntryId]), tables.get(trashSumsTable, [userId])];
  return sums.reduce((count, one) => count + (one === undefined ? 0 : one.fileCount + one.folderCount), 0);
}
