import { concatBytes, encodeUtf8, fromHex, must } from "@holdfast/base";
import { idPart, textPart, uint32Part } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, firstDerivedTag } from "../../store/tables.ts";
import { oldestFirstKey } from "../../store/time-key.ts";
import {
  blob,
  flag,
  later,
  listOf,
  optionalBlob,
  optionalFlag,
  optionalText,
  optionalUint,
  record,
  text,
  uint,
} from "../../store/value-codec.ts";

/** An upload in parts. Users don't see it before the commit. */
export interface UploadRecord {
  readonly ownerId: number;
  readonly parentId: number;
  readonly name: string;
  /** The announced size; 0 = unknown. */
  readonly sizeBytes: number;
  readonly partSizeBytes: number;
  readonly conflict: number;
  readonly expiresAtMs: number;
  /** Number of stored parts. */
  readonly partCount: number;
  /** Highest stored part number + 1. */
  readonly partLimit: number;
  /** Total size of the stored parts. */
  readonly storedBytes: number;
  /** Modification time of the file, as given by the owner; 0 = not given. */
  readonly modifiedAtMs: number;
  /** See `StartUpload`. */
  readonly ifVersionId?: number | undefined;
  /** Its bytes are in `unfinishedTable`. False only for uploads that a build from before version 0.1.0 started. */
  readonly isCounted: boolean;
  /** See `UploadStarted`. */
  readonly appPasswordId?: number | undefined;
  /** Set if it comes through a link: who owned its folder when it began or got its last part. */
  readonly receiverId?: number | undefined;
  /** See `UploadStarted`. */
  readonly clientName?: string | undefined;
  /** It has a row in `multipartUploadTable`. `parentId` is its bucket, and `name` its key. */
  readonly isMultipart?: boolean | undefined;
  /** Leader time at which an upload through a link got its last part; from feature level 10. */
  readonly activeAtMs?: number | undefined;
}

/** Whether its parts are the segments of pieces. */
export function hasPieces({ clientName, isMultipart }: UploadRecord): boolean {
  return clientName !== undefined || isMultipart === true;
}

/** Uploads; key: upload id, 32 hex digits. */
export const uploadTable = defineTable({
  name: "upload",
  tag: 0x0e,
  keyParts: [textPart],
  value: record<UploadRecord>({
    ownerId: uint,
    parentId: uint,
    name: text,
    sizeBytes: uint,
    partSizeBytes: uint,
    conflict: uint,
    expiresAtMs: uint,
    partCount: uint,
    partLimit: uint,
    storedBytes: uint,
    modifiedAtMs: later(uint),
    ifVersionId: later(optionalUint),
    isCounted: later(flag),
    appPasswordId: later(optionalUint),
    receiverId: later(optionalUint),
    clientName: later(optionalText),
    isMultipart: later(optionalFlag),
    activeAtMs: later(optionalUint),
  }),
});

/** The encoded `ObjectWrite` of a multipart upload, apart from the row that every part rewrites; key: upload id. */
export const multipartUploadTable = defineTable({
  name: "multipartUpload",
  tag: 0x4d,
  keyParts: [textPart],
  value: record<{ readonly objectWrite: Uint8Array }>({ objectWrite: blob }),
});

/** What unfinished uploads hold. */
export interface UnfinishedRecord {
  /** In the account's own uploads. */
  readonly bytes: number;
  /** In those that have it as their `receiverId`; absent for 0. */
  readonly linkBytes?: number | undefined;
  /** The number of these; absent for 0. */
  readonly linkUploadCount?: number | undefined;
}

/** Key: an account, a team folder or a link. There is no row while all is 0. */
export const unfinishedTable = defineTable({
  name: "unfinished",
  tag: 0x1d,
  keyParts: [idPart],
  value: record<UnfinishedRecord>({
    bytes: uint,
    linkBytes: later(optionalUint),
    linkUploadCount: later(optionalUint),
  }),
});

