import { acceptsUploads, formatBytes } from "@holdfast/base";
import { CollectionKind, LinkState, PublicSource, type Link, type PublicBucket } from "@holdfast/proto/model/v1/link";
import { formatTable, formatTime, isoTimeIfSet } from "../../output.ts";
import type { Session } from "../../session.ts";
import { suspendedLabel } from "../accounts/suspended.ts";
import { profileDocument } from "./share-words.ts";

/** The two names of each state: one for `--json`, and one for people. */
const stateWords: ReadonlyMap<LinkState, readonly [code: string, label: string]> = new Map([
  [LinkState.ACTIVE, ["active", "active"]],
  [LinkState.EXPIRED, ["expired", "expired"]],
  [LinkState.USED_UP, ["usedUp", "visitor limit reached"]],
  [LinkState.IN_TRASH, ["inTrash", "in the trash"]],
  [LinkState.OWNER_DISABLED, ["ownerDisabled", "owner disabled"]],
  [LinkState.SUSPENDED, ["suspended", suspendedLabel]],
  [LinkState.FORBIDDEN, ["forbidden", "public links are turned off"]],
  [LinkState.NEEDS_PASSWORD, ["needsPassword", "password required"]],
  [LinkState.NEEDS_EXPIRY, ["needsExpiry", "earlier expiry date required"]],
  [LinkState.BUCKET_RENAMED, ["bucketRenamed", "bucket renamed or moved"]],
  [LinkState.BLOCKED, ["blocked", "blocked by the bucket's settings"]],
  [LinkState.CREATOR_LOST_ACCESS, ["creatorLostAccess", "stopped: creator lost access"]],
  [LinkState.APP_PASSWORD_REVOKED, ["appPasswordRevoked", "stopped: app password or S3 key revoked"]],
]);

/** The two names of each S3 setting that can make something public. */
const sourceWords: ReadonlyMap<PublicSource, readonly [code: string, label: string]> = new Map([
  [PublicSource.POLICY, ["policy", "bucket policy"]],
  [PublicSource.BUCKET_ACL, ["bucketAcl", "bucket ACL"]],
  [PublicSource.OBJECT_ACLS, ["objectAcls", "objects with the ACL public-read"]],
]);

/** Says in a few words whether a link works, or why it does not. */
export function stateLabel({ state, expiresAtMs }: Link): string {
  if (state === LinkState.NEEDS_EXPIRY && expiresAtMs === 0n) return "expiry date required";
  return stateWords.get(state)?.[1] ?? "unknown";
}

/** Describes a link's kind and settings in a few words. */
export function settingsLabel(link: Link): string {
  if (link.bucket !== undefined) return bucketLabel(link.bucket, link);
  const [received, sizeMax] = [link.uploadedBytes, link.uploadBytesMax].map((bytes) => formatBytes(Number(bytes)));
  const words = [
    link.isUploadOnly ? `upload only, ${received} of ${sizeMax}` : "view",
    link.allowsUploads && `upload, ${received} of ${sizeMax}`,
    link.allowsComments && "comments",
    link.hasPassword && "password",
    // A link that expires at midnight would appear to last until the next day. To avoid that, show the last minute in
    // which the link works, as the web app does.
    link.expiresAtMs !== 0n && `expires ${formatTime(Number(link.expiresAtMs) - 1)}`,
    link.visitorsMax !== 0 && `${link.visitorCount} of ${link.visitorsMax} visitors`,
  ];
  return words.filter(Boolean).join(", ");
}

function bucketLabel({ source, readPatterns, listPrefixes }: PublicBucket, { denials }: Link): string {
  const rules = [
    ...readPatterns.map((one) => `download ${one}`),
    ...(denials?.readPatterns ?? []).map((one) => `deny download ${one}`),
    ...listPrefixes.map((one) => `list ${one}*`),
    ...(denials?.deniesListing === true ? ["deny list"] : []),
  ];
  return [`S3 ${sourceWords.get(source)?.[1] ?? "bucket"}`, ...rules].join(", ");
}

function bucketDocument(
  { name, source, readPatterns, listPrefixes }: PublicBucket,
  { denials }: Link,
): Record<string, unknown> {
  const denied = denials && { deniedReadPatterns: denials.readPatterns, deniesListing: denials.deniesListing };
  return { name, source: sourceWords.get(source)?.[0] ?? "unknown", readPatterns, listPrefixes, ...denied };
}

/** Formats a link for `--json`. */
export function linkDocument(link: Link): Record<string, unknown> {
  const { isUploadOnly, hasPassword, visitorCount, visitCount, uploadBytesMax, uploadedBytes, uploadedFileCount } =
    link;
  const time = (unixMs: bigint) => isoTimeIfSet(unixMs) ?? null;
  return {
    linkId: String(link.linkId),
    address: link.address || null,
    entryId: String(link.entryId),
    name: link.entryName,
    state: stateWords.get(link.state)?.[0] ?? "unknown",
    isUploadOnly,
    allowsComments: link.allowsComments,
    allowsUploads: link.allowsUploads,
    hasPassword,
    expiresAt: time(link.expiresAtMs),
    visitorsMax: link.visitorsMax || null,
    visitorCount,
    ...(acceptsUploads(link) && { uploadBytesMax, uploadedBytes, uploadedFileCount }),
    ...(link.bucket && { bucket: bucketDocument(link.bucket, link) }),
    ...(link.collectionKind !== CollectionKind.UNSPECIFIED && {
      collection: link.collectionKind === CollectionKind.ALBUM ? "album" : "selection",
      isItemLink: link.itemOfCollectionId !== undefined,
    }),
    visitCount,
    lastVisitAt: time(link.lastVisitAtMs),
    createdAt: time(link.createdAtMs),
    createdBy: profileDocument(link.creator),
    owner: profileDocument(link.owner),
  };
}

/** Stands in for the URL of an item link, which only the creator of its collection can see. */
function partLabel({ collectionKind, creator }: Link): string {
  const collection = collectionKind === CollectionKind.ALBUM ? "an album" : "a link to several items";
  return `part of ${collection} by ${creator?.email ?? "a deleted account"}`;
}

/** Formats links as a table that includes their URLs. */
export function linkTable(links: readonly Link[]): string {
  const rows = links.map((link) => [
    String(link.linkId),
    link.entryName,
    link.address || (link.itemOfCollectionId === undefined ? "unknown" : partLabel(link)),
    stateLabel(link),
    link.visitCount,
    settingsLabel(link),
  ]);
  return formatTable(["LINK", "ITEM", "URL", "STATE", "VISITS", "SETTINGS"], rows);
}

/**
 * Adds the server's path prefix, such as /drive, to a link's URL. This is necessary behind a reverse proxy, because a
 * gateway does not know its path prefix unless `--public-url` is set.
 */
export function withServerPath({ profile }: Session, link: Link): Link {
  const address = URL.parse(link.address);
  const isBare = address?.host === URL.parse(profile.server)?.host && address?.pathname.startsWith("/s/") === true;
  return isBare ? { ...link, address: profile.server + address.pathname } : link;
}
