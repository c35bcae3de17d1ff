/** Determines whether a public link works, and who may manage it. */
import { dayMs, hourMs, linkGoneMessage, ok, phrase, type LinkPrincipal, type Result } from "@holdfast/base";
import { LinkState, PublicSource } from "@holdfast/proto/model/v1/link";
import type { BucketSettings } from "@holdfast/proto/model/v1/objects";
import type { PlainOf } from "@holdfast/proto/plain";
import { isAppPasswordValid } from "../../kernel/app-passwords.ts";
import type { Refusal } from "../../kernel/decision.ts";
import { hasExpired, hasExpiryDate } from "../../kernel/expiry.ts";
import type { Resource } from "../../kernel/feature.ts";
import { notFound, refuse, refuseVerbatim, type Refused } from "../../kernel/refusals.ts";
import { isSuspended } from "../../kernel/suspension.ts";
import { isEnabledPerson, teamOf } from "../../kernel/users.ts";
import { orderedFirstWithPrefix } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { aliveEntry, anyEntry, type EntryRef } from "../../tree/access/access.ts";
import { readCollection, type Collection } from "../../tree/access/collections.ts";
import { mayShare } from "../../tree/access/held-shares.ts";
import { hasCreatorAccess, isSponsor, obstacleAtEntry } from "../../tree/access/link-creators.ts";
import {
  linkTable,
  linkTokensSet,
  readLinkPolicy,
  stopReason,
  type LinkPolicy,
  type LinkRecord,
  type PublicBucket,
  type StopReason,
} from "../../tree/access/links.ts";
import { hasBucketName } from "../../tree/access/public-buckets.ts";
import { settingsOf } from "../../tree/buckets/buckets.ts";
import { locate, type LocatedEntry } from "../../tree/places/locate.ts";
import { sha256Bytes } from "../content/checksums.ts";

/**
 * The refusal for a link that is unknown or does not work. The message is the same in both cases, so that visitors
 * cannot find out whether a link exists.
 */
export const linkGone = refuseVerbatim("notFound", linkGoneMessage);

/** The refusal for a new link while the link policy forbids links. */
export const linksForbidden = refuse("denied", phrase("An administrator has turned off public links."));

const linksOfEntryMax = 20;

/** Returns a refusal if an entry cannot have another link. */
export function checkLinkLimit({ entry }: LocatedEntry): Refused | undefined {
  if ((entry.linkCount ?? 0) < linksOfEntryMax) return undefined;
  return refuse(
    "precondition",
    phrase("A file or folder can have at most {limit} public links. Revoke one first.", { limit: linksOfEntryMax }),
  );
}

/** Returns the event field for a user who may link an entry, but only as an editor of its team folder. */
export function byEditor(tables: TableReader, userId: number, entryId: number): { readonly isByEditor?: true } {
  const found = locate(tables, entryId);
  const isOfTeam = found !== undefined && teamOf(tables, found.ownerId)?.editorsMayLink === true;
  return isOfTeam && !mayShare(tables, userId, found) ? { isByEditor: true } : {};
}

/** A link's row with its id. */
export interface FoundLink extends LinkRecord {
  readonly linkId: number;
}

/**
 * Returns the link with this id, or undefined if there is none. A link is returned even if it does not currently work.
 */
export function readLink(tables: TableReader, linkId: number): FoundLink | undefined {
  const link = tables.get(linkTable, [linkId]);
  return link && { ...link, linkId };
}

/** Returns the link whose token has this hash, even if the link does not currently work. */
export function linkByToken(tables: TableReader, tokenSha256: Uint8Array): FoundLink | undefined {
  const key =
    tokenSha256.length === sha256Bytes ? orderedFirstWithPrefix(tables, linkTokensSet, tokenSha256) : undefined;
  return key && readLink(tables, idAtEnd(key));
}

