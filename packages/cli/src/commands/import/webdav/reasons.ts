import type { Reason } from "../report.ts";

const explanations = {
  sharedWithAccount:
    "Other people shared these items with the account, or they are team folders. Their owners should import them. To import your own copy, add --include-shared.",
  externalStorage:
    "These folders are on external storage. To import them, add --include-shared, or copy them from that storage directly.",
  space: "These spaces are not part of the personal files. To import one, run this command with the URL that is shown.",
  endToEndEncrypted:
    "These folders are end-to-end encrypted, so the server cannot provide their files. Sync them with the desktop app, and upload them with `holdfast put -r`.",
  share: "These items were shared with other people. The items were imported, but you need to share them again.",
  publicLink: "These items had public links. The items were imported, but you need to create new links.",
  comments: "The comments on these items were not imported.",
  tags: "The tags of these items were not imported.",
  trash: "The trash was not imported. To keep an item, restore it on the source and run the import again.",
  otherData:
    "Calendars, contacts, the activity log and the data of other apps are not imported. Neither are system tags, which some servers do not list with the files.",
  olderVersions: "Some older versions of these files were not imported.",
  unpinned: "A version of each of these files was imported without its pin and name, so Holdfast may delete it later.",
  renamed: "Holdfast cannot store these names, so the items were imported under the names that are shown.",
  deletedOnSource:
    "These items were imported earlier, and were then moved, renamed or deleted on the source. They are still in Holdfast, so delete them if you no longer need them.",
  overwritten:
    "These files had other content in Holdfast. Because of --overwrite, that content is now an older version.",
  removedInHoldfast:
    "These items were imported earlier, and were then moved, renamed or deleted in Holdfast. To import them again, add --overwrite.",
} as const;

const problemExplanations = {
  conflict:
    "These files have different content in Holdfast, or were removed there, so Holdfast was left as it is. To store the source's content as the newest version, add --overwrite.",
  kindConflict:
    "Each of these names is a file on one side and a folder on the other. Rename the item in Holdfast, and run the import again.",
  reservedName:
    "Holdfast uses these names for other people's folders, so nothing was imported into them. Import each of them into another folder with --from.",
  unreadableVersion: "These older versions could not be read from the source. A later run will not try them again.",
  versionsOverQuota:
    "Holdfast deleted some imported older versions of these files again, usually to stay within the storage quota. To keep them, ask for a larger quota, delete the files in Holdfast, and run the import again with --overwrite.",
  outsideFolder: "The listings of these folders contain items that are not inside them. Those items were ignored.",
  loop: "These folders contain themselves, probably through a symbolic link, or are nested more deeply than Holdfast allows.",
  starLimit: "These favourites did not become stars, because the account already has the maximum number of stars.",
} as const;

/** The name of a reason. docs/reference/import-report.md lists them all. */
type ReasonCode = keyof typeof explanations | keyof typeof problemExplanations;

/** The reasons why a WebDAV import leaves something behind. */
export const reasons = Object.fromEntries([
  ...Object.entries(explanations).map(([code, explanation]) => [code, { code, explanation }]),
  ...Object.entries(problemExplanations).map(([code, explanation]) => [code, { code, explanation, isProblem: true }]),
]) as Readonly<Record<ReasonCode, Reason>>;
