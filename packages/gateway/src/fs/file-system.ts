import { HoldfastError, isHoldfastError, must } from "@holdfast/base";
import type { WatchResponse } from "@holdfast/proto/drive/v1/drive";
import type { ListFolderRequest, ListFolderResponse } from "@holdfast/proto/master/v1/master";
import type { Entry, FileReplicas } from "@holdfast/proto/model/v1/model";
import type { FileSystemDeps } from "./deps.ts";
import { entryAfter } from "./entry-after.ts";
import type { FileBody, StoredFile } from "./file-commit.ts";
import { NamedUpload } from "./named-upload.ts";
import { Locks } from "./locks.ts";
import { readOwnUsage, type OwnUsage } from "./own-usage.ts";
import type { Caller, RequestScope } from "./ports.ts";
import { openFile, type OpenFile } from "./read-file.ts";
import {
  entryFields,
  folderFields,
  targetFields,
  transferFields,
  validPath,
  writeFields,
  type Ref,
  type Target,
  type TransferRules,
  type WriteRules,
} from "./refs.ts";
import { onBehalfOf, Requester } from "./requester.ts";
import { saveContent } from "./save-content.ts";
import { Uploads } from "./uploads.ts";
import { watchChanges } from "./watch.ts";
import { writeFile } from "./write-file.ts";

/** An entry with the folders above it, the caller's top folder first. */
export interface EntryInPlace {
  readonly entry: Entry;
  readonly ancestors: Entry[];
  /** Log index of the answer. */
  readonly index: bigint;
}

export interface MkdirOptions {
  readonly createParents?: boolean;
  /** A folder of this name is returned instead of nameTaken. */
  readonly keepExisting?: boolean;
  /** Modification time of the original folder; 0 = unknown. */
  readonly modifiedAtMs?: bigint;
}

/** `isPermanent`: instead of moving it to the trash. That can't be limited to empty folders; state their ETag. */
export type RemoveOptions = { readonly ifEtag?: string | undefined } & (
  | { readonly isPermanent?: false; readonly onlyIfEmpty?: boolean; readonly onlyIfTrashed?: never }
  | { readonly isPermanent: true; readonly onlyIfEmpty?: never; readonly onlyIfTrashed?: boolean }
);

/** The masters' limit. */
const pageEntriesMax = 16_000;

/**
 * The files of one caller, for one request, under every protocol. Each call is one atomic request to the leader, apart
 * from large writes and copies. What the caller may not reach is `notFound`; whether they may write at all is checked by
 * the mount.
 *
 * A change settles when it is committed, and is idempotent by the scope's request id. So one object makes one change.
 * Errors of every call: notFound, invalidArgument (a name or a path), unavailable, cancelled. Of every change: locked,
 * unless the scope has the token.
 */
export class FileSystem {
  readonly #deps: FileSystemDeps;
  readonly #requester: Requester;

  constructor(deps: FileSystemDeps, caller: Caller, scope: RequestScope) {
    this.#deps = deps;
    this.#requester = new Requester(deps.masters, caller, scope);
  }

  /** By id it also finds what is in the trash. */
  async stat(at: Ref): Promise<EntryInPlace> {
    const { query } = this.#requester;
    const answer = await ("id" in at
      ? query("getEntry", { entryId: at.id })
      : query("resolvePath", { path: validPath(at.path) }));
    const entry = must(answer.entry, "a found entry is in the answer");
    if ("path" in at && lacksAncestors(entry, answer.ancestors)) return this.stat({ id: entry.entryId });
    return { entry, ancestors: answer.ancestors, index: answer.index };
  }

  /** One page of a folder, by offset or after a cursor. `limit`: at most 16,000; 0 = 200. */
  async listPage(
    folder: Ref,
    page: Partial<Pick<ListFolderRequest, "offset" | "limit" | "cursor">> = {},
  ): Promise<ListFolderResponse> {
    const { query, caller } = this.#requester;
    const answer = await query("listFolder", { ...page, ...folderFields(caller, folder) });
    const found = must(answer.folder, "a page names its folder");
    if (!lacksAncestors(found, answer.ancestors)) return answer;
    return { ...answer, ancestors: (await this.stat({ id: found.entryId })).ancestors };
  }

  /** All entries of a folder at one moment. Errors (while iterating): versionConflict if it changes between two pages. */
  async *list(folder: Ref, options: { readonly pageEntries?: number } = {}): AsyncGenerator<Entry> {
    for await (const { entries } of this.listPages(folder, options)) yield* entries;
  }

