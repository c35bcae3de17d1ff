/**
 * A collection is a named list of entries: an album, or the items of a link to several items. It gives no access
 * itself. Its link includes an item only through an *item link*, which is an ordinary link to that item without a URL,
 * and its grantees get an ordinary share of each item. All rules for links and shares therefore apply to each item.
 */
import { concatBytes, inheritedPath, type Principal } from "@holdfast/base";
import { appPasswordTable } from "../../kernel/app-passwords.ts";
import { idPart } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import { flag, listOf, record, text, uint } from "../../store/value-codec.ts";
import { locate, type LocatedEntry } from "../places/locate.ts";
import { holderOf } from "./held-shares.ts";
import { obstacleAtEntry } from "./link-creators.ts";
import { linkIdsOf, linkTable, type LinkRecord } from "./links.ts";

/** See `holdfast.model.v1.Collection`. */
interface CollectionRecord {
  readonly ownerId: number;
  readonly name: string;
  readonly isAlbum: boolean;
  readonly createdAtMs: number;
  /** It can contain people and groups that have been deleted. */
  readonly granteeIds: readonly number[];
}

/** A collection's row with its id. */
export interface Collection extends CollectionRecord {
  readonly collectionId: number;
}

/** Collections; key: collection id. The ids come from the sequence of entries, so that a link can have one as its entry. */
export const collectionTable = defineTable({
  name: "collection",
  tag: 0xb1,
  keyParts: [idPart],
  value: record<CollectionRecord>({
    ownerId: uint,
    name: text,
    isAlbum: flag,
    createdAtMs: uint,
    granteeIds: listOf(uint),
  }),
});

/** The items of each collection, oldest first; key: collection id. Deleting an entry does not update this table. */
export const collectionItemsTable = defineTable({
  name: "collectionItems",
  tag: 0xb2,
  keyParts: [idPart],
  value: record<{ readonly entryIds: readonly number[] }>({ entryIds: listOf(uint) }),
});

/** The collections that an account owns; keys by `idKey`. */
export function ownedCollectionsSet(userId: number): OrderedSet {
  return { family: orderedFamily.collectionsOfOwner, group: userId };
}

/** The deleted accounts that still own collections; keys by `idKey`. No account has the id 0. */
export const goneCollectorsSet = ownedCollectionsSet(0);

/** The albums that are shared with a person or a group; keys by `idKey`. */
export function receivedAlbumsSet(granteeId: number): OrderedSet {
  return { family: orderedFamily.albumsOfGrantee, group: granteeId };
}

/** The item links of a collection's link; keys by `idKey`. */
export function itemLinksSet(linkId: number): OrderedSet {
  return { family: orderedFamily.itemLinks, group: linkId };
}

/** The revoked links that still have item links; keys by `idKey`. No link has the id 0. */
export const goneParentLinksSet = itemLinksSet(0);

/** The counter of all item links. */
export const itemLinksCounter = "links:ofItems";

/** The shares that exist because of an album; keys by `albumShareKey`. */
export function albumSharesSet(collectionId: number): OrderedSet {
  return { family: orderedFamily.albumShares, group: collectionId };
}

/** A key of `albumSharesSet`. */
export function albumShareKey(granteeId: number, entryId: number): Uint8Array {
  return concatBytes([idKey(granteeId), idKey(entryId)]);
}

/** Returns the collection with this id, if there is one. */
export function readCollection(tables: TableReader, collectionId: number): Collection | undefined {
  const row = tables.get(collectionTable, [collectionId]);
  return row && { ...row, collectionId };
}

/** Returns the ids of a collection's items. Some of the entries may no longer exist. */
export function itemIdsOf(tables: TableReader, collectionId: number): readonly number[] {
  return tables.get(collectionItemsTable, [collectionId])?.entryIds ?? [];
}

/** Returns a collection if the principal may see its name and list those of its items that the principal can read. */
export function visibleCollection(tables: TableReader, principal: Principal, id: number): Collection | undefined {
  const collection = readCollection(tables, id);
  if (collection === undefined || principal.kind === "cluster") return undefined;
  if (principal.kind === "link") return principal.entryId === id ? collection : undefined;
  const isAmong = ({ granteeId }: { readonly granteeId: number }) =>
    granteeId === collection.ownerId || collection.granteeIds.includes(granteeId);
  return principal.folderId === 0 && holderOf(tables, principal.userId).grantees.some(isAmong) ? collection : undefined;
}

/** Returns the item link through which a collection's link includes an entry, whether or not it works. */
export function itemLinkOf(
  tables: TableReader,
  parentLinkId: number,
  entryId: number,
): (LinkRecord & { readonly linkId: number }) | undefined {
  for (const linkId of linkIdsOf(tables, entryId)) {
    const link = tables.get(linkTable, [linkId]);
    if (link?.parentLinkId === parentLinkId) return { ...link, linkId };
  }
  return undefined;
}

/** Returns the id of the outermost item whose item link gives the visitors of a collection's link access to an entry. */
export function linkedItemId(tables: TableReader, linkId: number, found: LocatedEntry): number | undefined {
  if (found.hasLinks !== true) return undefined;
  return inheritedPath(found).findLast((entryId) => {
    const link = itemLinkOf(tables, linkId, entryId);
    if (link === undefined || obstacleAtEntry(tables, link) !== undefined) return false;
    return link.appPasswordSha256 === undefined || tables.get(appPasswordTable, [link.appPasswordSha256]) !== undefined;
  });
}

/** The visitor of a collection's link is judged as a visitor of the item link that reaches the entry, if there is one. */
export function throughItemLink(tables: TableReader, principal: Principal, found: LocatedEntry): Principal {
  if (principal.kind !== "link" || [found.entryId, ...found.ancestorIds].includes(principal.entryId)) return principal;
  return { ...principal, entryId: linkedItemId(tables, principal.linkId, found) ?? principal.entryId };
}

/**
 * Returns the id of the item at which a visitor's path to an entry starts. If a link includes both a folder and a
 * restricted folder in it, the restricted folder appears in its usual place.
 */
export function topItemId(tables: TableReader, linkId: number, found: LocatedEntry): number {
  let topId = found.entryId;
  for (let below: LocatedEntry | undefined = found; below !== undefined;) {
    const itemId: number | undefined = linkedItemId(tables, linkId, below);
    if (itemId === undefined) break;
    topId = itemId;
    below = itemId === below.restrictedId ? locate(tables, locate(tables, itemId)?.entry.parentId ?? 0) : undefined;
  }
  return topId;
}
