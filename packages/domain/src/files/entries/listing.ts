import { create } from "@bufbuild/protobuf";
import { ByteWriter, must, teamFoldersId } from "@holdfast/base";
import {
  ListFolderResponseSchema,
  type ListFolderRequest,
  type ListFolderResponse,
} from "@holdfast/proto/master/v1/entries";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { packEntry, packFile, type UsualFields } from "@holdfast/proto/packed-entries";
import type { QueryContext, Slices } from "../../kernel/feature.ts";
import { pageLimit } from "../../kernel/page-limit.ts";
import { absent } from "../../kernel/refusals.ts";
import { orderedCount, orderedIds, orderedOffsetAfter, orderedPage } from "../../store/ordered-index.ts";
import { sliceCost } from "../../store/step-meter.ts";
import type { TableReader } from "../../store/tables.ts";
import { type View } from "../../tree/access/access.ts";
import { holderOf } from "../../tree/access/held-shares.ts";
import { isPublicChild, placeInPublicBucket } from "../../tree/access/public-buckets.ts";
import { everHeldTeamFolderIds } from "../../tree/access/share-names.ts";
import { childSortKey } from "../../tree/entries/collation.ts";
import { propertiesOf, propertyBytes, type DeadProperty } from "../../tree/entries/dead-properties.ts";
import { childrenSet, entryKind, entryTable } from "../../tree/entries/entries.ts";
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import { entryToWire, usualFileFields } from "../../tree/listings/entry-message.ts";
import { showChildren, shownEntry } from "../../tree/listings/shown.ts";
import { childNamed } from "../../tree/places/children.ts";
import type { LocatedEntry } from "../../tree/places/locate.ts";
import { unreachableFolderNames } from "../desktop-sync/departed-folders.ts";
import { closedChildren, getEntry, listFolder, type Listed, type Place } from "./queries.ts";

/** The default and maximum number of entries in a page of a complete listing. */
export const pageLimits = { whenZero: 16_000, max: 16_000 } as const;
/** A page ends as soon as it exceeds this size. */
const pageBytesMax = 512 * 1024;
/** The typical size of a packed entry with an average name and a checksum. */
const usualEntryBytes = 160;

/** Collects the packed entries of a page, and their dead properties if the request asks for them. */
export class PackedPage {
  readonly properties: { readonly entryId: bigint; readonly properties: DeadProperty[] }[] = [];
  readonly writer: ByteWriter;
  readonly #tables: TableReader;
  readonly #withProperties: boolean;
  #propertyBytes = 0;

  constructor(tables: TableReader, { withProperties = false }: ListFolderRequest, expectedCount: number) {
    // The additional 1 kB leaves room for the last entry, which exceeds the limit, so that the buffer need not grow.
    this.writer = new ByteWriter(Math.min(expectedCount * usualEntryBytes, pageBytesMax) + 1024);
    this.#tables = tables;
    this.#withProperties = withProperties;
  }

  get isFull(): boolean {
    return this.writer.length + this.#propertyBytes > pageBytesMax;
  }

  add(entry: Entry): void {
    packEntry(this.writer, entry);
    this.addPropertiesOf(entry);
  }

  addFile(file: UsualFields): void {
    packFile(this.writer, file);
    this.addPropertiesOf(file);
  }

