import type { Reason } from "../report.ts";

const problem = (explanation: string) => ({ explanation, isProblem: true }) as const;
const notice = (explanation: string) => ({ explanation });

const explanations = {
  invalidKey: problem(
    "Holdfast can't store these keys, because they are not valid paths. Copy them to other keys on the source, and import again.",
  ),
  keyConflict: problem(
    'These keys collide with other keys. A name can\'t be both a file and a folder, as in "a" and "a/b", and two names can\'t differ only in their Unicode form. Rename one of them on the source.',
  ),
  folderWithContent: problem(
    'These keys end with "/" but have content. Holdfast treats such keys as folders, so copy them to other keys on the source.',
  ),
  changedInHoldfast: problem(
    "These objects were stored, changed or deleted in Holdfast, or imported from another source, and this source has different changes. Holdfast's state was kept. To apply the source's changes, add --overwrite.",
  ),
  changedDuringImport: problem(
    "These keys changed while the import was running. Run the same command again to catch up.",
  ),
  notListed: problem(
    "The source has these objects, but omits them from its listings, so the import could not copy them or check them for changes. To copy their current versions, name them in a file and add --keys FILE.",
  ),
  keyNotFound: problem(
    "These keys are in the file for --keys, but the source has no such objects. Check that each line is a key without the bucket.",
  ),
  listingUnverified: notice(
    'MinIO does not list keys below the name of another object, such as "report/page1.png" if "report" exists or has old versions. The import cannot see such keys in these buckets. Before you retire MinIO, check for them with --keys FILE. See /help/reference/import-report in the web app.',
  ),
  historyNotListed: notice(
    "The source omits these keys from its listings, so the import copies only their current versions.",
  ),
  currentVersionDiffers: problem(
    "The newest version or delete marker of these keys was deleted on the source after it had been imported, so Holdfast shows a different object. Delete that version in Holdfast too.",
  ),
  sizeDiffers: problem(
    "These objects have a different size in Holdfast than on the source. Delete them in Holdfast, and import them again with --overwrite.",
  ),
  laterVersionsWait: problem(
    "The versions after these ones were not imported, because versions can only be added in order. Fix the failure and import again, or add --skip-failed-versions.",
  ),
  tooManyVersions: problem("These keys have more than 10,000 versions. Only the newest 10,000 were imported."),
  settingDenied: problem(
    "The source's access key may not read these settings, so the import may be incomplete. Use a key that can read everything.",
  ),
  removedInHoldfast: notice(
    "These objects, or their newest versions or delete markers, were imported earlier, and were then moved, renamed or deleted in Holdfast. To import them again, add --overwrite.",
  ),
  overwritten: notice(
    "These objects had been changed in Holdfast, and --overwrite has replaced those changes with the source's state.",
  ),
  olderVersionMissing: notice(
    "Some older versions of these keys are missing in Holdfast. They were deleted there or skipped earlier, and can't be added below newer versions.",
  ),
  deletedOnSource: notice(
    "These objects, or some of their versions, were deleted on the source after they had been imported. They are still in Holdfast, so delete them if you no longer need them.",
  ),
  folderHistory: notice(
    "Folders have no versions in Holdfast, so only the current state of these folders was imported.",
  ),
  folderLock: notice("Folders can't be locked in Holdfast, so these folders were imported without their locks."),
  noChecksum: notice(
    "The source has no usable checksum for these objects. They were imported, but only their size could be verified.",
  ),
  etagChanged: notice(
    "The ETags of these objects are not MD5 hashes, usually because the source encrypts them. In Holdfast, their ETag is their MD5.",
  ),
  defaultRetentionApplied: notice(
    "These versions have no active retention on the source. They were imported, and received the bucket's default retention.",
  ),
  versionIds: notice(
    "Version ids can't be imported, so the versions in these buckets have new ids. With --json, the import prints the old and the new id of each version.",
  ),
  bucketPolicy: notice(
    "Policies and ACLs are not imported, so that nothing becomes public by accident. These buckets are private until you share them or make them public.",
  ),
  objectAcl: notice(
    "These objects have an ACL that makes them public or gives other accounts access. They were imported as private objects. If an app links to them, make their bucket or prefix public.",
  ),
  storageClass: notice(
    "These objects have a storage class other than STANDARD. They were imported, and are stored like the other files in their folder.",
  ),
  lifecycleDisabled: notice(
    "The lifecycle rules of these buckets were imported as disabled, so that nothing is deleted by surprise. Review them, and enable them with an S3 client.",
  ),
  notifications: notice("Notifications are not imported. Set up webhooks for these buckets if you need them."),
  encryption: notice(
    "Encryption settings are not imported. Holdfast encrypts whole machines instead, so ask your administrator whether that is turned on.",
  ),
  minioCors: notice(
    "MinIO allows requests from every web page, but Holdfast requires a CORS rule. Add one if browsers use these buckets directly.",
  ),
  unfinishedUploads: notice("These buckets have unfinished multipart uploads, which are not imported."),
  otherSetting: notice("Holdfast does not have these features, so their settings were not imported."),
  settingKept: notice(
    "These settings have other values in Holdfast, or were removed there, so Holdfast's state was kept. To replace them, add --overwrite.",
  ),
  settingUnchecked: notice(
    "The source's access key may not read these settings. Check on the source whether you use them.",
  ),
};

/** The `reason` of an item in the report. docs/reference/import-report.md lists them. */
export type ReasonCode = keyof typeof explanations;

/** The reasons why `import s3` does not carry something over. */
export const reasons = Object.fromEntries(
  Object.entries(explanations).map(([code, reason]) => [code, { code, ...reason }]),
) as Readonly<Record<ReasonCode, Reason>>;
