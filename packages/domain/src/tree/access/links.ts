/** The tables that store public links, their visits and the administrator's link policy. */
import { concatBytes, hourMs } from "@holdfast/base";
import type { PolicyDenials, PublicBucket as WirePublicBucket } from "@holdfast/proto/model/v1/link";
import type { PlainOf } from "@holdfast/proto/plain";
import { accessEpochField, type Credential } from "../../kernel/suspension.ts";
import { idPart } from "../../store/key-codec.ts";
import { idsIn, orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import {
  blob,
  enumeration,
  flag,
  later,
  listOf,
  nested,
  optionalBlob,
  optionalEnumeration,
  optionalFlag,
  optionalOf,
  optionalUint,
  record,
  text,
  uint,
} from "../../store/value-codec.ts";

/**
 * One slot of a link's visitor limit. A visitor takes a slot with their first download or upload, and keeps it until
 * `untilMs`.
 */
export interface Place {
  readonly visitorId: number;
  /** See `RecordLinkVisit`. */
  readonly originId: number;
  readonly untilMs: number;
}

/** The reasons why a link can be stopped. The numbers are stored in rows, so they must not change. */
export const stopReason = { creatorLostAccess: 1, appPasswordRevoked: 2 } as const;
export type StopReason = (typeof stopReason)[keyof typeof stopReason];

/** The part of an S3 bucket that a link makes public. */
export type PublicBucket = PlainOf<WirePublicBucket>;

/** A stored link. `holdfast.model.v1.Link` explains the fields. All times are leader time. */
export interface LinkRecord extends Credential {
  /** The id of an entry or of a collection. */
  readonly entryId: number;
  /**
   * The account that created the link or last took it over. The link works only while that account may link the entry.
   */
  readonly userId: number;
  readonly createdAtMs: number;
  readonly isUploadOnly: boolean;
  readonly tokenSha256: Uint8Array;
  readonly encryptedToken: Uint8Array;
  readonly passwordHash: string;
  readonly passwordRevision: number;
  readonly expiresAtMs: number;
  /** The time at which the expiry date was set. The link policy limits how long after this time the link may expire. */
  readonly expirySetAtMs: number;
  readonly visitorsMax: number;
  readonly visitorCount: number;
  /** The slots that were still in use when the most recent slot was taken. */
  readonly places: readonly Place[];
  readonly uploadBytesMax: number;
  readonly uploadedBytes: number;
  readonly uploadedFileCount: number;
  readonly uploadedFolderCount: number;
  readonly visitCount: number;
  readonly lastVisitAtMs: number;
  /** The app password that was used to create or take over the link. Absent if a browser session was used. */
  readonly appPasswordSha256?: Uint8Array | undefined;
  /** A value of `stopReason`. It is set by `LinkStopped` and cleared when the link is taken over. */
  readonly stopReason?: StopReason | undefined;
  /** Whether visitors can comment. */
  readonly allowsComments?: boolean | undefined;
  /** See `holdfast.events.v1.LinkCreated`. Such a link never counts as a carried link. */
  readonly isByEditor?: boolean | undefined;
  /** Set if the link makes part of a bucket public. Such a link has no token, password, expiry date or limits. */
  readonly bucket?: PublicBucket | undefined;
  readonly denials?: PlainOf<PolicyDenials> | undefined;
  /** Whether the visitors of a view link can also add files. */
  readonly allowsUploads?: boolean | undefined;
  /** Set for an item link (see `collections.ts`). It works only while the link with this id does. */
  readonly parentLinkId?: number | undefined;
}

/**
 * Public links; key: link id. Links take their ids from the same sequence as users, so that a link can own unfinished
 * uploads and zip downloads.
 */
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
    encryptedToken: blob,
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
    stopReason: later(optionalEnumeration()),
    accessEpoch: accessEpochField,
    allowsComments: later(optionalFlag),
    isByEditor: later(optionalFlag),
    bucket: later(
      optionalOf(
        nested<PublicBucket>({
          name: text,
          source: enumeration(),
          policy: text,
          readPatterns: listOf(text),
          listPrefixes: listOf(text),
        }),
      ),
    ),
    denials: later(optionalOf(nested<PlainOf<PolicyDenials>>({ readPatterns: listOf(text), deniesListing: flag }))),
    allowsUploads: later(optionalFlag),
    parentLinkId: later(optionalUint),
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

/**
 * A visitor who returns after this long starts a new visit. Stored rows depend on this value, so it must never change.
 */
export const visitMs = 12 * hourMs;

/** The most recent visits of each link, newest first; key: link id. */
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

/** Returns a link's most recent visits, newest first. */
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

/**
 * The administrator's policy for links. The single row is absent until the policy is first set, so use
 * `readLinkPolicy`.
 */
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

/** Returns the current link policy. */
export function readLinkPolicy(tables: TableReader): LinkPolicy {
  return tables.get(linkPolicyTable, []) ?? openPolicy;
}

/** The links of an entry; keys by `idKey`. */
export function linksSet(entryId: number): OrderedSet {
  return { family: orderedFamily.linksOfEntry, group: entryId };
}

/** All links in the cluster; keys by `idKey`. The set uses the id 0, which never belongs to an entry. */
export const allLinksSet = linksSet(0);

/** Returns the ids of an entry's links, oldest first. */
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
