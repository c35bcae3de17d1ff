import { ByteReader } from "@holdfast/base";
import {
  blob,
  flag,
  later,
  optionalFlag,
  optionalText,
  optionalUint,
  record,
  text,
  uint,
  type ValueCodec,
} from "../../store/value-codec.ts";

/** One version of a file's content. */
export interface VersionRecord {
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
}

/** A file or folder, also in the trash. See `holdfast.model.v1.Entry`. */
export interface EntryRecord {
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
  /** For a folder: log index of the last change below it, from feature level 1. */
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
  /** A program made it for itself; see `saving/transient.ts`. */
  readonly isTransient?: boolean | undefined;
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
});

type Implied = "childCount" | "versionCount" | "oldestVersionId" | "isPurged" | "treeRevision";

interface FileWithVersion extends Omit<EntryRecord, Implied | "changedAtMs" | "onlyVersion">, OnlyVersion {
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
  reader.sized();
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
    onlyVersion: {
      chunkId: file.chunkId,
      crc32: file.crc32,
      offsetBytes: file.offsetBytes,
      authorId: file.authorId,
      appPasswordId: file.appPasswordId,
    },
  };
}
