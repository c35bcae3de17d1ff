import { HoldfastError, isHoldfastError, must, sumOf } from "@holdfast/base";
import type { DeadProperty, ListFolderResponse } from "@holdfast/proto/master/v1/entries";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { unpackEntries } from "@holdfast/proto/packed-entries";
import { clientOf } from "./caller.ts";
import type { FileSystemDeps } from "./deps.ts";
import { folderFields, type Ref } from "./refs.ts";
import type { Requester } from "./requester.ts";

export interface ListOptions {
  readonly withProperties?: boolean;
  /** If the entry is a file, the listing has one page with the file as its `folder` and no entries. */
  readonly acceptsFile?: boolean;
  /**
   * If true, the root folder lists "Shared with me" even when that folder is empty, provided that something has been
   * shared with the account before. The same applies to "Team folders".
   */
  readonly keepsSharedFolder?: boolean;
  /** Fills in `absentFolderNames` when a virtual folder is listed. */
  readonly withAbsentFolders?: boolean;
  /** Allows `ancestors` to be empty, which saves most of the work for a folder deep in a tree. */
  readonly omitsAncestors?: boolean;
  /** The maximum number of entries to fetch from the masters at once. The default is their largest page size. */
  readonly pageEntries?: number;
}

/** A part of a listing. */
export interface ListingPage {
  /** The listed folder and its ancestors are the same on every page. */
  readonly folder: Entry;
  readonly ancestors: readonly Entry[];
  /** A page has at most a few hundred entries. */
  readonly entries: readonly Entry[];
  /**
   * The dead properties by entry id, if `withProperties` is set. The map covers at least this page's entries, and on
   * the first page also the folder.
   */
  readonly properties: ReadonlyMap<bigint, readonly DeadProperty[]>;
  /** See `holdfast.master.v1.ListFolderResponse`. The names may be repeated on later pages. */
  readonly absentFolderNames: readonly string[];
}

/**
 * The gateway fetches up to this many bytes before it yields the first page. This is enough for more than 100,000
 * packed entries.
 */
const aheadBytesMax = 16 * 2 ** 20;
/** The typical size of a packed entry with a checksum. */
const entryBytes = 160;
/** The largest page that the masters send. */
const pageEntriesMax = 16_000;
const attemptsMax = 3;
/** Entries are unpacked in small batches, because V8's garbage collector copies every entry that is still in use. */
const unpackedEntriesMax = 200;

/**
 * Implements `FileSystem.list`. A master reads all pages from one snapshot, and the gateway fetches them ahead of the
 * client. As a result, the master can release the snapshot early even if the client is slow, and a listing can restart
 * after a leader change without the client noticing.
 */
export async function* listFolder(
  deps: FileSystemDeps,
  { query, caller }: Requester,
  at: Ref,
  { pageEntries: limit = pageEntriesMax, ...options }: ListOptions,
): AsyncGenerator<ListingPage> {
  const request = { ...folderFields(caller, at), ...options, isListing: true, limit };
  const pageAfter = async (page: ListFolderResponse): Promise<ListFolderResponse> => {
    const next = await query("listFolder", { ...request, cursor: page.cursor, snapshotId: page.snapshotId });
    const isSameSnapshot = next.index === page.index;
    const isUnchanged = Boolean(next.folder?.tag) && next.folder?.tag === page.folder?.tag;
    if (isSameSnapshot || isUnchanged) return next;
    const message = "The folder changed while it was being listed. Try again.";
    throw new HoldfastError("unavailable", message, { cause: interrupted });
  };
  let release: (() => void) | undefined;
  const fetchAhead = async (): Promise<ListFolderResponse[]> => {
    let last = await query("listFolder", request);
    const pages = [last];
    if (last.cursor.length === 0) return pages;
    const wantedBytes = Math.min(aheadBytesMax, last.totalCount * entryBytes + 2 * sizeOf(last));
    release ??= deps.readAheadMemory.tryAcquire(clientOf(caller), wantedBytes)?.release;
    let leftBytes = release === undefined ? 0 : wantedBytes - sizeOf(last);
    while (last.cursor.length > 0 && leftBytes > 0) {
      last = await pageAfter(last);
      pages.push(last);
      leftBytes -= sizeOf(last);
    }
    return pages;
  };
  try {
    const pages = await untilUninterrupted(fetchAhead);
    for (let page = pages.shift(); page !== undefined;) {
      yield* unpacked(page);
      page = pages.shift() ?? (page.cursor.length > 0 ? await pageAfter(page) : undefined);
    }
  } finally {
    release?.();
  }
}

/**
 * Marks the error that ends a listing when the master's snapshot was lost and the folder has changed in the meantime.
 */
const interrupted = Symbol("interrupted");

async function untilUninterrupted<T>(fetch: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await fetch();
    } catch (thrown) {
      if (attempt === attemptsMax || !isHoldfastError(thrown) || thrown.cause !== interrupted) throw thrown;
    }
  }
}

function sizeOf({ packedEntries, properties }: ListFolderResponse): number {
  const texts = properties.flatMap((one) => one.properties);
  const textBytes = sumOf(texts, ({ namespace, name, value }) => namespace.length + name.length + value.length);
  return (packedEntries?.length ?? 0) + textBytes;
}

function* unpacked(answer: ListFolderResponse): Generator<ListingPage> {
  const { ancestors, packedEntries, absentFolderNames } = answer;
  const folder = must(answer.folder, "a page names its folder");
  const properties = new Map(answer.properties.map((one) => [one.entryId, one.properties]));
  const batches = packedEntries === undefined ? [[]] : unpackEntries(packedEntries, unpackedEntriesMax);
  for (const entries of batches) yield { folder, ancestors, entries, properties, absentFolderNames };
}
