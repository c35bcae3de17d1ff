import { ByteReader } from "@holdfast/base";
import {
  blob,
  flag,
  later,
  optionalBlob,
  optionalFlag,
  optionalText,
  optionalUint,
  record,
  text,
  uint,
  type ValueCodec,
} from "../../store/value-codec.ts";

/** What a version or a folder has as an S3 object (ADR 63). */
export interface ObjectFields {
  readonly objectEtag?: string | undefined;
  /** An encoded `ObjectMetadata`; never empty. */
  readonly objectMetadata?: Uint8Array | undefined;
  /** When S3 last stored it. */
  readonly storedAtMs?: number | undefined;
  /** It came through S3, and in no other way. */
  readonly isFromS3?: boolean | undefined;
}

/** How `ObjectFields` are stored. */
export const objectFields = {
  objectEtag: later(optionalText),
  objectMetadata: later(optionalBlob),
  storedAtMs: later(optionalUint),
  isFromS3: later(optionalFlag),
};

/** Only these fields of a record. */
export function objectFieldsOf({ objectEtag, objectMetadata, storedAtMs, isFromS3 }: ObjectFields): ObjectFields {
  return { objectEtag, objectMetadata, storedAtMs, isFromS3 };
}

/** What protects a version. See `holdfast.model.v1.ObjectLock`. */
export interface ObjectLock {
  readonly retentionMode?: string | undefined;
  readonly retainUntilMs?: number | undefined;
  readonly hasLegalHold?: boolean | undefined;
}

/** The values of `VersionRecord.listedAs`. */
export const listedAs = { id: 0, null: 1 } as const;

/** One version of a file's content. */
export interface VersionRecord extends ObjectFields, ObjectLock {
  readonly entryId: number;
  readonly sizeBytes: number;
  readonly sha256: Uint8Array;
  readonly chunkIds: readonly number[];
  readonly inlineContent: Uint8Array;
  readonly createdAtMs: number;
  /** 0 for the current one. */
  readonly newerVersionId: number;
  /** As given by the owner; 0 = not given. */
  readonly modifiedAtMs: number;
  /** Of the whole content; undefined while unknown. */
  readonly crc32: number | undefined;
  /** Set if the version is in a pack: where its bytes begin in its only chunk. */
  readonly offsetBytes?: number | undefined;
  /** The account that stored it; undefined if an earlier release did. */
  readonly authorId?: number | undefined;
  /** It is never deleted automatically. */
  readonly isKept: boolean;
  /** Of a pinned version; empty = none. */
  readonly name: string;
  readonly clientChecksums?: string | undefined;
  /** Set if a restricted app password stored it; see `Writer`. */
  readonly appPasswordId?: number | undefined;
  /** The same in versions of a file that were restored from each other. The quota counts them once. */
  readonly contentId?: number | undefined;
  /** Set if a versioned bucket lists it, by its id or as "null" (ADR 66). It is then never deleted automatically. */
  readonly listedAs?: number | undefined;
  /** The version before it; known only if versioning was enabled when it was stored. */
  readonly olderVersionId?: number | undefined;
}

/**
 * A file or folder, also in the trash. See `holdfast.model.v1.Entry`. A file has the `ObjectFields` of its current version,
 * but the metadata only with `onlyVersion`.
 */
