import { create } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import type { Catalogue, CatalogueItem, CatalogueVersion } from "@holdfast/catalogue";
import { createMetrics } from "@holdfast/observability";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { ArchivedThreadSchema } from "@holdfast/proto/events/v1/sharing";
import { RestoredAttributesSchema } from "@holdfast/proto/master/v1/folder_restores";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { messageOf } from "@holdfast/proto/plain";
import type { Caller } from "../../../fs/caller.ts";
import { createFileSystemDeps, type FileSystemDeps } from "../../../fs/deps.ts";
import { entryAfter } from "../../../fs/entry-after.ts";
import { ChangeFeed } from "../../../fs/feed/change-feed.ts";
import { FileSystem, type Attributes } from "../../../fs/file-system.ts";
import { once } from "../../../fs/limits/incoming-bytes.ts";
import { withLongRetries, type RequestScope } from "../../../fs/ports.ts";
import { newRequestId } from "../../../fs/request-id.ts";
import { onBehalfOf, Requester } from "../../../fs/requester.ts";
import type { StoredFile } from "../../../fs/write/file-commit.ts";
import { writeFile } from "../../../fs/write/write-file.ts";
import { defaultGatewayConfig } from "../../../gateway-config.ts";
import type { JobContext } from "../job-context.ts";

/** Where a restored version goes. */
export interface VersionTarget {
  readonly folderId: bigint;
  readonly file: CatalogueItem;
  /** The file's current version, or undefined if the file does not exist yet. */
  readonly ifVersionId: bigint | undefined;
}

const listedPageItems = 1000;

/**
 * Stores restored files and folders with the rights of their owner, by the same path as an upload. The log and the
 * owner's activity name the administrator who started the job.
 */
export class OwnerFiles {
  readonly #deps: FileSystemDeps;
  readonly #caller: Caller;
  readonly #signal: AbortSignal;
  readonly #keepsAuthors: boolean;

