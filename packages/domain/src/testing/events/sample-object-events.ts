import type { DomainEvent } from "../../kernel/events.ts";

const objectMetadata = Uint8Array.of(0x12, 0x03, 0x0a, 0x01, 0x61);
const object = { objectEtag: "55a54008ad1ba589aa210d2629c1df41", objectMetadata, isFromS3: true };
const place = { name: "\u00e9", spelling: "e\u0301", ownerId: 1 };

/** Buckets and objects. See the rules at `sampleEvents`. */
export const objectSampleEvents: readonly DomainEvent[] = [
  { kind: "folderCreated", entryId: 6100, parentId: 1, ...place, modifiedAtMs: 0, isFromS3: true, isImplied: true },
  { kind: "fileCreated", entryId: 6101, parentId: 6100, ...place },
  {
    kind: "versionCommitted",
    entryId: 6101,
    versionId: 6101,
    sizeBytes: 1,
    sha256: new Uint8Array(32),
    chunkIds: [],
    inlineContent: Uint8Array.of(1),
    modifiedAtMs: 0,
    ...object,
  },
  { kind: "versionResaved", entryId: 6101, modifiedAtMs: 0, ...object },
  { kind: "objectMetadataSet", entryId: 6101, versionId: 6101, objectMetadata },
  { kind: "folderMarked", entryId: 6100, isImplied: false, objectMetadata },
  { kind: "bucketSettingsSet", entryId: 6100, settings: Uint8Array.of(0x0a, 0x03, 0x0a, 0x01, 0x61) },
  { kind: "keysIndexed", entryId: 1, childCount: 1000 },
];

const lock = { retentionMode: "GOVERNANCE", retainUntilMs: 1_900_000_000_000, hasLegalHold: true };
const marker = { bucketId: 6100, key: "e\u0301", markerId: 6103 };

/** Versioning and Object Lock. */
export const versioningSampleEvents: readonly DomainEvent[] = [
  { kind: "versioningSet", entryId: 6100, hasObjectLock: true, defaultMode: "COMPLIANCE", defaultDays: 30 },
  { kind: "versionLockSet", entryId: 6101, versionId: 6101, ...lock, isBypassed: true },
  { kind: "deleteMarkerAdded", ...marker, isNull: true },
  { kind: "fileHidden", entryId: 6101, sourceParentId: 6100, ownerId: 1, ...marker },
  { kind: "deleteMarkerRemoved", ...marker },
  { kind: "fileRevealed", entryId: 6101, targetParentId: 6100 },
];
