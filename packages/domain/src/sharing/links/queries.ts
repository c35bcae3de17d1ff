/** The queries that describe links to their visitors, their managers and administrators. */
import { HoldfastError, inheritedPath, linkSuspendedMessage, must, safeInteger } from "@holdfast/base";
import {
  GetLinkResponseSchema,
  ListAllLinksResponseSchema,
  ListLinksResponseSchema,
  ResolveLinkResponseSchema,
  SealedLinkSchema,
  type GetLinkResponse,
  type ListAllLinksRequest,
  type ListAllLinksResponse,
  type ListLinksResponse,
  type ResolveLinkRequest,
  type ResolveLinkResponse,
} from "@holdfast/proto/master/v1/links";
import { CollectionKind, LinkState } from "@holdfast/proto/model/v1/link";
import { EntryKind, EntrySchema, type Entry } from "@holdfast/proto/model/v1/model";
import { messageOf } from "@holdfast/proto/plain";
import {
  linkByToken,
  linkGone,
  needsPlace,
  readLink,
  revocableLink,
  stateOf,
  worksFor,
  type FoundLink,
} from "../../changes/sharing/link-access.ts";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { pageLimit } from "../../kernel/page-limit.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { queryError } from "../../kernel/refusals.ts";
import { readCounter } from "../../kernel/state.ts";
import { orderedCount, orderedPage, orderedRank } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { aliveEntry, viewOf, type View } from "../../tree/access/access.ts";
import {
  itemIdsOf,
  itemLinksCounter,
  itemLinksSet,
  readCollection,
  type Collection,
} from "../../tree/access/collections.ts";
import { allLinksSet, linkIdsOf, linksSet, readLinkPolicy, visitsOf } from "../../tree/access/links.ts";
import { exposureAt, linksOfPublicName, placeInPublicBucket } from "../../tree/access/public-buckets.ts";
import { entryKind } from "../../tree/entries/entries.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import { bareCollectionEntry } from "../../tree/listings/entry-message.ts";
import { shownEntry, type SeenEntry } from "../../tree/listings/shown.ts";
import { locate } from "../../tree/places/locate.ts";
import { numberOfLink } from "./find-share.ts";
import { isRecorded } from "./visits.ts";

const checkedItemsMax = 100;

/**
 * Returns what a gateway needs to serve a visitor's request. Errors: `notFound` if the link does not work for the
 * visitor.
 */
export function* resolveLink(
  tables: TableReader,
  request: ResolveLinkRequest,
  { nowMs }: QueryContext,
): Slices<ResolveLinkResponse> {
  const link = linkByToken(tables, request.tokenSha256);
  const originId = safeInteger(request.resumingOriginId, "resuming_origin_id");
  const resumed = link?.places.findLast((one) => originId !== 0 && one.originId === originId && one.untilMs > nowMs);
  const visitorId = resumed?.visitorId ?? safeInteger(request.visitorId, "visitor_id");
  if (link !== undefined && stateOf(tables, link, nowMs) === LinkState.SUSPENDED)
    throw new HoldfastError("notFound", linkSuspendedMessage, { reason: "LinkSuspended" });
  if (link === undefined || !worksFor(tables, link, visitorId, nowMs)) throw queryError(linkGone.error);
  const collection = readCollection(tables, link.entryId);
  const entry = collection === undefined ? entryForVisitor(tables, link) : bareCollectionEntry(collection);
  if (collection?.isAlbum === false && !(yield* includesAnItem(tables, link))) throw queryError(linkGone.error);
  const answer = messageOf(ResolveLinkResponseSchema, {
    ...link,
    visitorId,
    hasVisitorLimit: link.visitorsMax !== 0,
    isVisitRecorded: isRecorded(tables, { link, visitorId }, { isTransfer: false, atMs: nowMs }),
    isTransferRecorded: isRecorded(tables, { link, visitorId }, { isTransfer: true, atMs: nowMs }),
    sharerId: link.userId,
    sharerName:
      profileOf(tables, link.userId)?.name || profileOf(tables, locate(tables, link.entryId)?.ownerId ?? 0)?.name,
    collectionKind: kindOf(collection),
    needsPlace: needsPlace(link, visitorId, nowMs),
    placesLeft: Math.max(0, link.visitorsMax - link.visitorCount),
    uploadBytesLeft: Math.max(0, link.uploadBytesMax - link.uploadedBytes),
  });
  answer.entry = entry;
  return answer;
}

