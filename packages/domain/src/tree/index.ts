export { anyEntry, findFor, isClosed, ownView, topIdOf, viewOf } from "./access/access.ts";
export { linkTable } from "./access/links.ts";
export {
  bucketLinksCounter,
  bucketLinksOf,
  markPublicChild,
  placeInPublicBucket,
  type PlaceInBucket,
} from "./access/public-buckets.ts";
export { allPlaced } from "./access/received-shares.ts";
export { hasRestrictedBelow } from "./access/restrictions.ts";
export { shareCounter, shareTable } from "./access/shares.ts";
export { versioningTable } from "./buckets/bucket-versioning.ts";
export { bucketSettingsTable } from "./buckets/buckets.ts";
export { lifecyclesSet, lifecycleTable } from "./buckets/lifecycles.ts";
export { delayedEndOf, protectionEndOf } from "./buckets/version-protection.ts";
export { childSortKey, nameSortKey } from "./entries/collation.ts";
export { propertiesOf, type DeadProperty } from "./entries/dead-properties.ts";
export { childrenSet, emptiedSet, entryTable, purgingSet, trashSet, versionTable } from "./entries/entries.ts";
export {
  entryKind,
  hasComments,
  isTrashedItself,
  type EntryRecord,
  type ObjectLock,
  type VersionRecord,
} from "./entries/entry-record.ts";
export { etagOf, versionEtag } from "./entries/etags.ts";
export { hasUnmeasuredFolders, heightOf } from "./entries/heights.ts";
export { hiddenAfter, hiddenKeyOf, hiddenKind, type Hidden } from "./entries/hidden-set.ts";
export { memoised } from "./entries/ids.ts";
export { keepBothName } from "./entries/keep-both.ts";
export { ownerOf, resolveOwnerId } from "./entries/new-owners.ts";
export { newRecord } from "./evolve-entries.ts";
export { authorSetter } from "./listings/authors.ts";
export { arrivalInRow, arrivalOf, readWireEntry, unreadableToWire } from "./listings/entry-message.ts";
export { entryDescriber, shownEntry } from "./listings/shown.ts";
export { inboxTable } from "./notifications.ts";
export { childNamed } from "./places/children.ts";
export { locate, locateFolder, ownSharedIds } from "./places/locate.ts";
export { isGone, lineageOf, type NumberedEntry } from "./places/lookup.ts";
export { pathOf, placeOfVersion, type VersionPlace } from "./places/version-place.ts";
export {
  classedFolderIds,
  classNeedOf,
  classNeedOfId,
  folderClassTable,
  formerClassTable,
  ownClassOf,
} from "./storage-classes/folder-classes.ts";
export { metadataBytesOf } from "./usage/account-limits.ts";
export { folderMetadataBytes, rowBytes } from "./usage/metadata-bytes.ts";
export { addAboveFile, addSums, noSums, noteFileSize, sumsOf, visibleSumsOf } from "./usage/sums.ts";
export { isCancelled, unfinishedTable, uploadMetadataTable, uploadTable } from "./usage/upload-tables.ts";
export { folderSumsTable, largeFileBytesMin, largeFilesSet, trashSumsTable, type SumsRecord } from "./usage/usage.ts";
export { evictableSet } from "./versions/eviction-index.ts";
export { dueThinningKeys, thinningSet } from "./versions/thinning-index.ts";
export {
  modificationTime,
  modificationTimeOf,
  readVersion,
  versionsOf,
  versionWithId,
  versionWithin,
} from "./versions/versions.ts";
export { holdsAppData, isAppData } from "./places/app-data.ts";