/** Returns `ACTIVE` if a link works for a new visitor, or else the first reason why it does not. */
export function stateOf(tables: TableReader, link: LinkRecord, nowMs: number): LinkState {
  const policy = readLinkPolicy(tables);
  const found = locate(tables, link.entryId);
  if (policy.isForbidden) return LinkState.FORBIDDEN;
  const obstacle = obstacleOf(tables, link, found, nowMs);
  if (obstacle !== undefined) return obstacle;
  if (link.parentLinkId !== undefined) {
    const parent = readLink(tables, link.parentLinkId);
    return parent === undefined ? LinkState.CREATOR_LOST_ACCESS : stateOf(tables, parent, nowMs);
  }
  if (hasExpired(link.expiresAtMs, nowMs)) return LinkState.EXPIRED;
  if (isSuspended(tables, link)) return LinkState.SUSPENDED;
  if (policy.requiresPassword && link.passwordHash === "") return LinkState.NEEDS_PASSWORD;
  if (!isExpiryAllowed(policy, link)) return LinkState.NEEDS_EXPIRY;
  if (link.bucket !== undefined && found !== undefined) {
    if (!hasBucketName(tables, found, link.bucket.name)) return LinkState.BUCKET_RENAMED;
    if (isBlocked(settingsOf(tables, found), link.bucket.source)) return LinkState.BLOCKED;
  }
  return link.visitorsMax !== 0 && link.visitorCount >= link.visitorsMax ? LinkState.USED_UP : LinkState.ACTIVE;
}

/** Returns whether a bucket's settings turn off its existing links of one kind. */
export function isBlocked(settings: PlainOf<BucketSettings>, source: PublicBucket["source"]): boolean {
  if (source === PublicSource.POLICY) return settings.publicAccessBlock?.restrictPublicBuckets === true;
  return settings.publicAccessBlock?.ignorePublicAcls === true || areAclsDisabled(settings);
}

/** Returns whether a bucket's ownership controls turn ACLs off. */
export function areAclsDisabled({ objectOwnership }: PlainOf<BucketSettings>): boolean {
  return objectOwnership === "BucketOwnerEnforced";
}

/**
 * Returns why a link does not work because of its entry or its creator. A collection's link needs only its creator's
 * account, because its item links decide about each item.
 */
function obstacleOf(
  tables: TableReader,
  link: LinkRecord,
  found: LocatedEntry | undefined,
  nowMs: number,
): LinkState | undefined {
  const { entryId, userId } = link;
  const isOfCollection = found === undefined && readCollection(tables, entryId) !== undefined;
  if (isOfCollection && !isEnabledPerson(tables, userId)) return LinkState.OWNER_DISABLED;
  const obstacle = isOfCollection ? undefined : obstacleAtEntry(tables, link, found);
  return obstacle ?? (isCredentialRevoked(tables, link, nowMs) ? LinkState.APP_PASSWORD_REVOKED : undefined);
}

function isCredentialRevoked(tables: TableReader, { appPasswordSha256 }: LinkRecord, nowMs: number): boolean {
  return appPasswordSha256 !== undefined && !isAppPasswordValid(tables, appPasswordSha256, nowMs);
}

/**
 * Returns why a link must be stopped, or undefined if its creator still has access. `found` is the link's entry, which
 * must be outside the trash.
 */
export function reasonToStop(
  tables: TableReader,
  link: LinkRecord,
  found: LocatedEntry,
  nowMs: number,
): StopReason | undefined {
  if (!hasCreatorAccess(tables, link, found)) return stopReason.creatorLostAccess;
  return isCredentialRevoked(tables, link, nowMs) ? stopReason.appPasswordRevoked : undefined;
}

/**
 * Returns whether a link in this state is stopped. A stopped link works again only if somebody who manages it takes
 * it over.
 */
export function isStopped(state: LinkState): boolean {
  return state === LinkState.CREATOR_LOST_ACCESS || state === LinkState.APP_PASSWORD_REVOKED;
}

/**
 * Returns whether the link policy allows an expiry date. A link may last one day longer than the policy's maximum, so
 * that it can expire at local midnight.
 */
export function isExpiryAllowed(
  { requiresExpiry, expiryDaysMax }: LinkPolicy,
  { expiresAtMs, expirySetAtMs }: Pick<LinkRecord, "expiresAtMs" | "expirySetAtMs">,
): boolean {
  if (!requiresExpiry) return true;
  // The additional hour allows for the 25-hour day on which daylight saving time ends.
  const lifetimeMsMax = expiryDaysMax === 0 ? Infinity : (expiryDaysMax + 1) * dayMs + hourMs;
  return hasExpiryDate(expiresAtMs) && expiresAtMs - expirySetAtMs <= lifetimeMsMax;
}

/** Returns whether a visitor must still be counted towards the link's visitor limit before they download or upload. */
export function needsPlace(link: LinkRecord, visitorId: number, nowMs: number): boolean {
  return link.visitorsMax !== 0 && !link.places.some((one) => one.visitorId === visitorId && one.untilMs > nowMs);
}

