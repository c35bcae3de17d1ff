/** Lists a collection like a folder. */
import { roleOf } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Slices } from "../../kernel/feature.ts";
import { mapInSlices } from "../../kernel/sequences.ts";
import type { TableReader } from "../../store/tables.ts";
import type { View } from "../access/access.ts";
import { itemIdsOf, topItemId, type Collection } from "../access/collections.ts";
import type { LocatedEntry } from "../places/locate.ts";
import { visibleSumsOf } from "../usage/sums.ts";
import { bareCollectionEntry } from "./entry-message.ts";

/** Returns the items that a principal can read. A visitor finds an item that is inside another item only there. */
export function visibleItems(tables: TableReader, view: View, { collectionId }: Collection): Slices<LocatedEntry[]> {
  const { principal } = view;
  return mapInSlices(itemIdsOf(tables, collectionId), (entryId) => {
    const found = view.find(entryId);
    const isNested = found && principal.kind === "link" && topItemId(tables, principal.linkId, found) !== entryId;
    return isNested === true ? undefined : found;
  });
}

/** Returns the message of a collection, with the totals of `items`. */
export function* collectionEntry(
  tables: TableReader,
  { principal }: View,
  collection: Collection,
  items: readonly LocatedEntry[],
): Slices<Entry> {
  const sums = yield* mapInSlices(items, (found) =>
    visibleSumsOf(tables, found, principal.kind === "account" ? roleOf(principal.userId, found) : 0),
  );
  const total = (field: keyof (typeof sums)[number]) => BigInt(sums.reduce((sum, one) => sum + one[field], 0));
  return {
    ...bareCollectionEntry(collection),
    childCount: items.length,
    treeBytes: total("bytes"),
    treeFileCount: total("fileCount"),
    treeFolderCount: total("folderCount"),
  };
}