  addPropertiesOf(entry: Pick<UsualFields, "entryId" | "hasProperties">): void {
    if (!this.#withProperties || entry.hasProperties !== true) return;
    const properties = [...propertiesOf(this.#tables, Number(entry.entryId), entry)];
    this.properties.push({ entryId: BigInt(entry.entryId), properties });
    this.#propertyBytes += propertyBytes(properties);
  }

  fields() {
    return { packedEntries: this.writer.finish(), properties: this.properties };
  }
}

/** Returns a page of a complete folder listing. See `ListFolderRequest.is_listing`. */
export function* listingPage(
  tables: TableReader,
  request: ListFolderRequest,
  context: QueryContext & Listed,
): Slices<ListFolderResponse> {
  const { found, view, index } = context;
  const limit = pageLimit(request.limit, pageLimits);
  if (!("entry" in found)) return packed(tables, request, yield* listFolder(tables, { ...request, limit }, context));
  const { entryId, entry } = found;
  if (entry.kind !== entryKind.folder && request.acceptsFile !== true) throw absent("folder");
  // A query that is paused starts again on a snapshot. A long page will be paused anyway, so it pauses before any work.
  if (Math.min(entry.childCount, limit) > sliceCost) tables.meter.charge(sliceCost);
  yield;
  const place: Place =
    request.omitsAncestors === true && entry.parentId !== 0
      ? { entry: shownEntry(tables, view, found), ancestors: [] }
      : yield* getEntry(tables, context);
  const { entry: folder, ancestors, virtualFolders = [] } = place;
  const set = childrenSet(entryId);
  let offset = request.cursor.length === 0 ? 0 : orderedOffsetAfter(tables, set, request.cursor);
  const endOffset = Math.min(offset + limit, orderedCount(tables, set));
  const page = new PackedPage(tables, request, endOffset - offset);
  if (request.cursor.length === 0) {
    page.addPropertiesOf(folder);
    for (const virtual of virtualFolders) if (isListed(tables, request, virtual)) page.add(virtual);
  }
  const closed = yield* closedChildren(tables, view, found);
  const absentFolderNames = yield* placeholderNames(tables, request, { found, view, closed });
  const answer = { totalCount: entry.childCount - closed.size, folder, ancestors, index, absentFolderNames };
  const inherited = { ownerId: Number(folder.ownerId), role: folder.role, markAbove: found.restoreMark };
  const inBucket = view.principal.kind === "link" ? undefined : placeInPublicBucket(tables, found);
  const seen = { found, view, inBucket };
  function* messageOfChild(childId: number, child: EntryRecord): Slices<Entry> {
    const message = entryToWire(tables, childId, child, inherited.markAbove);
    yield* showChildren(tables, seen, [message]);
    return message;
  }
  for (const childId of orderedIds(tables, set, { offset, limit: endOffset - offset })) {
    yield;
    const child = must(tables.get(entryTable, [childId]), "a folder's child exists");
    const file = isPublicChild(tables, inBucket, child)
      ? undefined
      : usualFileFields(tables, childId, child, inherited);
    if (file !== undefined) page.addFile(file);
    else if (!closed.has(childId)) page.add(yield* messageOfChild(childId, child));
    offset++;
    if (page.isFull) break;
  }
  // If more entries follow, the key of the last entry becomes the cursor.
  const [last, next] = orderedPage(tables, set, { offset: Math.max(0, offset - 1), limit: 2 });
  const more = last === undefined || next === undefined ? {} : { cursor: last };
  return create(ListFolderResponseSchema, { ...answer, ...page.fields(), ...more });
}

/** Returns the names of the subfolders to which a sync client has lost access, if the first page needs placeholders. */
function* placeholderNames(
  tables: TableReader,
  { withAbsentFolders, cursor }: ListFolderRequest,
  { found, view: { principal }, closed }: { found: LocatedEntry; view: View; closed: ReadonlyMap<number, EntryRecord> },
): Slices<string[]> {
  if (withAbsentFolders !== true || cursor.length > 0 || principal.kind !== "account") return [];
  return [
    ...[...closed.values()].map(({ name }) => name),
    ...(yield* unreachableFolderNames(tables, principal, found)),
  ];
}

/** Whether the listing of a root folder includes a virtual folder. */
function isListed(tables: TableReader, { keepsSharedFolder = false }: ListFolderRequest, virtual: Entry): boolean {
  // If the user has a real folder named "Shared with me", that folder is listed instead of the virtual one.
  if (childNamed(tables, Number(virtual.parentId), virtual.name) !== undefined) return false;
  if (virtual.childCount > 0) return true;
  if (!keepsSharedFolder || Number(virtual.entryId) !== teamFoldersId) return keepsSharedFolder;
  return everHeldTeamFolderIds(tables, holderOf(tables, Number(virtual.ownerId))).length > 0;
}

/** Converts a page of a virtual folder or a collection to the packed form of a listing. */
function packed(tables: TableReader, request: ListFolderRequest, whole: ListFolderResponse): ListFolderResponse {
  const page = new PackedPage(tables, request, whole.entries.length);
  let { cursor } = whole;
  for (const entry of whole.entries) {
    page.add(entry);
    if (!page.isFull) continue;
    cursor = childSortKey({ kind: entry.kind, name: entry.name, entryId: Number(entry.entryId) });
    break;
  }
  const { totalCount, folder, ancestors, index, absentFolderNames } = whole;
  const answer = { totalCount, folder, ancestors, index, absentFolderNames };
  return create(ListFolderResponseSchema, { ...answer, ...page.fields(), cursor });
}
