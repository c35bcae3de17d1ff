/** Creates, configures and lists S3 buckets, which are ordinary folders. */
import { toBinary } from "@bufbuild/protobuf";
import { isBucketName, must, ok, type AccountPrincipal } from "@holdfast/base";
import { BucketSettingsSchema, type Bucket, type BucketSettings } from "@holdfast/proto/model/v1/objects";
import { messageOf, type PlainOf } from "@holdfast/proto/plain";
import type { BucketFolder, TopFolder } from "../../changes/objects/object-access.ts";
import { checkConsent, versioningIsInherited } from "../../changes/objects/object-lock.ts";
import { checkUnblocking, type Publishing } from "../../changes/objects/publish.ts";
import { decideNewFolder } from "../../changes/saving/store-object.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { Slices } from "../../kernel/feature.ts";
import { decided, queryError, refuse, refuseVerbatim, type Refused } from "../../kernel/refusals.ts";
import { teamOf, teamsSet } from "../../kernel/users.ts";
import { idsIn, orderedRank } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { findFor, isClosed, type Destination, type View } from "../../tree/access/access.ts";
import { hiddenFor, holderOf } from "../../tree/access/held-shares.ts";
import { everHeldTeamFolderIds } from "../../tree/access/share-names.ts";
import { teamBucketName, teamFolderOfBucket } from "../../tree/access/team-buckets.ts";
import { versioningIn } from "../../tree/buckets/bucket-versioning.ts";
import { settingsOf } from "../../tree/buckets/buckets.ts";
import { firstFileKey } from "../../tree/entries/collation.ts";
import { childrenSet, entryKind, entryTable } from "../../tree/entries/entries.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import { childNamed } from "../../tree/places/children.ts";
import { hasTeamFolders } from "../../tree/places/team-folders.ts";

/** The largest number of folders that are listed as buckets. */
export const listedBucketsMax = 10_000;
const settingsBytesMax = 128 * 1024;

/**
 * Creates a bucket. The S3 naming rules apply only to new buckets. An existing folder is a bucket, whatever its name.
 */
export function decideCreateBucket(
  tables: TableReader,
  { bucket, hasObjectLock, settings, isAppData }: CommandOf<"createBucket">,
  { top, target, writer }: { readonly top: TopFolder; readonly target: Destination; readonly writer: AccountPrincipal },
): DecideResult {
  // Check whether the bucket already exists before validating its name, because rclone tries to create its bucket
  // before every upload, and an existing folder may have a name that S3 does not allow.
  const present = childNamed(tables, top.entryId, bucket)?.entry;
  if (bucket === top.ownName || present?.kind === entryKind.folder)
    return refuse("nameTaken", "You already have a bucket with this name.", "BucketAlreadyOwnedByYou");
  if (!isBucketName(bucket))
    return refuse(
      "invalidArgument",
      "A bucket name must have 3 to 63 lower-case letters, digits, dots and hyphens. It must have a letter or digit at each end and next to each dot, and must not be an IP address.",
      "InvalidBucketName",
    );
  if (present !== undefined) return refuse("nameTaken", "A file with this name already exists.", "BucketAlreadyExists");
  const folder = checkNoTeamBucket(tables, writer, bucket) ?? decideNewFolder(tables, target.folder, bucket, {});
  const created = withFirstSettings(isAppData === true ? asAppData(folder) : folder, settings);
  if (!created.ok || hasObjectLock !== true) return created;
  if (versioningIn(tables, top.entryId) !== undefined) return versioningIsInherited;
  const refusal = checkConsent({ folder: target.folder, writer }, "create a bucket with Object Lock", {
    isLockedBucket: true,
  });
  if (refusal !== undefined) return refusal;
  const { events, outcome } = created.value;
  const entryId = must(outcome.entryId, "a folder has an id");
  return ok({ events: [...events, { kind: "versioningSet", entryId, hasObjectLock }], outcome });
}

function asAppData(created: DecideResult): DecideResult {
  if (!created.ok) return created;
  const { events, outcome } = created.value;
  const entryId = must(outcome.entryId, "a folder has an id");
  return ok({ events: [...events, { kind: "appDataSet", entryId, isOn: true }], outcome });
}

/** Adds the tags and the object ownership to a decision that creates a bucket. */
function withFirstSettings(created: DecideResult, settings: PlainOf<BucketSettings> | undefined): DecideResult {
  if (!created.ok || settings === undefined) return created;
  const { events, outcome } = created.value;
  const { tags, objectOwnership } = settings;
  const configured = decideSettings(must(outcome.entryId, "a folder has an id"), { tags, objectOwnership });
  return configured.ok ? ok({ events: [...events, ...configured.value.events], outcome }) : configured;
}

