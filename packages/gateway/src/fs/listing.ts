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
  /** A file gives one page with itself as `folder`, and no entries. */
  readonly acceptsFile?: boolean;
  /** The root folder lists "Shared with me" even when it is empty, provided that the account has had a share. */
  readonly keepsSharedFolder?: boolean;
  /** "Shared with me" comes with `absentFolderNames`. */
  readonly withAbsentFolders?: boolean;
  /** `ancestors` may be empty. That saves most of the work for a folder deep in a tree. */
  readonly omitsAncestors?: boolean;
  /** The most entries on a page. Default: as many as the masters send. */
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
   * With `withProperties`, the dead properties by entry id. It covers at least this page's entries, and on the first
   * page also the folder.
   */
  readonly properties: ReadonlyMap<bigint, readonly DeadProperty[]>;
  /** See `holdfast.master.v1.ListFolderResponse`. They may be repeated on later pages. */
  readonly absentFolderNames: readonly string[];
}

/** Up to this many bytes are fetched before the first page is yielded. That is more than 100,000 packed entries. */
const aheadBytesMax = 16 * 2 ** 20;
/** The typical size of a packed entry with a checksum. */
const entryBytes = 160;
const attemptsMax = 3;
/** Entries are unpacked in small batches, because V8's garbage collector copies all that are still in use. */
const unpackedEntriesMax = 200;

/**
 * Implements `FileSystem.list`. The leader reads all pages from one snapshot. Fetching ahead releases that snapshot
 * early however slow the client is, and lets a listing restart unnoticed if the leader changes.
 */
export async function* listFolder(
  deps: FileSystemDeps,
  { query, caller }: Requester,
  at: Ref,
  { pageEntries: limit = 16_000, ...options }: ListOptions,
): AsyncGenerator<ListingPage> {
  const request = { ...folderFields(caller, at), ...options, isListing: true, limit };
  const pageAfter = async (page: ListFolderResponse): Promise<ListFolderResponse> => {
    const next = await query("listFolder", { ...request, cursor: page.cursor, snapshotId: page.snapshotId });
    if (next.index === page.index || (next.folder?.tag && next.folder.tag === page.folder?.tag)) return next;
    throw new HoldfastError("unavailable", "The folder changed while it was listed. List it again.", {
      cause: interrupted,
    });
  };
  let release: (() => void) | undefined;
  const fetchAhead = async (): Promise<ListFolderResponse[]> => {
    let last = await query("listFolder", request);
    const pages = [last];
    if (last.cursor.length === 0) return pages;
    const wantedBytes = Math.min(aheadBytesMax, last.totalCount * entryBytes + 2 * sizeOf(last));
    release ??= deps.readAheadMemory.tryAcquire(clientOf(caller), wantedBytes)?.release;
    for (let leftBytes = release ? wantedBytes - sizeOf(last) : 0; last.cursor.length > 0 && leftBytes > 0;) {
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

/** The cause of the error when the snapshot was lost and the folder has changed. */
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
