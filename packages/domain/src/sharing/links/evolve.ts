/** Applies the events of links to the tables. */
import { must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { noteId, readCounter, setCounter } from "../../kernel/state.ts";
import { currentEpoch } from "../../kernel/suspension.ts";
import { orderedCount, orderedHas, orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import { readCollection } from "../../tree/access/collections.ts";
import { indexItemLink, unindexCollectionLink, unindexItemLink } from "../../tree/access/evolve-collections.ts";
import {
  allLinksSet,
  goneLinkedEntriesSet,
  linksSet,
  linkTable,
  linkTokensSet,
  linkVisitsTable,
  stopReason,
  tokenKey,
  visitMs,
  visitsMax,
  visitsOf,
  type LinkRecord,
} from "../../tree/access/links.ts";
import { bucketLinksCounter } from "../../tree/access/public-buckets.ts";
import { countSharing } from "../../tree/access/share-indexes.ts";
import { forgetCommentUsage } from "../../tree/entries/comments.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { entryOf } from "../../tree/evolve-entries.ts";

const initialUsage = {
  passwordRevision: 0,
  visitorCount: 0,
  places: [],
  uploadedBytes: 0,
  uploadedFileCount: 0,
  uploadedFolderCount: 0,
  visitCount: 0,
  lastVisitAtMs: 0,
} as const;

/** Adds a link. */
export function evolveLinkCreated(tables: Tables, event: EventOf<"linkCreated">, context: EvolveContext): void {
  const { kind: _kind, linkId, ...fields } = event;
  tables.set(linkTable, [linkId], {
    ...fields,
    ...initialUsage,
    createdAtMs: context.atMs,
    expirySetAtMs: context.atMs,
    accessEpoch: currentEpoch(tables),
  });
  noteId(tables, "user", linkId);
  for (const set of [linksSet(event.entryId), allLinksSet]) orderedInsert(tables, set, idKey(linkId));
  orderedInsert(tables, linkTokensSet, tokenKey(event.tokenSha256, linkId));
  if (readCollection(tables, event.entryId) === undefined) countSharing(tables, event.entryId, { links: 1 }, context);
  if (event.parentLinkId !== undefined) indexItemLink(tables, event.parentLinkId, linkId);
  if (event.bucket !== undefined) setCounter(tables, bucketLinksCounter, readCounter(tables, bucketLinksCounter) + 1);
}

/** Changes a link's settings. A new password ends all visits, and removing the visitor limit resets the count. */
export function evolveLinkUpdated(tables: Tables, event: EventOf<"linkUpdated">, { atMs }: EvolveContext): void {
  const { linkId, passwordHash, expiresAtMs, visitorsMax, uploadBytesMax, allowsComments, allowsUploads } = event;
  changeLink(tables, linkId, ({ passwordRevision }) => ({
    ...(passwordHash === undefined ? {} : { passwordHash, passwordRevision: passwordRevision + 1 }),
    ...(expiresAtMs === undefined ? {} : { expiresAtMs, expirySetAtMs: atMs }),
    ...(visitorsMax === undefined ? {} : { visitorsMax }),
    ...(visitorsMax === 0 ? { visitorCount: 0, places: [] } : {}),
    ...(uploadBytesMax === undefined ? {} : { uploadBytesMax }),
    ...(allowsComments === undefined ? {} : { allowsComments }),
    ...(allowsUploads === undefined ? {} : { allowsUploads }),
  }));
}

/** Deletes a link and its visits. Its entry may have been deleted already. */
export function evolveLinkRemoved(tables: Tables, event: EventOf<"linkRemoved">, context: EvolveContext): void {
  const { linkId, entryId } = event;
  const { tokenSha256, parentLinkId } = linkOf(tables, linkId);
  orderedRemove(tables, linkTokensSet, tokenKey(tokenSha256, linkId));
  if (parentLinkId !== undefined) unindexItemLink(tables, parentLinkId, linkId);
  for (const set of [linksSet(entryId), allLinksSet]) orderedRemove(tables, set, idKey(linkId));
  tables.delete(linkTable, [linkId]);
  forgetCommentUsage(tables, linkId);
  if (visitsOf(tables, linkId).length > 0) tables.delete(linkVisitsTable, [linkId]);
  const collection = readCollection(tables, entryId);
  if (collection !== undefined) unindexCollectionLink(tables, collection, linkId);
  else if (!orderedHas(tables, goneLinkedEntriesSet, idKey(entryId)))
    countSharing(tables, entryId, { links: -1 }, context);
  else if (orderedCount(tables, linksSet(entryId)) === 0) orderedRemove(tables, goneLinkedEntriesSet, idKey(entryId));
}

/**
 * Records a visit at the top of the link's list of visits. If the event has a `placeUntilMs`, the visitor also uses up
 * one slot of the link's visitor limit.
 */
export function evolveLinkVisited(tables: Tables, event: EventOf<"linkVisited">, { atMs }: EvolveContext): void {
  const { linkId, visitorId, ip, client, senderName, hasDownloaded, originId, placeUntilMs: untilMs } = event;
  const visits = visitsOf(tables, linkId);
  const running = visits.find((one) => one.visitorId === visitorId && one.atMs + visitMs > atMs);
  const visit = { uploadedFileCount: 0, uploadedBytes: 0, ...running, visitorId, atMs, ip, client, senderName };
  const others = visits.filter((one) => one !== running).slice(0, visitsMax - 1);
  tables.set(linkVisitsTable, [linkId], { visits: [{ ...visit, hasDownloaded }, ...others] });
  changeLink(tables, linkId, ({ visitCount, visitorCount, places }) => ({
    visitCount: visitCount + (running === undefined ? 1 : 0),
    lastVisitAtMs: atMs,
    ...(untilMs !== 0 && {
      visitorCount: visitorCount + 1,
      places: [...places.filter((place) => place.untilMs > atMs), { visitorId, originId, untilMs }],
    }),
  }));
}

/**
 * Adds a visitor's upload to the link's totals. A new folder records which visitor created it, because only that
 * visitor may upload into the folder.
 */
export function evolveLinkUploaded(tables: Tables, event: EventOf<"linkUploaded">): void {
  const { linkId, visitorId, senderName, entryId, sizeBytes, sentName } = event;
  if (event.isFolder) {
    tables.set(entryTable, [entryId], { ...entryOf(tables, entryId), visitorId, sentName });
    return changeLink(tables, linkId, (link) => ({ uploadedFolderCount: link.uploadedFolderCount + 1 }));
  }
  const withFile = (sums: Pick<LinkRecord, "uploadedFileCount" | "uploadedBytes">) => ({
    uploadedFileCount: sums.uploadedFileCount + 1,
    uploadedBytes: sums.uploadedBytes + sizeBytes,
  });
  changeLink(tables, linkId, withFile);
  const visits = visitsOf(tables, linkId);
  const position = visits.findIndex((one) => one.visitorId === visitorId);
  const visit = visits[position];
  if (visit !== undefined)
    tables.set(linkVisitsTable, [linkId], {
      visits: visits.with(position, { ...visit, ...withFile(visit), senderName }),
    });
}

/** Stops a link. It stays stopped even if its creator gets access again. */
export function evolveLinkStopped(tables: Tables, { linkId, isAppPasswordRevoked }: EventOf<"linkStopped">): void {
  const reason = isAppPasswordRevoked ? stopReason.appPasswordRevoked : stopReason.creatorLostAccess;
  changeLink(tables, linkId, () => ({ stopReason: reason }));
}

/** Gives a link a new creator, and makes it work again. */
export function evolveLinkTakenOver(tables: Tables, event: EventOf<"linkTakenOver">): void {
  const { linkId, userId, appPasswordSha256, isByEditor } = event;
  changeLink(tables, linkId, () => ({ userId, appPasswordSha256, isByEditor, stopReason: undefined }));
}

/** Stores a link's token after it has been encrypted with the newest key. */
export function evolveLinkResealed(tables: Tables, { linkId, encryptedToken }: EventOf<"linkResealed">): void {
  changeLink(tables, linkId, () => ({ encryptedToken }));
}

function changeLink(tables: Tables, linkId: number, changesOf: (link: LinkRecord) => Partial<LinkRecord>): void {
  const link = linkOf(tables, linkId);
  tables.set(linkTable, [linkId], { ...link, ...changesOf(link) });
}

function linkOf(tables: Tables, linkId: number): LinkRecord {
  return must(tables.get(linkTable, [linkId]), "the link of an event exists");
}
