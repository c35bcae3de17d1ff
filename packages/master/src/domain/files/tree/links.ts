/** The tables of links, their visits, and the administrator's policy for them. */
import { concatBytes } from "@holdfast/base";
import { idsIn } from "../../kernel/groups.ts";
import { accessEpochField, type Credential } from "../../kernel/suspension.ts";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import {
  blob,
  flag,
  listOf,
  nested,
  record,
  text,
  uint,
  later,
  optionalBlob,
  optionalUint,
} from "../../store/value-codec.ts";

/** The length of the hash of a token or an app password. */
export const sha256Bytes = 32;

/** A link with a visitor limit has that many places. A visitor takes one with their first transfer, until `untilMs`. */
export interface Place {
  readonly visitorId: number;
  /** See `RecordLinkVisit`. */
  readonly originId: number;
  readonly untilMs: number;
}

/** Why a link was stopped. The numbers are stored. */
export const stopReason = { creatorLostAccess: 1, appPasswordRevoked: 2 } as const;
export type StopReason = (typeof stopReason)[keyof typeof stopReason];

/** A stored link. `holdfast.model.v1.Link` explains the fields. All times are leader time. */
export interface LinkRecord extends Credential {
  readonly entryId: number;
  /** Who created it or last took it over. The link works only while that account may share the entry. */
  readonly userId: number;
  readonly createdAtMs: number;
  readonly isUploadOnly: boolean;
  readonly tokenSha256: Uint8Array;
  readonly sealedToken: Uint8Array;
  readonly passwordHash: string;
  readonly passwordRevision: number;
  readonly expiresAtMs: number;
  /** The policy limits the time from here to `expiresAtMs`. */
  readonly expirySetAtMs: number;
  readonly visitorsMax: number;
  readonly visitorCount: number;
  /** The places that had not expired when the last one was taken. */
  readonly places: readonly Place[];
  readonly uploadBytesMax: number;
  readonly uploadedBytes: number;
  readonly uploadedFileCount: number;
  readonly uploadedFolderCount: number;
  readonly visitCount: number;
  readonly lastVisitAtMs: number;
  /** The app password with which it was created or taken over. Absent if that was done in a session. */
  readonly appPasswordSha256?: Uint8Array | undefined;
  /** One of `stopReason`, from `LinkStopped` until the link is taken over. */
  readonly stopReason?: number | undefined;
}

/** Links; key: link id. The ids are of the kind "user", so that a link has unfinished uploads and zips of its own. */
export const linkTable = defineTable({
  name: "link",
  tag: 0x2b,
  keyParts: [idPart],
  value: record<LinkRecord>({
    entryId: uint,
    userId: uint,
    createdAtMs: uint,
    isUploadOnly: flag,
    tokenSha256: blob,
    sealedToken: blob,
    passwordHash: text,
    passwordRevision: uint,
    expiresAtMs: uint,
    expirySetAtMs: uint,
    visitorsMax: uint,
    visitorCount: uint,
    places: listOf(nested<Place>({ visitorId: uint, originId: uint, untilMs: uint })),
    uploadBytesMax: uint,
    uploadedBytes: uint,
    uploadedFileCount: uint,
    uploadedFolderCount: uint,
    visitCount: uint,
    lastVisitAtMs: uint,
    appPasswordSha256: later(optionalBlob),
    stopReason: later(optionalUint),
    accessEpoch: accessEpochField,
  }),
});

/** See `holdfast.model.v1.LinkVisit`. */
export interface Visit {
  readonly visitorId: number;
  readonly atMs: number;
  readonly ip: string;
  readonly client: string;
  readonly senderName: string;
  readonly hasDownloaded: boolean;
  readonly uploadedFileCount: number;
  readonly uploadedBytes: number;
}

/** How many visits are kept for each link. Stored rows depend on this value, so it must never change. */
export const visitsMax = 50;
/** A visitor who returns after this long starts a new visit. Stored rows depend on this value too. */
export const visitMs = 12 * 3_600_000;

/** The last visits, newest first; key: link id. */
export const linkVisitsTable = defineTable({
  name: "linkVisits",
  tag: 0x2d,
  keyParts: [idPart],
  value: record<{ readonly visits: readonly Visit[] }>({
    visits: listOf(
      nested<Visit>({
        visitorId: uint,
        atMs: uint,
        ip: text,
        client: text,
        senderName: text,
        hasDownloaded: flag,
        uploadedFileCount: uint,
        uploadedBytes: uint,
      }),
    ),
  }),
});

/** A link's last visits, newest first. */
export function visitsOf(tables: TableReader, linkId: number): readonly Visit[] {
  return tables.get(linkVisitsTable, [linkId])?.visits ?? [];
}

/** See `holdfast.model.v1.LinkPolicy`. */
export interface LinkPolicy {
  readonly isForbidden: boolean;
  readonly requiresPassword: boolean;
  readonly requiresExpiry: boolean;
  readonly expiryDaysMax: number;
}

/** It has a single row, which is absent until the policy is first set. Read it with `readLinkPolicy`. */
export const linkPolicyTable = defineTable({
  name: "linkPolicy",
  tag: 0x2e,
  keyParts: [],
  value: record<LinkPolicy>({ isForbidden: flag, requiresPassword: flag, requiresExpiry: flag, expiryDaysMax: uint }),
});

/** The default policy, which allows all links. */
export const openPolicy: LinkPolicy = {
  isForbidden: false,
  requiresPassword: false,
  requiresExpiry: false,
  expiryDaysMax: 0,
};

/** The policy in force. */
export function readLinkPolicy(tables: TableReader): LinkPolicy {
  return tables.get(linkPolicyTable, []) ?? openPolicy;
}

/** The links of an entry; all links for 0. Keys by `idKey`. */
export function linksSet(entryId: number): OrderedSet {
  return { family: orderedFamily.linksOfEntry, group: entryId };
}

/** The ids of an entry's links, oldest first. */
export function linkIdsOf(tables: TableReader, entryId: number): readonly number[] {
  return idsIn(tables, linksSet(entryId));
}

/** All links by the hash of their token; keys by `tokenKey`. */
export const linkTokensSet: OrderedSet = { family: orderedFamily.linkTokens, group: 0 };

/** A key of `linkTokensSet`: the token's hash, followed by the link's id. */
export function tokenKey(tokenSha256: Uint8Array, linkId: number): Uint8Array {
  return concatBytes([tokenSha256, idKey(linkId)]);
}

/** Entries that were deleted permanently and still have links; keys by `idKey`. */
export const goneLinkedEntriesSet: OrderedSet = { family: orderedFamily.orphanedLinks, group: 0 };