export interface EntryRecord extends ObjectFields {
  /** 0 for a root folder, for trashed entries, and during deletion. */
  readonly parentId: number;
  readonly name: string;
  readonly kind: number;
  readonly ownerId: number;
  readonly createdAtMs: number;
  /** Leader time of the last change of name, folder or content. */
  readonly changedAtMs: number;
  readonly sizeBytes: number;
  readonly sha256: Uint8Array;
  /** The current version; 0 for folders, and for files before their first version. */
  readonly versionId: number;
  /** Log index of the last change. */
  readonly revision: number;
  readonly childCount: number;
  /** 0 unless the entry itself was trashed; a folder above it may be in the trash. */
  readonly trashedAtMs: number;
  readonly originParentId: number;
  /** Number of versions including the current one. They form a chain from the oldest by `newerVersionId`. */
  readonly versionCount: number;
  readonly oldestVersionId: number;
  /** A deleted folder whose children are still being deleted in steps. */
  readonly isPurged: boolean;
  /** Of the current version or the folder, as given by the owner; 0 = not given. */
  readonly modifiedAtMs: number;
  /** For a folder: log index of the last change below it. Absent if there was none, or only before an upgrade. */
  readonly treeRevision?: number | undefined;
  readonly clientChecksums?: string | undefined;
  /** Its own shares and links; undefined = none. */
  readonly shareCount?: number | undefined;
  readonly linkCount?: number | undefined;
  /** It has a row in `lockTable`. */
  readonly hasLocks?: boolean | undefined;
  /** Who put it into the trash, if that was not its owner. */
  readonly guestId?: number | undefined;
  /** Of a folder that came through an upload-only link: who made it, and the name that they gave it. */
  readonly visitorId?: number | undefined;
  readonly sentName?: string | undefined;
  /** Its creation time, as stated by a client. */
  readonly birthAtMs?: number | undefined;
  /** It has a row in `propertiesTable`. */
  readonly hasProperties?: boolean | undefined;
  /** A program made it for itself; see `changes/transient-entries.ts`. */
  readonly isTransient?: boolean | undefined;
  /** The name as an S3 key spells it, if that is not NFC. */
  readonly spelling?: string | undefined;
  /** Of a folder: it is only there for the keys below it, and so is never empty. */
  readonly isImplied?: boolean | undefined;
  /** Of a folder: its children are also in `childrenByKeySet`; all of them unless it has a row in `keyIndexingTable`. */
  readonly hasKeyIndex?: boolean | undefined;
  /** Of a folder with `isFromS3`: the entries in the trash that came from it; undefined = none. */
  readonly trashedChildCount?: number | undefined;
  /** It has a row in `bucketSettingsTable`. */
  readonly hasBucketSettings?: boolean | undefined;
  /** It has a row in `versioningTable`. */
  readonly hasVersioning?: boolean | undefined;
  /** Of a bucket: the size of its `hiddenSet`; undefined = none. */
  readonly hiddenCount?: number | undefined;
  /** Of a file below a delete marker: its key in the `hiddenSet` of `parentId`. It is not among that folder's children. */
  readonly hiddenKey?: Uint8Array | undefined;
  /** When the last Object Lock in or below it ends, which may have passed. See `tree/version-protection.ts`. */
  readonly protectedUntilMs?: number | undefined;
  /** Changes the ETags of the entry and of everything below it. See `restoreMarkFor`. */
  readonly restoreMark?: number | undefined;
  /** The version that the file's ETag names, if that is not the current one. See `keepingEtag`. */
  readonly etagVersionId?: number | undefined;
  /** Set while the file's only version has no row of its own. `readVersion` reads both kinds. */
  readonly onlyVersion?: OnlyVersion | undefined;
}

/** The fields of a version that its file's entry does not have anyway. */
export interface OnlyVersion extends Pick<VersionRecord, "crc32" | "offsetBytes" | "authorId" | "appPasswordId"> {
  /** 0 for an empty file. */
  readonly chunkId: number;
}

/** The numbers of `holdfast.model.v1.EntryKind`. */
export const entryKind = { folder: 1, file: 2 } as const;
/** Stored in place of the kind. */
const fileWithVersionKind = 3;

/** Both layouts of a row begin with these. */
const placeFields = { parentId: uint, name: text, kind: uint, ownerId: uint };

/** Both end with these. */
const attributeFields = {
  birthAtMs: later(optionalUint),
  hasProperties: later(optionalFlag),
  isTransient: later(optionalFlag),
  ...objectFields,
  spelling: later(optionalText),
};

/** Both have these. */
const sharingFields = { shareCount: later(optionalUint), linkCount: later(optionalUint), guestId: later(optionalUint) };

const plainCodec = record<Omit<EntryRecord, "onlyVersion">>({
  ...placeFields,
  createdAtMs: uint,
  changedAtMs: uint,
  sizeBytes: uint,
  sha256: blob,
  versionId: uint,
  revision: uint,
  childCount: uint,
  trashedAtMs: uint,
  originParentId: uint,
  versionCount: uint,
  oldestVersionId: uint,
  isPurged: flag,
  modifiedAtMs: later(uint),
  treeRevision: later(optionalUint),
  clientChecksums: later(optionalText),
  ...sharingFields,
  visitorId: later(optionalUint),
  sentName: later(optionalText),
  hasLocks: later(optionalFlag),
  ...attributeFields,
  isImplied: later(optionalFlag),
  hasKeyIndex: later(optionalFlag),
  trashedChildCount: later(optionalUint),
  hasBucketSettings: later(optionalFlag),
  hasVersioning: later(optionalFlag),
  hiddenCount: later(optionalUint),
  hiddenKey: later(optionalBlob),
  protectedUntilMs: later(optionalUint),
  restoreMark: later(optionalUint),
  etagVersionId: later(optionalUint),
});