/**
 * Returns whether a link works for a visitor. A link that has reached its visitor limit works only for visitors who
 * have already been counted.
 */
export function worksFor(tables: TableReader, link: LinkRecord, visitorId: number, nowMs: number): boolean {
  const state = stateOf(tables, link, nowMs);
  return state === LinkState.ACTIVE || (state === LinkState.USED_UP && !needsPlace(link, visitorId, nowMs));
}

/**
 * Returns the link that a visitor is using, or a `notFound` refusal if the link does not currently work for that
 * visitor. The dispatchers call this before every request.
 */
export function workingLink(tables: TableReader, principal: LinkPrincipal, nowMs: number): Result<FoundLink, Refusal> {
  const link = readLink(tables, principal.linkId);
  const matchesPrincipal =
    link?.entryId === principal.entryId &&
    link.parentLinkId === undefined &&
    link.isUploadOnly === (principal.role === "uploader") &&
    (link.bucket !== undefined) === (principal.role === "anonymous") &&
    link.passwordRevision === principal.passwordRevision;
  return matchesPrincipal && worksFor(tables, link, principal.visitorId, nowMs) ? ok(link) : linkGone;
}

/** Returns the principal with which a visitor reads a link's files. An upload-only link does not work for it. */
export function asViewer(
  tables: TableReader,
  visitor: Pick<LinkPrincipal, "linkId" | "visitorId" | "passwordRevision">,
): LinkPrincipal {
  const entryId = readLink(tables, visitor.linkId)?.entryId ?? 0;
  return { ...visitor, kind: "link", role: "viewer", entryId, senderName: "" };
}

/** A visitor with their link. */
export interface Visitor extends Pick<LinkPrincipal, "visitorId" | "senderName"> {
  readonly link: FoundLink;
}

/** Resolves the visitor who sent the request. Errors: `denied`, `notFound`. */
export const ownVisit: Resource<Visitor> = (tables, principal) => {
  if (principal.kind !== "link") return refuse("denied", "Only the visitor of a link can do this.");
  const link = readLink(tables, principal.linkId);
  return link === undefined ? linkGone : ok({ ...principal, link });
};

/** Resolves a collection for its owner, but not for an app password that is limited to a folder. Errors: `notFound`. */
export function ownCollection(collectionId: number): Resource<Collection> {
  return (tables, principal) => {
    const collection = readCollection(tables, collectionId);
    const isOwn = principal.kind === "account" && principal.folderId === 0 && principal.userId === collection?.ownerId;
    return isOwn ? ok(collection) : refuse("notFound", phrase("The album or the selection does not exist."));
  };
}

/**
 * Resolves a link to an entry that the principal may share, or the principal's own link to a collection or to an entry
 * that they may link. The entry may be in the trash. Errors: `notFound`.
 */
export function managedLink(linkId: number): Resource<FoundLink> {
  return (tables, principal) => {
    const link = readLink(tables, linkId);
    const action = principal.kind === "account" && link?.userId === principal.userId ? "link" : "share";
    const resources = link === undefined ? [] : [anyEntry(action, link.entryId), ownCollection(link.entryId)];
    return link !== undefined && resources.some((one) => one(tables, principal).ok) ? ok(link) : notFound("link");
  };
}

/**
 * Resolves an entry whose links the principal may list. The principal must be allowed to link the entry, or must be
 * the sponsor of its carried links. Errors: `notFound`, `denied`.
 */
export function entryWithLinks(ref: EntryRef): Resource<LocatedEntry> {
  return (tables, principal) => {
    const found = aliveEntry("read", ref)(tables, principal);
    const isCarried = found.ok && principal.kind === "account" && isSponsor(tables, principal.userId, found.value);
    return isCarried ? found : aliveEntry("link", ref)(tables, principal);
  };
}

/**
 * Resolves a link that the principal may revoke: either a link that they manage, or their own link on an entry that
 * they moved into another owner's folder. Any other link is refused with `notFound`.
 */
export function revocableLink(linkId: number): Resource<FoundLink> {
  return (tables, principal) => {
    const link = readLink(tables, linkId);
    const isOwn = link !== undefined && principal.kind === "account" && link.userId === principal.userId;
    if (isOwn && entryWithLinks(link.entryId)(tables, principal).ok) return ok(link);
    return managedLink(linkId)(tables, principal);
  };
}
