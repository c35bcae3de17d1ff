/** Whether a link works, and who may manage it. */
import { linkGoneMessage, ok, refused, type LinkPrincipal, type Result } from "@holdfast/base";
import { LinkState } from "@holdfast/proto/model/v1/link";
import { isAppPasswordValid } from "../../kernel/app-passwords.ts";
import type { Refusal } from "../../kernel/decision.ts";
import type { Resource } from "../../kernel/feature.ts";
import { notFound, refuse } from "../../kernel/refusals.ts";
import { isSuspended } from "../../kernel/suspension.ts";
import { isEnabledPerson, usersTable } from "../../kernel/users.ts";
import { orderedFirstWithPrefix } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { aliveEntry, anyEntry, type EntryRef } from "../tree/access.ts";
import { mayShare } from "../tree/held-shares.ts";
import {
  linkTable,
  linkTokensSet,
  readLinkPolicy,
  sha256Bytes,
  stopReason,
  type LinkPolicy,
  type LinkRecord,
  type StopReason,
} from "../tree/links.ts";
import { locate, type LocatedEntry } from "../tree/locate.ts";
import { isSponsor } from "./carried-shares.ts";

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;

/** The refusal for every link that is unknown or does not work. It does not tell visitors which is the case. */
export const linkGone = refused<Refusal>({ kind: "notFound", message: linkGoneMessage });

/** A link's row with its id. */
export interface FoundLink extends LinkRecord {
  readonly linkId: number;
}

/** The link with this id, whether it works or not. Undefined if there is none. */
export function readLink(tables: TableReader, linkId: number): FoundLink | undefined {
  const link = tables.get(linkTable, [linkId]);
  return link && { ...link, linkId };
}

/** The link whose token has this hash, whether it works or not. */
export function linkByToken(tables: TableReader, tokenSha256: Uint8Array): FoundLink | undefined {
  const key =
    tokenSha256.length === sha256Bytes ? orderedFirstWithPrefix(tables, linkTokensSet, tokenSha256) : undefined;
  return key && readLink(tables, idAtEnd(key));
}

/** Whether a link works for a new visitor, or the first reason why not. */
export function stateOf(tables: TableReader, link: LinkRecord, nowMs: number): LinkState {
  const policy = readLinkPolicy(tables);
  const found = locate(tables, link.entryId);
  if (policy.isForbidden) return LinkState.FORBIDDEN;
  if (found === undefined || found.isInTrash) return LinkState.IN_TRASH;
  if (tables.get(usersTable, [found.ownerId])?.isDisabled !== false) return LinkState.OWNER_DISABLED;
  const reason = link.stopReason ?? reasonToStop(tables, link, found, nowMs);
  if (reason !== undefined)
    return reason === stopReason.appPasswordRevoked ? LinkState.APP_PASSWORD_REVOKED : LinkState.CREATOR_LOST_ACCESS;
  if (link.expiresAtMs !== 0 && link.expiresAtMs <= nowMs) return LinkState.EXPIRED;
  if (isSuspended(tables, link)) return LinkState.SUSPENDED;
  if (policy.requiresPassword && link.passwordHash === "") return LinkState.NEEDS_PASSWORD;
  if (!isExpiryAllowed(policy, link)) return LinkState.NEEDS_EXPIRY;
  return link.visitorsMax !== 0 && link.visitorCount >= link.visitorsMax ? LinkState.USED_UP : LinkState.ACTIVE;
}

/** The `stopReason` if the access with which a link was created has ended. `found` is its entry, outside the trash. */
export function reasonToStop(
  tables: TableReader,
  { userId, appPasswordSha256 }: LinkRecord,
  found: LocatedEntry,
  nowMs: number,
): StopReason | undefined {
  const hasAccess =
    mayShare(tables, userId, found) || (isEnabledPerson(tables, userId) && isSponsor(tables, userId, found));
  if (!hasAccess) return stopReason.creatorLostAccess;
  const isRevoked = appPasswordSha256 !== undefined && !isAppPasswordValid(tables, appPasswordSha256, nowMs);
  return isRevoked ? stopReason.appPasswordRevoked : undefined;
}

