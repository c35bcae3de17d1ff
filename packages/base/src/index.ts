export {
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
  sharedWithMeId,
  sharedWithMeName,
  isVirtualFolder,
  teamFoldersId,
  teamFoldersName,
} from "./access.ts";
export type { AccessTarget, AccountPrincipal, Action, HeldShare, LinkPrincipal, Principal } from "./access.ts";
export { accessRequestLimits, itemPath } from "./access-requests.ts";
export { brandingLimits, logoTooLargeMessage } from "./branding.ts";
export { escapeHtml } from "./escape-html.ts";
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
export { joinAddress, splitAddress } from "./address.ts";
export { archiveStem, isExtractable } from "./archive-names.ts";
export { assert, AssertionError, exhaustive, must } from "./assert.ts";
export { tagsCrc32Of } from "./object-tags.ts";
export { AsyncQueue } from "./async-queue.ts";
export { commentLimits } from "./comment-limits.ts";
export { backupKeyIdOf } from "./backup-key-id.ts";
export { backOffMs } from "./back-off.ts";
export type { BackOff } from "./back-off.ts";
export { bucketCount, decodeBucketDigests, encodeBucketDigests } from "./bucket-digests.ts";
export { ByteReader } from "./byte-reader.ts";
export { ByteWriter } from "./byte-writer.ts";
export { mebibyte } from "./byte-units.ts";
export { compareBytes, concatBytes, equalBytes, freeBytes, fromHex, joinBytes, plainBytes, toHex } from "./bytes.ts";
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
export { ClientTree } from "./client-tree.ts";
export { FairQueue, type FairQueueLimits } from "./fair-queue.ts";
export { compile } from "./compile.ts";
export { combineCrc32, crc32OfSmall } from "./crc32.ts";
export type { ChecksummedLength } from "./crc32.ts";
export { emailKey, findByEmail, isSameEmail, matchEmail, normaliseEmail, unclaimedAccountEmail } from "./email.ts";
export { isContactChannel, isPhoneNumber } from "./contact.ts";
export type { ContactChannel } from "./contact.ts";
export {
  adviceText,
  describeOneDisk,
  describeOpenKeyFiles,
  describeSuspension,
  type SuspensionReason,
  type Advice,
} from "./advice.ts";
export {
  presetChoices,
  presetNames,
  trashRetentionMsByPreset,
  type PresetChoice,
  type PresetName,
} from "./preset-names.ts";
export { isoSecondText, spanText, utcMinuteText } from "./span-text.ts";
export { fitsInReserve, masterReserveBytes, masterReserveBytesDefault } from "./disk-reserve.ts";
export {
  errorKinds,
  errorReasonOf,
  HoldfastError,
  howToMakeRoom,
  isFailedPrecondition,
  isHoldfastError,
  makingRoomMessage,
  upgradePendingMessage,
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
export { extensionOf, isConvertedFormat, fileKinds, kindOf, mayBeTransportStream, type FileKind } from "./file-kind.ts";
export { extractionLimits } from "./extraction-limits.ts";
export { labelledName, shortenedName } from "./labelled-name.ts";
export { counted, groupDigits } from "./counted.ts";
export { dayMs, hourMs, minuteMs, secondMs } from "./durations.ts";
export { sumOf } from "./sum-of.ts";
export { distinctBytesFormat, formatBytes } from "./format-bytes.ts";
export { closestWords, didYouMean, formatTerms, helpColumns, wrapPieces, wrapText } from "./help-text.ts";
export { errorFromHttp } from "./http-error.ts";
export {
  decodePackIndex,
  encodePackIndex,
  endsLikePackIndex,
  packIndexBytes,
  packIndexFooterBytes,
} from "./pack-index.ts";
export { safeInteger, wireInteger } from "./ids.ts";
export type { Brand, ChunkId, EntryId, GrantId, NodeId, UserId, VersionId } from "./ids.ts";
export { InFlightMap, InFlightSet } from "./in-flight-map.ts";
export { parseChecksummed, stringifyChecksummed } from "./checksummed-json.ts";
export { parseObject } from "./json-object.ts";
export { decodeJoinToken, encodeJoinToken, joinTokenPrefix, isOnLoopback } from "./join-token.ts";
export type { JoinToken } from "./join-token.ts";
export { measureDisks, sumDisks, type DiskUse } from "./disk-use.ts";
export { listFewWords, listWords } from "./list-words.ts";
export { decodePhrase, encodePhrase, englishOf, formatPhrase, joinSentences, phrase, type Phrase } from "./phrase.ts";
export { activeLocks, coveringLocks, lockOwnerBytesMax } from "./locks.ts";
export { isLoopbackUrl } from "./loopback-url.ts";
export { keptModifiedAtMs, checkModifiedAt } from "./modification-time.ts";
export { checkName, checkPath, invalidNameMessage, nameBytesMax, normaliseGranteeName, normaliseName } from "./name.ts";
export { nameCollisionKey, portableName } from "./portable-name.ts";
export { describeCheck, describeFailuresLeft, describeReplicas, type ReplicaState } from "./replica-words.ts";
export { describeRestoreProgress } from "./restore-progress.ts";
export { ok, refused } from "./result.ts";
export {
  generationMax,
  granteesAtOnceMax,
  hitsAtOnceMax,
  listedPartBytes,
  membersAtOnceMax,
  pageKeysMax,
} from "./request-limits.ts";
export { codeLifetimeMs } from "./code-lifetime.ts";
export { repeatedSignalMs } from "./repeated-signal.ts";
export { isStoredS3Header, s3ContentHeaders } from "./s3-headers.ts";
export { s3Region } from "./s3-region.ts";
export { retentionDaysMax } from "./retention-days.ts";
export { isRetentionMode, retentionModes } from "./retention-mode.ts";
export type { Result } from "./result.ts";
export {
  compoundEnding,
  looseTermsMax,
  nameParts,
  parseSearch,
  searchForm,
  typedTerms,
  type TypedTerm,
} from "./search-query.ts";
export { errorKindOfStatusCode } from "./status-code.ts";
export { isConfirmedWithAll, suspendedKindOf, type SuspendedKind } from "./suspended-kind.ts";
export { errorCodeOf, errorMessageOf, isSystemError, stackOf } from "./thrown.ts";
export { linkLifetimeDaysMax } from "./link-lifetime.ts";
export { trashDaysMax } from "./trash-days.ts";
export { decodeUtf8, encodeUtf8, utf8Length } from "./utf8.ts";
export { featureLevels, newestFeatureLevel, oldestFeatureLevel } from "./feature-levels.ts";
export { unreadableReason, unreadableWords, type UnreadableReason } from "./unreadable.ts";
export { isPagePath, type PagePath } from "./page-paths.ts";
export { inlineContentBytesMax, packedFileBytesMax, stagedContentBytesMax } from "./inline-content.ts";
export { shareNumberOf } from "./share-number.ts";
export { checkKey, isAccessKeyId, isBucketName, isDeepKey, keyNames, webhookArnOf } from "./object-key.ts";
export { commandNamesOf, quoteForShell, withInstalledCommands } from "./command-names.ts";
export type { CommandNames, Installation } from "./command-names.ts";
export { StripeCoder, weightsOf } from "./parity.ts";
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
export { decodeStripeIndex, encodeStripeIndex, parityBytesOf, stripeIndexBytesMax } from "./stripe-index.ts";
export { sumTerms, type Term } from "./weighted-sum.mjs";
export type { IndexedChunk, StripeIndex } from "./stripe-index.ts";