  /** The same page by page, which is quicker. There is at least one. */
  async *listPages(folder: Ref, { pageEntries: limit = pageEntriesMax } = {}): AsyncGenerator<ListFolderResponse> {
    const first = await this.listPage(folder, { limit });
    yield first;
    for (let { cursor } = first; cursor.length > 0;) {
      const page = await this.listPage(folder, { limit, cursor });
      if (momentOf(page) !== momentOf(first))
        throw new HoldfastError("versionConflict", "The folder changed while it was listed. List it again.");
      yield page;
      ({ cursor } = page);
    }
  }

  /** Opens a version; 0 = the current one, the only one that a link has. Errors: invalidArgument (a folder), dataLoss. */
  async open(file: Ref, versionId = 0n): Promise<OpenFile> {
    let opened: OpenFile;
    try {
      opened = await openFile(this.#deps, this.#requester, { ...entryFields(file), versionId });
    } catch (error) {
      // A leader before 0.1.0 ignores the path.
      if ("id" in file || !isHoldfastError(error, "notFound")) throw error;
      return this.open({ id: (await this.stat(file)).entry.entryId }, versionId);
    }
    // Not up to the masters, because a zip goes on with the versions that it began with.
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
    return entryAfter(requester, done);
  }

  /**
   * Moves, renames, or both. With REPLACE, a move onto a file makes a new version of that file, which is returned.
   * `ifRevision`: 0 = any. Errors: nameTaken, wouldCycle, versionConflict.
   */
  async move(
    from: Ref,
    to: Partial<Target>,
    rules: TransferRules & { readonly ifRevision?: bigint } = {},
  ): Promise<Entry> {
    const requester = this.#requester;
    const fields = { ...transferFields(requester.caller, from, to, rules), ifRevision: rules.ifRevision ?? 0n };
    return entryAfter(requester, await saveContent(this.#deps, requester, "moveEntry", fields));
  }

  /**
   * A copy shares the bytes of its original. With `isCopying`, the leader goes on filling the new folder. Errors:
   * nameTaken, wouldCycle, versionConflict, quotaExceeded.
   */
  async copy(
    from: Ref,
    to: Partial<Target>,
    rules: TransferRules = {},
  ): Promise<{ readonly entry: Entry; readonly isCopying: boolean }> {
    const requester = this.#requester;
    const fields = transferFields(requester.caller, from, to, rules);
    const done = await saveContent(this.#deps, requester, "copyEntry", fields);
    return { entry: await entryAfter(requester, done), isCopying: done.outcome?.isCopying === true };
  }

  /** Moves to the trash, or deletes permanently. Errors: notEmpty, versionConflict, precondition, invalidArgument (a root). */
  async remove(at: Ref, options: RemoveOptions = {}): Promise<void> {
    const { ifEtag: ifTag, onlyIfEmpty = false, onlyIfTrashed, isPermanent } = options;
    const { execute } = this.#requester;
    if (isPermanent === true) await execute("purgeEntry", { ...entryFields(at), ifTag, onlyIfTrashed });
    else await execute("trashEntry", { ...entryFields(at), ifTag, onlyIfEmpty });
  }

  /** Stores the content of an older version as a new version. Errors: quotaExceeded. */
  async restoreVersion(entryId: bigint, versionId: bigint): Promise<Entry> {
    const requester = this.#requester;
    return entryAfter(requester, await saveContent(this.#deps, requester, "restoreVersion", { entryId, versionId }));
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

  get locks(): Locks {
    return new Locks(this.#deps, this.#requester, (at) => this.stat(at));
  }

  get uploads(): Uploads {
    return new Uploads(this.#deps, this.#requester);
  }

  /** The upload that the caller's client has given this name, or will. Errors: invalidArgument (the name). */
  namedUpload(name: string): NamedUpload {
    return new NamedUpload(this.#deps, this.#requester, name);
  }
}

/** A leader before 0.1.0 names them only in its answer to `GetEntry`. */
function lacksAncestors({ parentId }: Entry, ancestors: readonly Entry[]): boolean {
  return parentId !== 0n && ancestors.length === 0;
}

/** The folder's ETag. At an early feature level there is none, and then any change in the cluster counts. */
function momentOf({ folder, index }: ListFolderResponse): string | bigint {
  return folder?.tag || index;
}