/** The metadata of the unfinished uploads of an account or a link; key: its id. Derived from `uploadTable`. */
export const uploadMetadataTable = defineTable({
  name: "uploadMetadata",
  tag: firstDerivedTag + 3,
  keyParts: [idPart],
  value: record<{ readonly bytes: number }>({ bytes: uint }),
});

/** A stored part. */
export interface UploadPartRecord {
  readonly chunkIds: readonly number[];
  readonly lengthBytes: number;
  readonly sha256: Uint8Array;
  /** Undefined while unknown. */
  readonly crc32: number | undefined;
  /** These three are set in a named upload; see `StoreUploadPiece`. */
  readonly pieceNumber?: number | undefined;
  readonly writeId?: number | undefined;
  readonly segment?: number | undefined;
  /** These two are of multipart uploads; see `UploadPartStored`. */
  readonly inlineContent?: Uint8Array | undefined;
  readonly isShared?: boolean | undefined;
}

/** Parts; key: upload id, part number from 0. */
export const uploadPartTable = defineTable({
  name: "uploadPart",
  tag: 0x0f,
  keyParts: [textPart, uint32Part],
  value: record<UploadPartRecord>({
    chunkIds: listOf(uint),
    lengthBytes: uint,
    sha256: blob,
    crc32: later(optionalUint),
    pieceNumber: later(optionalUint),
    writeId: later(optionalUint),
    segment: later(optionalUint),
    inlineContent: later(optionalBlob),
    isShared: later(optionalFlag),
  }),
});

/** What a client has sent under one number of a named upload. */
export interface UploadPieceRecord {
  /** The write that was completed; 0 = none. */
  readonly writeId: number;
  /** What that write called the piece. */
  readonly name: string;
  /** The parts with its segments, and with those of a write that is not complete. Never empty. */
  readonly parts: readonly number[];
  /** Of the write that was completed, in a multipart upload. */
  readonly storedAtMs?: number | undefined;
  readonly checksumAlgorithm?: string | undefined;
  readonly checksum?: string | undefined;
}

/** Pieces; key: upload id, the client's number. */
export const uploadPieceTable = defineTable({
  name: "uploadPiece",
  tag: 0x48,
  keyParts: [textPart, idPart],
  value: record<UploadPieceRecord>({
    writeId: uint,
    name: text,
    parts: listOf(uint),
    storedAtMs: later(optionalUint),
    checksumAlgorithm: later(optionalText),
    checksum: later(optionalText),
  }),
});

/** An account's named uploads; keys by `namedUploadKey`. */
export function namedUploadsSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.namedUploads, group: ownerId };
}

/** The name, a zero byte, then the 16 bytes of the id. Without an id: what all keys of this name begin with. */
export function namedUploadKey(clientName: string, uploadId = ""): Uint8Array {
  return concatBytes([encodeUtf8(`${clientName}\0`), must(fromHex(uploadId), "an upload id is hex")]);
}

/** All uploads by expiry time; keys by `uploadExpiryKey`. */
export const uploadExpirySet: OrderedSet = { family: orderedFamily.uploadExpiry, group: 0 };

/** An account's uploads, without those that were aborted; keys by `uploadExpiryKey`. Derived from `uploadTable`. */
export function uploadsOfUserSet(ownerId: number): OrderedSet {
  return { family: orderedFamily.uploadsOfUser, group: ownerId };
}

/** The uploads with this `receiverId`, without those that were aborted; keys by `uploadExpiryKey`. Derived from `uploadTable`. */
export function linkUploadsSet(receiverId: number): OrderedSet {
  return { family: orderedFamily.linkUploads, group: receiverId };
}

/** The expiry time, then the 16 bytes of the id. */
export function uploadExpiryKey(expiresAtMs: number, uploadId: string): Uint8Array {
  return oldestFirstKey(expiresAtMs, must(fromHex(uploadId), "an upload id is hex"));
}
