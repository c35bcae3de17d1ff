/** The folder "Shared with me". It is not stored, but computed from a person's shares for each request. */
import { create } from "@bufbuild/protobuf";
import { compareBytes, crc32OfSmall, encodeUtf8, roleOf, sharedWithMeId, sharedWithMeName } from "@holdfast/base";
import { EntryKind, EntrySchema, Role, type Entry } from "@holdfast/proto/model/v1/model";
import type { Slices } from "../../kernel/feature.ts";
import { usersTable } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { childSortKey } from "./collation.ts";
import { etagOf, folderEtagSuffix } from "./etags.ts";
import { hiddenFor, holderOf, receivedIds, shareOf, sharesReaching, topOf, type Holder } from "./held-shares.ts";
import { locate, type LocatedEntry } from "./locate.ts";
import { nameFamilyOf } from "./share-history.ts";
import { receivedNames } from "./share-names.ts";
import { sumsOf } from "./sums.ts";

/** A query yields to other work after this many shares. */
const sliceShares = 1500;

/** An entry that another owner has shared with a person. */
export interface Received {
  /** The entry, together with the shares through which the person reaches it. */
  readonly found: LocatedEntry;
  /**
   * The entry's name in "Shared with me". It is undefined if the entry is inside another shared folder or is in the
   * trash.
   */
  readonly name: string | undefined;
  readonly isHidden: boolean;
}

/** A shared entry that appears directly in "Shared with me". */
export interface NamedReceived extends Received {
  readonly name: string;
}

/** Returns everything that is shared with a person, in no particular order. Suspended shares are skipped. */
export function* allReceived(tables: TableReader, holder: Holder): Slices<readonly Received[]> {
  const isHidden = hiddenFor(tables, holder.userId);
  const namesByFamily = new Map<string, ReadonlyMap<number, string>>();
  const nameOf = ({ entryId, entry }: LocatedEntry): string => {
    const family = nameFamilyOf(entry.name);
    const names = namesByFamily.get(family) ?? receivedNames(tables, holder, entry.name);
    namesByFamily.set(family, names);
    return names.get(entryId) ?? entry.name;
  };
  const all: Received[] = [];
  let count = 0;
  for (const entryId of receivedIds(tables, holder)) {
    if (++count % sliceShares === 0) yield;
    const located = locate(tables, entryId);
    if (located === undefined || located.ownerId === holder.userId) continue;
    const shares = located.isInTrash ? [] : sharesReaching(tables, holder, located);
    if (shareOf(tables, holder, entryId) === undefined) continue;
    const name = topOf(shares, isHidden) === entryId ? nameOf(located) : undefined;
    all.push({ found: { ...located, shares }, name, isHidden: isHidden(entryId) });
  }
  return all;
}

/**
 * Returns the entries that have a name in "Shared with me", sorted like the children of a folder. Each entry comes with
 * its sort key.
 */
export function inFolderOrder(all: readonly Received[]): readonly (NamedReceived & { readonly key: Uint8Array })[] {
  return all
    .filter((one): one is NamedReceived => one.name !== undefined)
    .map((one) => ({
      ...one,
      key: childSortKey({ kind: one.found.entry.kind, name: one.name, entryId: one.found.entryId }),
    }))
    .sort((one, other) => compareBytes(one.key, other.key));
}

/**
 * Looks up a name in a person's "Shared with me". It takes a few reads, regardless of how many shares the person has.
 */
export function receivedNamed(tables: TableReader, userId: number, name: string): number | undefined {
  const holder = holderOf(tables, userId);
  const [entryId] = [...receivedNames(tables, holder, name)].find(([, given]) => given === name) ?? [];
  const located = entryId === undefined ? undefined : locate(tables, entryId);
  if (located === undefined || located.isInTrash || located.ownerId === userId) return undefined;
  const isHidden = hiddenFor(tables, userId);
  const isTop = topOf(sharesReaching(tables, holder, located), isHidden) === entryId;
  return isTop && !isHidden(located.entryId) ? entryId : undefined;
}

/** Returns the message for "Shared with me" without its totals and ETag, which are expensive to compute. */
export function bareSharedFolder(tables: TableReader, userId: number): Entry {
  const { rootEntryId = 0, createdAtMs = 0 } = tables.get(usersTable, [userId]) ?? {};
  const atMs = BigInt(createdAtMs);
  return create(EntrySchema, {
    entryId: BigInt(sharedWithMeId),
    parentId: BigInt(rootEntryId),
    name: sharedWithMeName,
    kind: EntryKind.FOLDER,
    ownerId: BigInt(userId),
    createdAtMs: atMs,
    modifiedAtMs: atMs,
    arrivedAtMs: atMs,
    role: Role.VIEWER,
  });
}

/** Returns the message for "Shared with me" with its totals and ETag. `all` is the result of `allReceived`. */
export function sharedFolder(tables: TableReader, userId: number, all: readonly Received[]): Entry {
  const listed = all.filter(({ name, isHidden }) => name !== undefined && !isHidden);
  const sums = listed.map(({ found }) => sumsOf(tables, found.entryId, found.entry));
  const total = (field: "bytes" | "fileCount" | "folderCount") =>
    BigInt(sums.reduce((sum, one) => sum + one[field], 0));
  return {
    ...bareSharedFolder(tables, userId),
    childCount: listed.length,
    treeBytes: total("bytes"),
    treeFileCount: total("fileCount"),
    treeFolderCount: total("folderCount"),
    tag: sharedEtag(tables, userId, all),
  };
}

/** Returns an ETag suffix that changes whenever a person's groups change. It is empty for a person without groups. */
export function groupsEtag({ grantees }: Holder): string {
  if (grantees.length === 1) return "";
  return `g${crc32OfSmall(encodeUtf8(grantees.map(({ granteeId }) => granteeId).join()))}`;
}

/**
 * Returns the ETag of "Shared with me". It changes whenever a share is added or removed, or its name, role or ETag
 * changes.
 */
function sharedEtag(tables: TableReader, userId: number, all: readonly Received[]): string {
  const visible = all.filter(({ found, isHidden }) => !found.isInTrash && !isHidden);
  const lines = visible.map(
    ({ found, name = "" }) =>
      `${name}/${roleOf(userId, found)}/${etagOf(tables, found.entryId, found.entry, found.restoreMark)}`,
  );
  // The ETag includes the newest log index, so that a checksum collision cannot hide a change of content.
  const newest = visible.reduce(
    (index, { found: { entry } }) => Math.max(index, entry.revision, entry.treeRevision ?? 0),
    0,
  );
  return `s${visible.length}-${newest}-${crc32OfSmall(encodeUtf8(lines.sort().join("/")))}${folderEtagSuffix(tables)}`;
}
