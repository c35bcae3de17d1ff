/** Applies the events of collections to the tables, and updates their indexes when links, shares and accounts change. */
import { must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { addToCounter, noteId } from "../../kernel/state.ts";
import { orderedCount, orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import {
  albumShareKey,
  albumSharesSet,
  collectionItemsTable,
  collectionTable,
  goneCollectorsSet,
  goneParentLinksSet,
  itemIdsOf,
  itemLinksCounter,
  itemLinksSet,
  ownedCollectionsSet,
  readCollection,
  receivedAlbumsSet,
  type Collection,
} from "./collections.ts";
import { linksSet } from "./links.ts";
import { shareTable } from "./shares.ts";

/** Creates or changes a collection. */
export function evolveCollectionSet(tables: Tables, event: EventOf<"collectionSet">, context: EvolveContext): void {
  const { kind: _kind, collectionId, ...fields } = event;
  const { createdAtMs = dateOf(context), granteeIds = [] } = readCollection(tables, collectionId) ?? {};
  tables.set(collectionTable, [collectionId], { ...fields, createdAtMs });
  noteId(tables, "entry", collectionId);
  orderedInsert(tables, ownedCollectionsSet(event.ownerId), idKey(collectionId));
  for (const id of granteeIds) orderedRemove(tables, receivedAlbumsSet(id), idKey(collectionId));
  for (const id of event.granteeIds) orderedInsert(tables, receivedAlbumsSet(id), idKey(collectionId));
}

/** Adds and removes items. */
export function evolveCollectionItemsChanged(tables: Tables, event: EventOf<"collectionItemsChanged">): void {
  const { collectionId, addedIds } = event;
  const removedIds = new Set(event.removedIds);
  const entryIds = [...itemIdsOf(tables, collectionId).filter((id) => !removedIds.has(id)), ...addedIds];
  tables.set(collectionItemsTable, [collectionId], { entryIds });
}

/** Deletes a collection that has no links and no shares left. */
export function deleteCollection(tables: Tables, { collectionId }: { readonly collectionId: number }): void {
  const { ownerId, granteeIds } = must(readCollection(tables, collectionId), "the collection of an event exists");
  tables.delete(collectionTable, [collectionId]);
  tables.delete(collectionItemsTable, [collectionId]);
  for (const set of [ownedCollectionsSet(ownerId), ...granteeIds.map(receivedAlbumsSet)])
    orderedRemove(tables, set, idKey(collectionId));
  if (orderedCount(tables, ownedCollectionsSet(ownerId)) === 0)
    orderedRemove(tables, goneCollectorsSet, idKey(ownerId));
}

/** Queues the collections of a deleted account for deletion. */
export function forgetCollections(tables: Tables, userId: number): void {
  if (orderedCount(tables, ownedCollectionsSet(userId)) > 0) orderedInsert(tables, goneCollectorsSet, idKey(userId));
}

/** Records a new item link. */
export function indexItemLink(tables: Tables, parentLinkId: number, linkId: number): void {
  orderedInsert(tables, itemLinksSet(parentLinkId), idKey(linkId));
  addToCounter(tables, itemLinksCounter, 1);
}

/** Records that an item link was removed. */
export function unindexItemLink(tables: Tables, parentLinkId: number, linkId: number): void {
  orderedRemove(tables, itemLinksSet(parentLinkId), idKey(linkId));
  addToCounter(tables, itemLinksCounter, -1);
  if (orderedCount(tables, itemLinksSet(parentLinkId)) === 0)
    orderedRemove(tables, goneParentLinksSet, idKey(parentLinkId));
}

/** Queues the item links of a collection's removed link. Only an album outlasts its last link. */
export function unindexCollectionLink(tables: Tables, collection: Collection, linkId: number): void {
  if (orderedCount(tables, itemLinksSet(linkId)) > 0) orderedInsert(tables, goneParentLinksSet, idKey(linkId));
  if (!collection.isAlbum && orderedCount(tables, linksSet(collection.collectionId)) === 0)
    deleteCollection(tables, collection);
}

/** Records because of which albums a share exists. With an empty list, it becomes an ordinary share. */
export function setShareAlbums(
  tables: Tables,
  { entryId, granteeId, albumIds }: Omit<EventOf<"shareAlbumsSet">, "kind">,
): void {
  const share = tables.get(shareTable, [entryId, granteeId]);
  if (share === undefined || (share.albumIds === undefined && albumIds.length === 0)) return;
  const key = albumShareKey(granteeId, entryId);
  for (const id of share.albumIds ?? []) orderedRemove(tables, albumSharesSet(id), key);
  for (const id of albumIds) orderedInsert(tables, albumSharesSet(id), key);
  tables.set(shareTable, [entryId, granteeId], { ...share, albumIds: albumIds.length > 0 ? albumIds : undefined });
}