function visitorView(tables: TableReader, link: FoundLink): View {
  return viewOf(tables, { ...link, kind: "link", role: "viewer", visitorId: 0, senderName: "" });
}

function entryForVisitor(tables: TableReader, link: FoundLink): Entry {
  const { entryId } = link;
  const found = must(locate(tables, entryId), "a link that works has its entry");
  if (link.isUploadOnly) return messageOf(EntrySchema, { entryId, name: found.entry.name, kind: EntryKind.FOLDER });
  return shownEntry(tables, visitorView(tables, link), found);
}

/** A link to several items ends with the last of them, as a link to that item would. */
function* includesAnItem(tables: TableReader, link: FoundLink): Slices<boolean> {
  const view = visitorView(tables, link);
  for (const entryId of itemIdsOf(tables, link.entryId)) {
    if (view.find(entryId) !== undefined) return true;
    yield;
  }
  return false;
}

function kindOf(collection: Collection | undefined): CollectionKind {
  if (collection === undefined) return CollectionKind.UNSPECIFIED;
  return collection.isAlbum ? CollectionKind.ALBUM : CollectionKind.SELECTION;
}

/** Returns a link with its recent visits. */
export function getLink(tables: TableReader, link: FoundLink, nowMs: number): GetLinkResponse {
  const described = describeLink(tables, link.linkId, nowMs);
  return messageOf(GetLinkResponseSchema, { link: described, visits: visitsOf(tables, link.linkId) });
}

/**
 * Lists an entry's links, and the links through which visitors can view a folder above the entry. A folder's links are
 * included only if the principal may share that folder. Editors see only the links that they created.
 */
export function* listLinks(
  tables: TableReader,
  { found, view, nowMs }: QueryContext & SeenEntry,
): Slices<ListLinksResponse> {
  const linksOf = (entryId: number) =>
    linkIdsOf(tables, entryId).flatMap((id) => describeLink(tables, id, nowMs) ?? []);
  const inheritedLinks = [];
  for (const id of inheritedPath(found).slice(1)) {
    yield;
    if (orderedCount(tables, linksSet(id)) === 0 || !aliveEntry("share", id)(tables, view.principal).ok) continue;
    for (const one of linksOf(id))
      if (!one.link.isUploadOnly && one.link.bucket === undefined)
        inheritedLinks.push(messageOf(SealedLinkSchema, one));
  }
  const policy = readLinkPolicy(tables);
  const own = linksOf(found.entryId).filter(({ link }) => revocableLink(link.linkId)(tables, view.principal).ok);
  const links = own.filter(({ link }) => link.parentLinkId === undefined);
  for (const one of [
    ...own.filter((other) => !links.includes(other)),
    ...linksFromBucket(tables, { found, view }, nowMs),
  ])
    inheritedLinks.push(messageOf(SealedLinkSchema, one));
  return { ...messageOf(ListLinksResponseSchema, { links, policy }), inheritedLinks };
}

/** Describes the links of an enclosing bucket that make an entry readable, if the principal manages them. */
function linksFromBucket(tables: TableReader, { found, view }: SeenEntry, nowMs: number) {
  const place = placeInPublicBucket(tables, found);
  if (place === undefined || place.key === "") return [];
  return place.links
    .filter((link) => exposureAt({ ...place, links: [link] }, found.entry) === "all")
    .filter(({ linkId }) => revocableLink(linkId)(tables, view.principal).ok)
    .flatMap(({ linkId }) => describeLink(tables, linkId, nowMs) ?? [])
    .map((described) => ({ ...described, objectKey: place.key }));
}