  /** Set `keepsAuthors` only if the snapshot's user ids are those of this cluster. */
  constructor(
    context: JobContext,
    { ownerId, keepsAuthors }: { readonly ownerId: bigint; readonly keepsAuthors: boolean },
  ) {
    const ports = { ...context, metrics: createMetrics() };
    // The feed is never started, because the job watches nothing.
    const feed = new ChangeFeed({ ...ports, limits: defaultGatewayConfig.changeFeed });
    const listeners = { onStored: () => undefined, onRead: () => undefined };
    this.#deps = createFileSystemDeps(defaultGatewayConfig, { ...ports, feed, ...listeners });
    this.#signal = context.signal;
    this.#keepsAuthors = keepsAuthors;
    this.#caller = {
      userId: ownerId,
      actor: context.job.actor,
      email: "",
      isAdmin: false,
      rootEntryId: 0n,
      access: { isApp: true, isReadOnly: false, mayDeletePermanently: true, folderId: 0n },
      confirmedAtMs: 0,
      lastUse: { atMs: 0, address: "" },
      tokenSha256: new Uint8Array(0),
      expiresAtMs: Infinity,
      idleMs: Infinity,
    };
  }

  /** Returns the items that a folder already contains, by name. */
  async list(folderId: bigint): Promise<ReadonlyMap<string, Entry>> {
    const present = new Map<string, Entry>();
    for (let page = await this.#files().listPage({ id: folderId }, { limit: listedPageItems }); ;) {
      for (const entry of page.entries) present.set(entry.name, entry);
      if (page.cursor.length === 0) return present;
      page = await this.#files().listPage({ id: folderId }, { limit: listedPageItems, cursor: page.cursor });
    }
  }

  /** Returns the time at which a file's current version was stored. For a restored version, that is its original time. */
  async readStoredAtMs({ entryId }: Entry): Promise<number> {
    const [current] = await this.#files().listVersions(entryId);
    return Number(must(current, "a file has a version").arrivedAtMs);
  }

  /** Creates a folder, or returns the existing one. See `RestoredAttributes` for `isImplied`. Errors: nameTaken. */
  async createFolder(parentId: bigint, folder: CatalogueItem, { isImplied = false } = {}): Promise<Entry> {
    const { spelling, objectMetadata, isFromS3, isRestricted } = folder.entry;
    const restored = create(RestoredAttributesSchema, { spelling, objectMetadata, isFromS3, isImplied, isRestricted });
    const requester = this.#requester();
    const fields = { parentId, name: folder.name, keepExisting: true, modifiedAtMs: BigInt(folder.modifiedAtMs) };
    const command = requester.command("createFolder", { ...fields, restored });
    return entryAfter(await this.#deps.bytes.groups.execute(command, onBehalfOf(this.#caller, requester.scope)));
  }

  /** Stores a version after verifying its SHA-256. Errors: those of `content` and of `FileSystem.write`. */
  storeVersion(
    target: VersionTarget,
    version: CatalogueVersion,
    content: AsyncIterable<Uint8Array>,
  ): Promise<StoredFile> {
    const { folderId: parentId, file, ifVersionId } = target;
    const restored = create(RestoredAttributesSchema, {
      spelling: file.entry.spelling,
      createdAtMs: BigInt(version.createdAtMs),
      authorId: this.#keepsAuthors ? optionalBigInt(version.authorId) : undefined,
      isPinned: version.isKept,
      versionName: version.name,
      objectEtag: version.objectEtag,
      objectMetadata: version.objectMetadata,
      storedAtMs: optionalBigInt(version.storedAtMs),
      isFromS3: version.isFromS3,
    });
    const fields = { parentId, name: file.name, conflict: ConflictPolicy.FAIL, ifVersionId, restored };
    return writeFile(this.#deps, this.#requester(), fields, {
      source: content,
      lengthBytes: version.sizeBytes,
      sha256: version.sha256.length === 0 ? undefined : version.sha256,
      skipsSha256: true,
      modifiedAtMs: BigInt(version.modifiedAtMs),
      birthAtMs: optionalBigInt(file.entry.birthAtMs),
      isExecutable: file.entry.isExecutable,
      clientChecksums: version.clientChecksums,
    });
  }

  /** Stores a text file under a free name. */
  async storeText(folderId: bigint, name: string, text: string): Promise<void> {
    const body = { source: once(new TextEncoder().encode(text)) };
    await this.#files().write({ parent: { id: folderId }, name }, body, { onConflict: ConflictPolicy.KEEP_BOTH });
  }

  async setAttributes(entryId: bigint, attributes: Attributes): Promise<void> {
    await this.#files().setAttributes({ id: entryId }, attributes);
  }

  /** Copies a file's comments, except the threads that the copy already has. Errors: quotaExceeded. */
  async storeComments(entryId: bigint, file: CatalogueItem, catalogue: Catalogue): Promise<void> {
    for (const thread of catalogue.threads(file, { keepsAccounts: this.#keepsAuthors }))
      await this.#requester().execute("restoreThread", { entryId, thread: messageOf(ArchivedThreadSchema, thread) });
  }

  /** Permanently deletes a file that this job has created. Errors: versionConflict (somebody has changed it since). */
  discard({ entryId, tag }: StoredFile): Promise<void> {
    return this.#files().remove({ id: entryId }, { isPermanent: true, ifEtag: tag });
  }

  #files(): FileSystem {
    return new FileSystem(this.#deps, this.#caller, this.#scope());
  }

  #requester(): Requester {
    return new Requester(this.#deps.masters, this.#caller, this.#scope());
  }

  #scope(): RequestScope {
    return withLongRetries({ requestId: newRequestId(this.#deps.random), signal: this.#signal });
  }
}

/** Converts an optional number to the `bigint` that a 64-bit field requires. */
export function optionalBigInt(value: number | undefined): bigint | undefined {
  return value === undefined ? undefined : BigInt(value);
}