/**
 * Refuses to create a bucket that would hide a team folder. Former members are refused too, because rclone would
 * otherwise create a private bucket and carry on as if it were still writing to the team folder.
 */
function checkNoTeamBucket(tables: TableReader, writer: AccountPrincipal, bucket: string): Refused | undefined {
  const entryId = writer.folderId === 0 ? teamFolderOfBucket(tables, bucket) : undefined;
  if (entryId === undefined) return undefined;
  if (findFor(tables, writer, "read", entryId) !== undefined)
    return refuse("nameTaken", "One of your team folders has this bucket name.", "BucketAlreadyOwnedByYou");
  if (!everHeldTeamFolderIds(tables, holderOf(tables, writer.userId)).includes(entryId)) return undefined;
  return refuse("denied", "This bucket is a team folder of which you are no longer a member. Ask one of its managers.");
}

/** Replaces the settings of a bucket that the command selects, and keeps the others. */
export function decideSetBucketSettings(
  tables: TableReader,
  command: CommandOf<"setBucketSettings">,
  context: Publishing,
): DecideResult {
  const { bucket } = context;
  const stated: Partial<PlainOf<BucketSettings>> = command.settings ?? {};
  const wanted = {
    ...settingsOf(tables, bucket),
    ...(command.replacesTags && { tags: stated.tags ?? [] }),
    ...(command.replacesCorsRules && { corsRules: stated.corsRules ?? [] }),
    ...(command.replacesPublicAccessBlock === true && { publicAccessBlock: stated.publicAccessBlock }),
    ...(command.replacesObjectOwnership === true && { objectOwnership: stated.objectOwnership }),
    ...(command.replacesAcceleration === true && { isAccelerationSuspended: stated.isAccelerationSuspended }),
  };
  return checkUnblocking(tables, wanted, context) ?? decideSettings(bucket.entryId, wanted);
}

/** Replaces all settings of a folder. Errors: `tooLarge`. */
export function decideSettings(entryId: number, wanted: Partial<PlainOf<BucketSettings>>): DecideResult {
  const settings = toBinary(BucketSettingsSchema, messageOf(BucketSettingsSchema, wanted));
  if (settings.length > settingsBytesMax) return refuse("tooLarge", "The bucket configuration is too large.");
  return decided({ kind: "bucketSettingsSet", entryId, settings });
}

/** Describes a folder as a bucket. */
export function bucketOf({ entryId, entry, ownerId }: BucketFolder): PlainOf<Bucket> {
  return { name: entry.name, entryId, ownerId, createdAtMs: entry.createdAtMs };
}

/** An empty list of buckets would make an app that mirrors all of them delete its own copies. */
export const keyFolderGone = refuseVerbatim(
  "denied",
  "The folder of this S3 key has been deleted or is no longer shared with you. Restore the folder, or create another key.",
);

/** Lists the buckets, sorted by name. Throws `denied` if the S3 key's folder is in the trash or no longer shared. */
export function* listBuckets(tables: TableReader, top: TopFolder, view: View): Slices<readonly PlainOf<Bucket>[]> {
  const folder = view.find(top.entryId);
  if (folder === undefined) throw queryError(keyFolderGone.error);
  const children = childrenSet(top.entryId);
  const limit = Math.min(listedBucketsMax, orderedRank(tables, children, firstFileKey));
  const buckets = top.ownName === undefined ? [] : [bucketOf(folder)];
  for (const entryId of firstIds(tables, children, limit)) {
    const entry = must(tables.get(entryTable, [entryId]), "a folder's child exists");
    if (entry.name === top.ownName || isClosed(tables, view.principal, entryId, entry)) continue;
    buckets.push(bucketOf({ entryId, entry, ownerId: folder.ownerId }));
    yield;
  }
  const teams = yield* teamBuckets(tables, view);
  buckets.push(...teams.filter(({ name }) => childNamed(tables, top.entryId, name) === undefined));
  return buckets.sort((one, other) => (one.name < other.name ? -1 : 1));
}

/** Lists the buckets of the team folders that the principal has not hidden. */
export function* teamBuckets(
  tables: TableReader,
  view: Pick<View, "principal"> & { readonly find: (entryId: number) => BucketFolder | undefined },
): Slices<readonly PlainOf<Bucket>[]> {
  const { principal } = view;
  if (principal.kind !== "account" || !hasTeamFolders(tables, principal)) return [];
  const isHidden = hiddenFor(tables, principal.userId);
  const buckets = [];
  for (const teamId of idsIn(tables, teamsSet)) {
    yield;
    const found = view.find(teamOf(tables, teamId)?.rootEntryId ?? 0);
    if (found === undefined || isHidden(found.entryId)) continue;
    buckets.push({ ...bucketOf(found), name: teamBucketName(found.entryId, found.entry.name) });
  }
  return buckets;
}