/** Returns a page of all links in the cluster, newest first. It omits item links, because it lists their parents. */
export function* listAllLinks(
  tables: TableReader,
  request: ListAllLinksRequest,
  { nowMs }: QueryContext,
): Slices<ListAllLinksResponse> {
  const limit = pageLimit(request.limit, { whenZero: 200, max: 1000 });
  const storedCount = orderedCount(tables, allLinksSet);
  const always = { totalCount: storedCount - readCounter(tables, itemLinksCounter), policy: readLinkPolicy(tables) };
  if (request.bucketName !== undefined) {
    const named = linksOfPublicName(tables, request.bucketName);
    const links = named.flatMap(({ linkId }) => describeLink(tables, linkId, nowMs) ?? []);
    return messageOf(ListAllLinksResponseSchema, { ...always, links });
  }
  if (request.tokenSha256.length > 0) {
    const link = linkByToken(tables, request.tokenSha256);
    const described = link && describeLink(tables, link.linkId, nowMs);
    return messageOf(ListAllLinksResponseSchema, { ...always, links: described === undefined ? [] : [described] });
  }
  const links = [];
  let offset = request.cursor.length === 0 ? storedCount : orderedRank(tables, allLinksSet, request.cursor);
  let cursor: Uint8Array | undefined;
  while (offset > 0 && links.length < limit) {
    yield;
    [cursor] = orderedPage(tables, allLinksSet, { offset: --offset, limit: 1 });
    const linkId = idAtEnd(must(cursor, "the offset is within the set"));
    const described = readLink(tables, linkId)?.parentLinkId === undefined && describeLink(tables, linkId, nowMs);
    if (described) links.push(described);
  }
  return messageOf(ListAllLinksResponseSchema, { ...always, links, cursor: offset === 0 ? undefined : cursor });
}

/** A link to several items of which none works has the state of its first item link, if it has few enough to check. */
function shownState(tables: TableReader, link: FoundLink, nowMs: number): LinkState {
  const state = stateOf(tables, link, nowMs);
  if (state !== LinkState.ACTIVE || readCollection(tables, link.entryId)?.isAlbum !== false) return state;
  const itemLinkIds = firstIds(tables, itemLinksSet(link.linkId), checkedItemsMax + 1);
  const stateOfItem = (id: number) => stateOf(tables, must(readLink(tables, id), "an item link exists"), nowMs);
  if (itemLinkIds.length > checkedItemsMax || itemLinkIds.some((id) => stateOfItem(id) === state)) return state;
  return itemLinkIds[0] === undefined ? LinkState.IN_TRASH : stateOfItem(itemLinkIds[0]);
}

/** Returns the `SealedLink` fields that describe a link, or undefined if the link or its entry was deleted. */
export function describeLink(tables: TableReader, linkId: number, nowMs: number) {
  const link = readLink(tables, linkId);
  // An item link shows the settings of its parent. The parent's URL stays secret, because it opens other items too.
  const settings = link?.parentLinkId === undefined ? link : readLink(tables, link.parentLinkId);
  if (link === undefined || settings === undefined) return undefined;
  const { entryId, parentLinkId, encryptedToken } = link;
  const collection = readCollection(tables, settings.entryId);
  const found = locate(tables, entryId);
  const target = found ? { ...found.entry, ownerId: found.ownerId } : readCollection(tables, entryId);
  if (target === undefined) return undefined;
  const facts = {
    entryName: target.name,
    isFolder: found?.entry.kind !== entryKind.file,
    state: shownState(tables, link, nowMs),
    hasPassword: settings.passwordHash !== "",
    creator: profileOf(tables, link.userId),
    owner: profileOf(tables, target.ownerId),
    collectionKind: kindOf(collection),
    itemOfCollectionId: parentLinkId === undefined ? undefined : settings.entryId,
  };
  const described = { ...settings, linkId, entryId, parentLinkId, ...facts };
  return { link: described, encryptedToken, shareNumber: numberOfLink(link) };
}
