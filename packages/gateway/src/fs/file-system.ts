import { hash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { backOffMs, HoldfastError, must } from "@holdfast/base";
import type { WatchResponse } from "@holdfast/proto/drive/v1/drive";
import { PropertyChangeSchema } from "@holdfast/proto/events/v1/events";
import type { ExecuteResponse } from "@holdfast/proto/master/v1/commands";
import type { DeadProperty, ListFolderRequest, ListFolderResponse } from "@holdfast/proto/master/v1/entries";
import type { Entry, FileReplicas } from "@holdfast/proto/model/v1/model";
import { Bucket, listBuckets, type BucketInfo } from "./bucket.ts";
import type { Caller } from "./caller.ts";
import type { FileSystemDeps } from "./deps.ts";
import { entryAfter } from "./entry-after.ts";
import { EntryLists } from "./entry-lists.ts";
import { listFolder, type ListingPage, type ListOptions } from "./listing.ts";
import { Locks } from "./locks.ts";
import { readOwnUsage, type OwnUsage } from "./own-usage.ts";
import type { RequestScope } from "./ports.ts";
import { openFile, type OpenFile } from "./read-file.ts";
import {
  clientIdOf,
  entryFields,
  folderFields,
  targetFields,
  transferFields,
  validPath,
  writeFields,
  type Ref,
  type SavingRules,
  type Target,
  type TransferRules,
  type WriteRules,
} from "./refs.ts";
import { onBehalfOf, Requester } from "./requester.ts";
import { NamedUpload } from "./uploads/named-upload.ts";
import { Uploads } from "./uploads/uploads.ts";
import { watchChanges } from "./watch/watch.ts";
import type { FileBody, StoredFile } from "./write/file-commit.ts";
import { saveContent } from "./write/save-content.ts";
import { writeFile } from "./write/write-file.ts";

/** An entry with the folders above it, the caller's top folder first. */
export interface EntryInPlace {
  readonly entry: Entry;
  readonly ancestors: Entry[];
  /** Log index of the answer. */
  readonly index: bigint;
}

export interface MkdirOptions extends SavingRules {
  readonly createParents?: boolean;
  /** A folder of this name is returned instead of nameTaken. */
  readonly keepExisting?: boolean;
  /** Modification time of the original folder; 0 = unknown. */
  readonly modifiedAtMs?: bigint;
}

/**
 * `isPermanent`: instead of moving it to the trash. That can't be limited to empty folders; state their ETag.
 * `bypassesTrash`: delete it permanently if the caller may do that, and move it to the trash otherwise.
 */
export type RemoveOptions = SavingRules & { readonly ifEtag?: string | undefined; readonly bypassesTrash?: boolean } & (
    | { readonly isPermanent?: false; readonly onlyIfEmpty?: boolean; readonly onlyIfTrashed?: never }
    | { readonly isPermanent: true; readonly onlyIfEmpty?: never; readonly onlyIfTrashed?: boolean }
  );

/** What clients state about an entry. What is left out stays as it is. Times are in ms since 1970. */
export interface Attributes {
  readonly modifiedAtMs?: bigint | undefined;
  /** Its creation time. */
  readonly birthAtMs?: bigint | undefined;
  /** Of a file: "SHA1:value MD5:value". */
  readonly clientChecksums?: string | undefined;
  /** Dead properties, which are set in this order. One without a value is removed. */
  readonly properties?: readonly {
    readonly namespace: string;
    readonly name: string;
    readonly value?: string | undefined;
  }[];
}

/** The result of a move or a copy. */
export interface Transferred {
  readonly entry: Entry;
  /** The name was taken. */
  readonly isReplaced: boolean;
  /** The leader goes on filling the new folder; see `untilCopied`. A move to another owner can be a copy too. */
  readonly isCopying: boolean;
}

/** Between questions about a running copy, which takes milliseconds or many minutes. */
const copyPauses = { minMs: 20, maxMs: 500 };

/**
 * The files of one caller, for one request, under every protocol. Each call is one atomic request to the leader, apart
 * from large writes and copies. What the caller may not reach is `notFound`; whether they may write at all is checked by
 * the mount.
 *
 * A change settles when it is committed, and is idempotent by the scope's request id. So one object makes one change,
 * and `next` gives another.
 * Errors of every call: notFound, invalidArgument (a name or a path), unavailable, cancelled. Of every change: locked,
 * unless the scope has the token.
 */
export class FileSystem {
  readonly #deps: FileSystemDeps;
  readonly #requester: Requester;

  #nextCount = 0;

  constructor(deps: FileSystemDeps, caller: Caller, scope: RequestScope) {
    this.#deps = deps;
    this.#requester = new Requester(deps.masters, caller, scope);
  }

  /** The same files for one more change. Its request id follows from this one's, so a retry of the request has it again. */
  next(): FileSystem {
    const { caller, scope } = this.#requester;
    const requestId = hash("sha256", `${scope.requestId}:${++this.#nextCount}`).slice(0, 32);
    return new FileSystem(this.#deps, caller, { ...scope, requestId });
  }

  /** By id it also finds what is in the trash. */
  async stat(at: Ref): Promise<EntryInPlace> {
    const { query } = this.#requester;
    const answer = await ("id" in at
      ? query("getEntry", { entryId: at.id })
      : query("resolvePath", { path: validPath(at.path) }));
    const entry = must(answer.entry, "a found entry is in the answer");
    return { entry, ancestors: answer.ancestors, index: answer.index };
  }

  /** One page of a folder, by offset or after a cursor. `limit`: at most 16,000; 0 = 200. */
  async listPage(
    folder: Ref,
    page: Partial<Pick<ListFolderRequest, "offset" | "limit" | "cursor">> = {},
  ): Promise<ListFolderResponse> {
    const { query, caller } = this.#requester;
    return query("listFolder", { ...page, ...folderFields(caller, folder) });
  }

  /**
   * All entries of a folder at one moment, however it changes meanwhile, in one page or more. A root folder has "Shared with
   * me" among them, unless that is empty. Errors: notFound (also for a file, by default), unavailable. They come before the first page,
   * except in a folder of more than 100,000 entries or while the gateway is short of memory.
   */
  list(folder: Ref, options: ListOptions = {}): AsyncGenerator<ListingPage> {
    return listFolder(this.#deps, this.#requester, folder, options);
  }

  /** The dead properties of an entry. Without any it takes no request. */
  async properties({ entryId, hasProperties }: Entry): Promise<readonly DeadProperty[]> {
    if (hasProperties !== true) return [];
    return (await this.#requester.query("getEntry", { entryId, withProperties: true })).properties;
  }

  /**
   * Sets all of the attributes or none. It makes no version, and a file keeps its ETag. Errors: denied, versionConflict,
   * quotaExceeded (too many or too large properties).
   */
  async setAttributes(at: Ref, attributes: Attributes, { ifEtag }: Pick<TransferRules, "ifEtag"> = {}): Promise<Entry> {
    const { properties = [], ...values } = attributes;
    const propertyChanges = properties.map((change) => create(PropertyChangeSchema, change));
    const fields = { ...values, ...entryFields(at), ifTag: ifEtag, propertyChanges };
    return entryAfter(await this.#requester.execute("setAttributes", fields));
  }

  /**
   * Removes the dead properties of up to 200 entries in and below an entry (0 = the root folder). Returns the number of
   * these entries. Errors: denied (the caller neither owns nor manages it).
   */
  async removeProperties(entryId: bigint): Promise<number> {
    const { entries } = await this.#requester.query("listMetadata", { entryId, limit: 200, onlyWithProperties: true });
    for (const use of entries) {
      const entry = must(use.entry, "a listed entry is in the answer");
      const properties = (await this.properties(entry)).map(({ namespace, name }) => ({ namespace, name }));
      await this.next().setAttributes({ id: entry.entryId }, { properties });
    }
    return entries.length;
  }

  /**
   * Opens a version; 0 = the current one, which is the only one that viewers and links get. Errors: invalidArgument (a
   * folder), dataLoss.
   */
  async open(file: Ref, versionId = 0n): Promise<OpenFile> {
    const opened = await openFile(this.#deps, this.#requester, { ...entryFields(file), versionId });
    // A leader before feature level 10 leaves this to the gateway.
    if (this.#requester.caller.visitor !== undefined && opened.versionId !== opened.entry.versionId)
      throw new HoldfastError("notFound", "The version does not exist (any more).");
    return opened;
  }

  /**
   * Stores a whole file. After an error it is not visible, except that after `unavailable` or `deadline` it may be.
   * Errors: nameTaken, versionConflict, checksumMismatch, quotaExceeded, noSpace, tooBusy.
   */
  async write(to: Target, body: FileBody, rules: WriteRules = {}): Promise<StoredFile> {
    return writeFile(this.#deps, this.#requester, writeFields(this.#requester.caller, to, rules), body);
  }

  /** Errors: nameTaken, quotaExceeded. */
  async mkdir(to: Target, options: MkdirOptions = {}): Promise<Entry> {
    const requester = this.#requester;
    const { caller, scope } = requester;
    const fields = { ...options, ...targetFields(caller, to, options) };
    // A command that makes parents can't share a log entry with others.
    const done = await (fields.createParents === true
      ? requester.execute("createFolder", fields)
      : this.#deps.bytes.groups.execute(requester.command("createFolder", fields), onBehalfOf(caller, scope)));
    return entryAfter(done);
  }

  /**
   * Moves, renames, or both. With REPLACE, a move onto a file makes a new version of that file, which is returned.
   * `ifRevision`: 0 = any. Errors: nameTaken, wouldCycle, versionConflict, quotaExceeded (to another owner).
   */
  async move(
    from: Ref,
    to: Partial<Target>,
    rules: TransferRules & { readonly ifRevision?: bigint } = {},
  ): Promise<Transferred> {
    const requester = this.#requester;
    const fields = { ...transferFields(requester.caller, from, to, rules), ifRevision: rules.ifRevision ?? 0n };
    return transferred(await saveContent(this.#deps, requester, "moveEntry", fields));
  }

  /**
   * A copy shares the bytes of its original, and has its times and dead properties. `isShallow`: a folder without what is in
   * it. Errors: nameTaken, wouldCycle, versionConflict, quotaExceeded.
   */
  async copy(
    from: Ref,
    to: Partial<Target>,
    rules: TransferRules & { readonly isShallow?: boolean } = {},
  ): Promise<Transferred> {
    const requester = this.#requester;
    const fields = { ...transferFields(requester.caller, from, to, rules), isShallow: rules.isShallow };
    return transferred(await saveContent(this.#deps, requester, "copyEntry", fields));
  }

  /** Settles when a move or a copy is complete. Errors: precondition (it ended incomplete; the message says why). */
  async untilCopied({ entry: { entryId }, isCopying }: Transferred): Promise<void> {
    const { query, scope } = this.#requester;
    for (let count = 0, isRunning = isCopying; isRunning; count++) {
      await this.#deps.timers.sleep(backOffMs(copyPauses, count), scope.signal);
      isRunning = (await query("getCopy", { entryId })).isCopying;
    }
  }

  /** Moves to the trash, or deletes permanently. Errors: notEmpty, versionConflict, precondition, invalidArgument (a root). */
  async remove(at: Ref, options: RemoveOptions = {}): Promise<void> {
    const { ifEtag: ifTag, onlyIfEmpty = false, onlyIfTrashed, isPermanent } = options;
    const { execute, caller } = this.#requester;
    const isBypassWanted = options.bypassesTrash === true || caller.access.bypassesTrash === true;
    const bypassesTrash = (isBypassWanted && caller.access.mayDeletePermanently) || undefined;
    if (isPermanent === true) await execute("purgeEntry", { ...entryFields(at), ifTag, onlyIfTrashed });
    else
      await execute("trashEntry", {
        ...entryFields(at),
        ifTag,
        onlyIfEmpty,
        bypassesTrash,
        clientId: clientIdOf(caller, options),
      });
  }

  /** Stores the content of an older version as a new version. Errors: quotaExceeded. */
  async restoreVersion(entryId: bigint, versionId: bigint): Promise<Entry> {
    const requester = this.#requester;
    return entryAfter(await saveContent(this.#deps, requester, "restoreVersion", { entryId, versionId }));
  }

  /** How many replicas a file has, where, and when they were verified. Errors: invalidArgument (a folder). */
  async replicas(entryId: bigint): Promise<FileReplicas> {
    const { query, scope } = this.#requester;
    return this.#deps.bytes.withVerificationTimes(await query("getFileReplicas", { entryId }), scope);
  }

  /** Space used by the caller's files, and what is left for more. */
  usage(): Promise<OwnUsage> {
    return readOwnUsage(this.#requester);
  }

  /**
   * Streams the caller's changes after an index (0 = from now on). The first message has the starting index. An empty
   * message comes every 5 s. `isReset`: changes were missed and everything must be reloaded. Errors: tooBusy.
   */
  watch(fromIndex: bigint): AsyncIterable<WatchResponse> {
    return watchChanges(this.#deps, this.#requester, fromIndex);
  }

  /** The folders in the caller's top folder as S3 buckets, by name. */
  listBuckets(): Promise<readonly BucketInfo[]> {
    return listBuckets(this.#requester);
  }

  /** The S3 bucket of this name, which need not exist. */
  bucket(name: string): Bucket {
    return new Bucket(this.#deps, this.#requester, name);
  }

  get locks(): Locks {
    return new Locks(this.#deps, this.#requester, (at) => this.stat(at));
  }

  get lists(): EntryLists {
    return new EntryLists(this.#requester);
  }

  get uploads(): Uploads {
    return new Uploads(this.#deps, this.#requester);
  }

  /** The upload that the caller's client has given this name, or will. Errors: invalidArgument (the name). */
  namedUpload(name: string): NamedUpload {
    return new NamedUpload(this.#deps, this.#requester, name);
  }
}

function transferred(done: ExecuteResponse): Transferred {
  const { isReplaced = false, isCopying = false } = done.outcome ?? {};
  return { entry: entryAfter(done), isReplaced, isCopying };
}