/** Whether a link in this state needs somebody to take it over. */
export function isStopped(state: LinkState): boolean {
  return state === LinkState.CREATOR_LOST_ACCESS || state === LinkState.APP_PASSWORD_REVOKED;
}

/** Whether the policy allows an expiry date. It grants an extra day, so that a link can last until local midnight. */
export function isExpiryAllowed(
  { requiresExpiry, expiryDaysMax }: LinkPolicy,
  { expiresAtMs, expirySetAtMs }: Pick<LinkRecord, "expiresAtMs" | "expirySetAtMs">,
): boolean {
  if (!requiresExpiry) return true;
  // The extra hour covers the end of daylight saving time.
  const lifetimeMsMax = expiryDaysMax === 0 ? Infinity : (expiryDaysMax + 1) * dayMs + hourMs;
  return expiresAtMs !== 0 && expiresAtMs - expirySetAtMs <= lifetimeMsMax;
}

/** Whether a visitor must still be counted against the link's visitor limit before they download or upload. */
export function needsPlace(link: LinkRecord, visitorId: number, nowMs: number): boolean {
  return link.visitorsMax !== 0 && !link.places.some((one) => one.visitorId === visitorId && one.untilMs > nowMs);
}

/** Whether a link works for a visitor. After its visitor limit is reached, it works only for those who were counted. */
export function worksFor(tables: TableReader, link: LinkRecord, visitorId: number, nowMs: number): boolean {
  const state = stateOf(tables, link, nowMs);
  return state === LinkState.ACTIVE || (state === LinkState.USED_UP && !needsPlace(link, visitorId, nowMs));
}

/** A visitor's link, if it works for them now. The dispatchers call this before every request. Errors: `notFound`. */
export function workingLink(tables: TableReader, principal: LinkPrincipal, nowMs: number): Result<FoundLink, Refusal> {
  const link = readLink(tables, principal.linkId);
  const isTheirs =
    link?.entryId === principal.entryId &&
    link.isUploadOnly === (principal.role === "uploader") &&
    link.passwordRevision === principal.passwordRevision;
  return isTheirs && worksFor(tables, link, principal.visitorId, nowMs) ? ok(link) : linkGone;
}

/** A visitor with their link. */
export interface Visitor extends Pick<LinkPrincipal, "visitorId" | "senderName"> {
  readonly link: FoundLink;
}

/** The visitor who sent the request. Errors: `denied`, `notFound`. */
export const ownVisit: Resource<Visitor> = (tables, principal) => {
  if (principal.kind !== "link") return refuse("denied", "Only the visitor of a link can do this.");
  const link = readLink(tables, principal.linkId);
  return link === undefined ? linkGone : ok({ ...principal, link });
};

/** A link of an entry that the principal may share, also in the trash. Errors: `notFound`. */
export function managedLink(linkId: number): Resource<FoundLink> {
  return (tables, principal) => {
    const link = readLink(tables, linkId);
    return link !== undefined && anyEntry("share", link.entryId)(tables, principal).ok ? ok(link) : notFound("link");
  };
}

/**
 * An entry whose links the principal may list: one that they may share, or one that they moved to its owner together with
 * links of their own. Errors: `notFound`, `denied`.
 */
export function entryWithLinks(ref: EntryRef): Resource<LocatedEntry> {
  return (tables, principal) => {
    const found = aliveEntry("read", ref)(tables, principal);
    const isCarried = found.ok && principal.kind === "account" && isSponsor(tables, principal.userId, found.value);
    return isCarried ? found : aliveEntry("share", ref)(tables, principal);
  };
}

/** A link that the principal manages, or their own link that they brought along in a move. Errors: `notFound`. */
export function revocableLink(linkId: number): Resource<FoundLink> {
  return (tables, principal) => {
    const link = readLink(tables, linkId);
    const isOwn = link !== undefined && principal.kind === "account" && link.userId === principal.userId;
    if (isOwn && entryWithLinks(link.entryId)(tables, principal).ok) return ok(link);
    return managedLink(linkId)(tables, principal);
  };
}
