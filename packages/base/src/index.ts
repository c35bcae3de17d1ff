export {
  acceptsUploads,
  asAccount,
  judgeAccess,
  linkGoneMessage,
  linkSuspendedMessage,
  mayUseOwn,
  roleName,
  roleOf,
  roles,
  higherRole,
  includesRole,
  isGrantableRole,
  inheritedPath,
  reachesEntry,
  restrictionMark,
  sharesAlong,
  sharedWithMeId,
  sharedWithMeName,
  isVirtualFolder,
  teamFoldersId,
  teamFoldersName,
} from "./access.ts";
export type { AccessTarget, AccountPrincipal, Action, HeldShare, LinkPrincipal, Principal } from "./access.ts";
export { accessRequestLimits, itemPath } from "./access-requests.ts";
export { brandingLimits, logoTooLargeMessage } from "./branding.ts";
export { appPasswordIdOf, formatCredentialId, parseCredentialId, type Confirmable } from "./formats/credential-id.ts";
export {
  areEncryptionKeys,
  dataFolderNames,
  masterFolderNames,
  masterFolderPattern,
  metadataBackupName,
  backupBlocksName,
  nodeFolderNames,
  roleCertificateName,
  roleFolderPattern,
  runFolderNames,
  unknownArchivedVersionId,
} from "./formats/data-folder.ts";
export {
  dataFormat,
  formatProjectionsPointer,
  oldestDataFormat,
  parseProjectionsPointer,
  projectionsSlots,
  type ProjectionsPointer,
} from "./formats/data-format.ts";
export { auditActions, auditFileName, auditFilePattern } from "./formats/audit-log.ts";
export type { AuditAction, AuditDetails, AuditLine } from "./formats/audit-log.ts";
export { clientHeader } from "./formats/client-header.ts";
export { gatewaysHeader } from "./formats/gateways-header.ts";
export type {
  EncryptResult,
  InitResult,
  MachineAwaitingUnlock,
  MasterKnowledge,
  RestoreReport,
  RestoreRequest,
  RestoreStart,
  UnlockReview,
} from "./formats/script-messages.ts";
export { escapeHtml } from "./wording/escape-html.ts";
export { escapeXml } from "./wording/escape-xml.ts";
export {
  controllerActor,
  controllerNameOfActor,
  deviceIdOf,
  gatewayActor,
  isActorOfKind,
  linkActor,
  linkIdOfActor,
  nodeActor,
  taskActors,
  userActor,
  userIdOfActor,
} from "./actor.ts";
export { implicitTlsPort, joinAddress, splitAddress } from "./address.ts";
export { isMaintenanceDue, maintenanceStartMs, untilMaintenanceMs } from "./time/daily-maintenance.ts";
export { alertDelayMs, alertUrlRecipientId, allClearDelayMs } from "./alerts.ts";
export {
  archiveStem,
  isExtractable,
  nameEncodings,
  parseNameEncoding,
  type NameEncoding,
} from "./names/archive-names.ts";
export { assert, AssertionError, exhaustive, must } from "./assert.ts";
export { tagsCrc32Of } from "./s3/object-tags.ts";
export { AsyncQueue } from "./collections/async-queue.ts";
export { commentLimits, deletesThread } from "./limits/comment-limits.ts";
export { backupKeyIdOf } from "./formats/backup-key-id.ts";
export { backOffMs } from "./time/back-off.ts";
export type { BackOff } from "./time/back-off.ts";
export {
  addDigests,
  bucketCount,
  bucketOf,
  decodeBucketDigests,
  encodeBucketDigests,
  replicaDigest,
  subtractDigest,
} from "./formats/bucket-digests.ts";
export {
  endOfRange,
  gapsBetween,
  sliceRanges,
  wholeChunksOf,
  withOffsets,
  type ByteRange,
} from "./bytes/byte-range.ts";
export { parseRange } from "./bytes/range-header.ts";
export { firstBlockLength } from "./deltas/blocks.ts";
export {
  chooseSamples,
  matchBlocks,
  mergeMatches,
  reverseMatch,
  type HashedBlock,
  type Match,
} from "./deltas/matches.ts";
export { planParts, segmentsOfPart } from "./deltas/plan.ts";
export { deltaLimits, formatSegments, isStoredRange, parseSegments, type Segment } from "./deltas/segments.ts";
export { ByteReader } from "./bytes/byte-reader.ts";
export { ByteWriter } from "./bytes/byte-writer.ts";
export { mebibyte } from "./byte-units.ts";
export {
  compareBytes,
  concatBytes,
  equalBytes,
  freeBytes,
  fromHex,
  joinBytes,
  plainBytes,
  toHex,
} from "./bytes/bytes.ts";
export {
  accountClient,
  anonymousClient,
  guestClient,
  linkClient,
  networkOf,
  systemClient,
  topLevelOf,
  type ClientId,
} from "./client-id.ts";
export { ClientTree } from "./collections/client-tree.ts";
export { FairQueue, type FairQueueLimits } from "./collections/fair-queue.ts";
export { compile } from "./compile.ts";
export { combineCrc32, crc32OfSmall } from "./bytes/crc32.ts";
export type { ChecksummedLength } from "./bytes/crc32.ts";
export {
  emailKey,
  findByEmail,
  isSameEmail,
  matchEmail,
  normaliseEmail,
  unclaimedAccountEmail,
} from "./names/email.ts";
export { isContactChannel, isPhoneNumber } from "./names/contact.ts";
export type { ContactChannel } from "./names/contact.ts";
export {
  adviceText,
  describeOneDisk,
  describeOpenKeyFiles,
  copyAdvice,
  describeSuspension,
  type SuspensionReason,
  type Advice,
} from "./wording/advice.ts";
export {
  presetChoices,
  presetNames,
  trashRetentionMsByPreset,
  type PresetChoice,
  type PresetName,
} from "./preset-names.ts";
export { otherOccurrenceMs, parsePointInTime } from "./wording/parse-time.ts";
export { isoSecondText, spanText, utcMinuteText } from "./wording/span-text.ts";
export {
  fitsInReserve,
  masterReserveBytes,
  masterReserveBytesDefault,
  placementFillMax,
} from "./limits/disk-reserve.ts";
export {
  errorKinds,
  errorReasonOf,
  HoldfastError,
  howToMakeRoom,
  isFailedPrecondition,
  isHoldfastError,
  makingRoomMessage,
  s3ReasonOf,
  webReasonOf,
} from "./errors.ts";
export type { ErrorKind, ErrorReason, HoldfastErrorDetail } from "./errors.ts";
export {
  handledElsewhere,
  ignoreHoldfastError,
  ignoreMissingFile,
  ignoreSystemError,
  ignoringCodes,
  ignoringInstancesOf,
  ignoringKinds,
  ignoringPrecondition,
} from "./expected-errors.ts";
export {
  extensionOf,
  isConvertedFormat,
  fileKinds,
  kindOf,
  mayBeTransportStream,
  type FileKind,
} from "./names/file-kind.ts";
export { extractionLimits } from "./limits/extraction-limits.ts";
export { isEncryptedName, labelledName, shortenedName } from "./names/labelled-name.ts";
export { counted, groupDigits } from "./wording/counted.ts";
export { dayMs, hourMs, minuteMs, secondMs } from "./time/durations.ts";
export { sumOf } from "./sum-of.ts";
export { distinctBytesFormat, formatBytes } from "./wording/format-bytes.ts";
export { closestWords, didYouMean, formatTerms, helpColumns, wrapPieces, wrapText } from "./wording/help-text.ts";
export { errorFromHttp } from "./http-error.ts";
export {
  decodePackIndex,
  encodePackIndex,
  endsLikePackIndex,
  packIndexBytes,
  packIndexFooterBytes,
} from "./formats/pack-index.ts";
export { directoryIssuer, parseId, safeInteger } from "./ids.ts";
export type { Brand, ChunkId, EntryId, GrantId, NodeId, UserId, VersionId } from "./ids.ts";
export { InFlightMap, InFlightSet } from "./collections/in-flight-map.ts";
export { parseChecksummed, stringifyChecksummed } from "./formats/checksummed-json.ts";
export { contentDisposition, inlinePolicyOf } from "./formats/file-headers.ts";
export { parseObject } from "./json-object.ts";
export { decodeJoinToken, encodeJoinToken, joinTokenPrefix, isOnLoopback } from "./formats/join-token.ts";
export type { JoinToken } from "./formats/join-token.ts";
export { measureDisks, sumDisks, type DiskUse } from "./disk-use.ts";
export { listFewWords, listWords } from "./wording/list-words.ts";
export {
  decodePhrase,
  encodePhrase,
  englishOf,
  formatPhrase,
  joinSentences,
  phrase,
  type Phrase,
} from "./wording/phrase.ts";
export { activeLocks, coveringLocks, lockOwnerBytesMax } from "./locks.ts";
export { isLoopbackUrl } from "./loopback-url.ts";
export {
  checkModifiedAt,
  decodeFileTime,
  encodeFileTime,
  isFileTime,
  keptModifiedAtMs,
  modifiedTimeOf,
} from "./time/modification-time.ts";
export { noMediaName, photosAtOnceMax, shownPhotoTimeMs } from "./photos.ts";
export {
  checkName,
  checkPath,
  invalidNameMessage,
  nameBytesMax,
  normaliseGranteeName,
  normaliseName,
} from "./names/name.ts";
export { nodeNamePattern, nodeNameRule } from "./names/node-name.ts";
export { nameCollisionKey, portableName } from "./names/portable-name.ts";
export { describeCheck, describeFailuresLeft, describeReplicas, type ReplicaState } from "./wording/replica-words.ts";
export { describeRestoreProgress } from "./formats/restore-progress.ts";
export { ok, refused } from "./result.ts";
export * from "./limits/request-limits.ts";
export * from "./limits/text-lengths.ts";
export * from "./limits/version-limits.ts";
export { codeLifetimeMs } from "./limits/code-lifetime.ts";
export { repeatedSignalMs } from "./repeated-signal.ts";
export { isStoredS3Header, s3ContentHeaders, s3HostId } from "./s3/s3-headers.ts";
export { s3Region } from "./s3/s3-region.ts";
export { retentionDaysMax } from "./limits/retention-days.ts";
export { isRetentionMode, retentionModes } from "./s3/retention-mode.ts";
export type { Result } from "./result.ts";
export {
  compoundEnding,
  looseTermsMax,
  nameParts,
  parseSearch,
  searchForm,
  typedTerms,
  type TypedTerm,
} from "./names/search-query.ts";
export { errorKindOfStatusCode } from "./status-code.ts";
export { isConfirmedWithAll, opensFolders, suspendedKindOf, type SuspendedKind } from "./suspended-kind.ts";
export { errorCodeOf, errorMessageOf, isSystemError, stackOf } from "./thrown.ts";
export { linkLifetimeDaysMax } from "./limits/link-lifetime.ts";
export { targetLimits } from "./limits/target-limits.ts";
export { trashDaysMax } from "./limits/trash-days.ts";
export { decodeUtf8, encodeUtf8, utf8Length } from "./bytes/utf8.ts";
export {
  awaitsUpgradeMessage,
  describeTooOldData,
  featureLevels,
  newestFeatureLevel,
  oldestClientLevel,
  oldestFeatureLevel,
  requiredFeatureLevel,
} from "./feature-levels.ts";
export { unreadableReason, unreadableWords, type UnreadableReason } from "./unreadable.ts";
export { isPagePath, pagePaths, type PagePath } from "./page-paths.ts";
export {
  batchReadLimits,
  fitsPutFiles,
  tinyFileBytesMax,
  packedFileBytesMax,
  stagedContentBytesMax,
} from "./limits/small-files.ts";
export { shareNumberOf } from "./share-number.ts";
export {
  checkKey,
  isAccessKeyId,
  isBucketName,
  isDeepKey,
  keyBytesMax,
  keyNames,
  webhookArnOf,
} from "./s3/object-key.ts";
export { KeyMatcher, wildcardLengthMax, wildcardLengthOf } from "./s3/key-matcher.ts";
export { commandNamesOf, quoteForShell, withInstalledCommands } from "./wording/command-names.ts";
export type { CommandNames, Installation } from "./wording/command-names.ts";
export { firstSyncCommandOf, installCommandOf, type InstallShell } from "./wording/client-commands.ts";
export { StripeCoder, weightsOf } from "./bytes/parity.ts";
export {
  compareStorageClasses,
  describeStripeShape,
  diskFactorOf,
  machinesMinOf,
  parityCountOf,
  parseStorageClass,
  replicaCountOf,
  storageClasses,
  stripeShapeOf,
  strongerClass,
} from "./storage-class.ts";
export type { StorageClass, StripeShape } from "./storage-class.ts";
export { algorithmOfDigest, chunkDigest, digestAlgorithms, digestHashBytes } from "./formats/chunk-digest.ts";
export { hashOfDigest, isChunkDigest, type ChunkDigest } from "./formats/chunk-digest.ts";
export { decodeStripeIndex, encodeStripeIndex, parityBytesOf, stripeIndexBytesMax } from "./formats/stripe-index.ts";
export { sumTerms, type Term } from "./bytes/weighted-sum.mjs";
export type { IndexedChunk, StripeIndex } from "./formats/stripe-index.ts";
export { duplicateError, type Duplicate } from "./wording/duplicates.ts";
export { listedBucketCount, listedBucketOf } from "./limits/listed-buckets.ts";