type Implied = "childCount" | "versionCount" | "oldestVersionId" | "isPurged" | "treeRevision";
type OfFolders = "isImplied" | "hasKeyIndex" | "trashedChildCount" | "hasBucketSettings";
/** A file with one of these has no `onlyVersion`. */
type OfVersioning = "hasVersioning" | "hiddenCount" | "hiddenKey" | "protectedUntilMs";

interface FileWithVersion
  extends Omit<EntryRecord, Implied | OfFolders | OfVersioning | "changedAtMs" | "onlyVersion">, OnlyVersion {
  /** Undefined = `createdAtMs`. */
  readonly changedAtMs: number | undefined;
}

const fileWithVersionCodec = record<FileWithVersion>({
  ...placeFields,
  createdAtMs: uint,
  sizeBytes: uint,
  sha256: blob,
  versionId: uint,
  revision: uint,
  chunkId: uint,
  crc32: optionalUint,
  offsetBytes: optionalUint,
  authorId: optionalUint,
  modifiedAtMs: later(uint),
  changedAtMs: later(optionalUint),
  trashedAtMs: later(uint),
  originParentId: later(uint),
  clientChecksums: later(optionalText),
  appPasswordId: later(optionalUint),
  ...sharingFields,
  hasLocks: later(optionalFlag),
  ...attributeFields,
  restoreMark: later(optionalUint),
  etagVersionId: later(optionalUint),
});

/**
 * Encodes the rows of `entryTable`. A file with `onlyVersion` has a shorter layout
 * (docs/reference/formats/projections.md).
 */
export const entryCodec: ValueCodec<EntryRecord> = {
  encode: (entry) => {
    if (entry.onlyVersion === undefined) return plainCodec.encode(entry);
    const changedAtMs = entry.changedAtMs === entry.createdAtMs ? undefined : entry.changedAtMs;
    return fileWithVersionCodec.encode({ ...entry, ...entry.onlyVersion, kind: fileWithVersionKind, changedAtMs });
  },
  decode: (bytes) =>
    storedKind(bytes) === fileWithVersionKind
      ? entryOfFile(fileWithVersionCodec.decode(bytes))
      : plainCodec.decode(bytes),
};

function storedKind(bytes: Uint8Array): number {
  const reader = new ByteReader(bytes);
  reader.varint();
  reader.skip(reader.varint());
  return reader.varint();
}

function entryOfFile(file: FileWithVersion): EntryRecord {
  return {
    parentId: file.parentId,
    name: file.name,
    kind: entryKind.file,
    ownerId: file.ownerId,
    createdAtMs: file.createdAtMs,
    changedAtMs: file.changedAtMs ?? file.createdAtMs,
    sizeBytes: file.sizeBytes,
    sha256: file.sha256,
    versionId: file.versionId,
    revision: file.revision,
    childCount: 0,
    trashedAtMs: file.trashedAtMs,
    originParentId: file.originParentId,
    versionCount: 1,
    oldestVersionId: file.versionId,
    isPurged: false,
    modifiedAtMs: file.modifiedAtMs,
    clientChecksums: file.clientChecksums,
    shareCount: file.shareCount,
    linkCount: file.linkCount,
    guestId: file.guestId,
    birthAtMs: file.birthAtMs,
    hasProperties: file.hasProperties,
    isTransient: file.isTransient,
    hasLocks: file.hasLocks,
    objectEtag: file.objectEtag,
    objectMetadata: file.objectMetadata,
    storedAtMs: file.storedAtMs,
    isFromS3: file.isFromS3,
    spelling: file.spelling,
    restoreMark: file.restoreMark,
    etagVersionId: file.etagVersionId,
    onlyVersion: {
      chunkId: file.chunkId,
      crc32: file.crc32,
      offsetBytes: file.offsetBytes,
      authorId: file.authorId,
      appPasswordId: file.appPasswordId,
    },
  };
}
