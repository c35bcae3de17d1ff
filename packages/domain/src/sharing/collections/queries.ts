/** The queries that describe collections to their owners and grantees. */
import { must, type AccountPrincipal } from "@holdfast/base";
import {
  GetCollectionResponseSchema,
  ListCollectionsResponseSchema,
  type GetCollectionResponse,
  type ListCollectionsResponse,
} from "@holdfast/proto/master/v1/collections";
import { messageOf } from "@holdfast/proto/plain";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { profileOf } from "../../kernel/profiles.ts";
import { mapInSlices } from "../../kernel/sequences.ts";
import { idsIn } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import type { View } from "../../tree/access/access.ts";
import {
  ownedCollectionsSet,
  readCollection,
  receivedAlbumsSet,
  type Collection,
} from "../../tree/access/collections.ts";
import { holderOf } from "../../tree/access/held-shares.ts";
import { linkIdsOf, readLinkPolicy } from "../../tree/access/links.ts";
import { visibleItems } from "../../tree/listings/collection-items.ts";
import { shownEntry } from "../../tree/listings/shown.ts";
import { describeLink } from "../links/queries.ts";
import { isReceived, receiverIdsOf } from "./grants.ts";

function describe(tables: TableReader, collection: Collection, userId: number) {
  const { collectionId, name, isAlbum, createdAtMs, ownerId, granteeIds } = collection;
  const access = ownerId === userId && {
    grantees: granteeIds.flatMap((id) => profileOf(tables, id) ?? []),
    linkCount: linkIdsOf(tables, collectionId).length,
  };
  return { collectionId, name, isAlbum, createdAtMs, owner: profileOf(tables, ownerId), ...access };
}

/** Lists an account's collections, and the albums that are shared with it or with its groups. */
export function* listCollections(tables: TableReader, { userId }: AccountPrincipal): Slices<ListCollectionsResponse> {
  const received = holderOf(tables, userId).grantees.map(({ granteeId }) => receivedAlbumsSet(granteeId));
  const ids = new Set(
    (yield* mapInSlices([ownedCollectionsSet(userId), ...received], (set) => idsIn(tables, set))).flat(),
  );
  const collections = yield* mapInSlices(
    [...ids].sort((one, other) => one - other),
    (id) => describe(tables, must(readCollection(tables, id), "a listed collection exists"), userId),
  );
  return messageOf(ListCollectionsResponseSchema, { collections });
}

/** Describes a collection to its owner. */
export function* getCollection(
  tables: TableReader,
  { collection, view, nowMs }: QueryContext & { readonly collection: Collection; readonly view: View },
): Slices<GetCollectionResponse> {
  const items = yield* visibleItems(tables, view, collection);
  const receiverIds = receiverIdsOf(tables, collection);
  const withheldEntries = yield* mapInSlices(items, (found) =>
    receiverIds.every((id) => isReceived(tables, id, found)) ? undefined : shownEntry(tables, view, found),
  );
  const answer = messageOf(GetCollectionResponseSchema, {
    collection: describe(tables, collection, collection.ownerId),
    entryIds: items.map(({ entryId }) => entryId),
    links: linkIdsOf(tables, collection.collectionId).flatMap((id) => describeLink(tables, id, nowMs) ?? []),
    policy: readLinkPolicy(tables),
  });
  return { ...answer, withheldEntries };
}
