import { open, stat, type FileHandle } from "node:fs/promises";
import { create } from "@bufbuild/protobuf";
import { encodeFileTime, HoldfastError, ignoringKinds, modifiedTimeOf, must } from "@holdfast/base";
import { packedFileBytesMax, toHex } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { EntrySchema, type Entry } from "@holdfast/proto/model/v1/model";
import { createLimit } from "@holdfast/runtime";
import { changedMeanwhile } from "@holdfast/sync";
import type { LocalFile, RemoteItem, RemotePlace, RemoteRoot, SyncServer } from "@holdfast/sync";
import { fileTime } from "../local/file-time.ts";
import { locally } from "../local/local-failure.ts";
import type { FileProgress } from "../progress.ts";
import { childrenOf, isFolder } from "../remote-path.ts";
import type { Session } from "../session.ts";
import { readerOfFile, readRange } from "../transfer/byte-reader.ts";
import { contentOf, writeContent } from "../transfer/download-file.ts";
import { FinalError, newRequestId, sendChange, withRetries } from "../transfer/retry.ts";
import { hasSameContent } from "../transfer/same-content.ts";
import { SmallDownloads, SmallFiles } from "../transfer/small-files.ts";
import { findDelta } from "../transfer/upload-delta.ts";
import { upload } from "../transfer/upload-file.ts";
import { openUploadMemory } from "../transfer/upload-memory.ts";
import type { StoredVersion, UploadTarget } from "../transfer/upload-parts.ts";
import { filesInFlightMax } from "../transfer/upload-tree.ts";
import { identityOf, stampOf, type LocalDisk } from "./local-disk.ts";

/** A local file is compared with at most this many versions of its size. */
const comparedVersionsMax = 10;

export interface RemoteFolderOptions {
  readonly session: Session;
  readonly rootId: bigint;
  readonly disk: LocalDisk;
  readonly startProgress: (name: string, sizeBytes: number) => FileProgress;
  /** The signal of the whole command. */
  readonly signal: AbortSignal;
}

/** The server's side of a synced folder. It transfers files as `put` and `get` do. */
export class RemoteFolder implements SyncServer {
  readonly #options: RemoteFolderOptions;
  readonly #smallUploads: SmallFiles;
  readonly #smallDownloads: SmallDownloads;
  /** Limits the open files, and the requests outside batches. */
  readonly #limit = createLimit(filesInFlightMax);

  constructor(options: RemoteFolderOptions) {
    this.#options = options;
    this.#smallUploads = new SmallFiles(options.session, options.signal);
    this.#smallDownloads = new SmallDownloads(options.session, options.signal);
  }

  async readRoot(signal: AbortSignal): Promise<RemoteRoot> {
    const { rootId } = this.#options;
    const entry = (await this.#find(rootId, signal))?.entry;
    if (entry === undefined)
      throw new HoldfastError("notFound", "The remote folder was deleted or is no longer shared. Nothing was deleted.");
    // A folder's ETag names its cluster and its epoch (ADR 81). That of a virtual folder begins with "s".
    const epoch = `${rootId}${/^(?:f|s\d+-)\d+-\d+((-c[0-9a-f]+)?(-e[0-9a-z]+)?)/.exec(entry.tag)?.[1] ?? ""}`;
    return { ...itemOf(entry), epoch, treeRevision: Number(entry.treeRevision ?? 0) };
  }

  async list({ identity }: RemoteItem, signal: AbortSignal): Promise<RemoteItem[]> {
    const items: RemoteItem[] = [];
    for await (const entry of childrenOf(this.#options.session, BigInt(identity), signal)) items.push(itemOf(entry));
    return items;
  }

  async contains(entryId: string, signal: AbortSignal): Promise<boolean> {
    const found = await this.#limit(() => this.#find(BigInt(entryId), signal), signal);
    return found?.ancestors.some((ancestor) => ancestor.entryId === this.#options.rootId) === true;
  }

  async createFolder({ parent, name }: RemotePlace, signal: AbortSignal): Promise<RemoteItem> {
    const request = { requestId: newRequestId(), parentId: BigInt(parent.identity), name };
    const alone = () => withRetries(() => this.#options.session.drive.createFolder(request, { signal }), signal);
    const entry =
      (await this.#smallUploads.tryCreateFolder(request, signal)) ?? (await this.#limit(alone, signal)).entry;
    // An empty ETag makes the next pass list the folder, in case somebody has already added something to it.
    return { ...itemOf(must(entry, "the answer has the new folder")), tag: "" };
  }

  async move(item: RemoteItem, { parent, name }: RemotePlace, signal: AbortSignal): Promise<RemoteItem> {
    const target = { targetParentId: BigInt(parent.identity), targetName: name, conflict: ConflictPolicy.FAIL };
    const request = { ...conditionOf(item), ...target };
    const { entry } = await this.#limit(
      () => sendChange(this.#options.session.drive.moveEntry, request, signal),
      signal,
    );
    return itemOf(must(entry, "the answer has the moved entry"));
  }

  async trash(item: RemoteItem, signal: AbortSignal): Promise<void> {
    const request = { ...conditionOf(item), ifTag: item.tag };
    await this.#limit(() => sendChange(this.#options.session.drive.trashEntry, request, signal), signal);
  }

  async upload(file: LocalFile, to: Parameters<SyncServer["upload"]>[1], signal: AbortSignal) {
    const target: UploadTarget = {
      requestId: newRequestId(),
      parentId: BigInt(to.parent.identity),
      name: to.name,
      signal,
      ...(to.replaced ? { conflict: "replace", ifVersionId: BigInt(to.replaced.content) } : { conflict: "fail" }),
    };
    const { entryId, versionId } = await this.#withProgress(file, async (progress) => {
      const isSmall = file.sizeBytes <= packedFileBytesMax && to.replaced === undefined;
      const bytes = isSmall ? await this.#withFile(file, signal, (opened) => readUnchanged(opened, file)) : undefined;
      const batched = bytes && (await this.#smallUploads.tryPutContent(bytes, file.modifiedAtMs, target));
      if (batched !== undefined) progress.add(file.sizeBytes);
      const work = { file, target, progress, replaced: to.replaced };
      return batched ?? this.#withFile(file, signal, (opened) => this.#uploadAlone(opened, work));
    });
    return { identity: String(entryId), content: String(versionId) };
  }

  async #uploadAlone(opened: FileHandle, { file, target, progress, replaced }: FileUpload): Promise<StoredVersion> {
    const { session, disk } = this.#options;
    const { sizeBytes, modifiedAtMs } = file;
    const { parentId, name, conflict, signal } = target;
    const source = disk.absolute(file.path).toString("latin1");
    const { server } = session.profile;
    const memory = openUploadMemory({ server, parentId, name, conflict, source, sizeBytes, modifiedAtMs });
    const delta =
      replaced && (await findDelta({ session, signal, local: { file: opened, sizeBytes } }, entryOf(replaced)));
    const requireUnchanged = () => requireStamp(opened, file);
    const onStored = (bytes: number): void => progress.add(bytes);
    const work = { session, target, onStored, modifiedAtMs, memory, delta, requireUnchanged };
    return upload(work, readerOfFile(opened, sizeBytes));
  }

  download(item: RemoteItem, to: Parameters<SyncServer["download"]>[1], signal: AbortSignal): Promise<void> {
    const { session, disk } = this.#options;
    const [localPath, basePath] = [
      disk.absolute(to.path),
      to.basePath === undefined ? undefined : disk.absolute(to.basePath),
    ];
    return this.#withProgress(item, async (progress) => {
      const bytes = await this.#smallDownloads.tryGet(entryOf(item));
      const write = async (): Promise<void> => {
        // A private file must not become readable by others, and a program must stay executable.
        const mode = basePath && (await stat(basePath)).mode & 0o777;
        await using file = await open(localPath, "wx+", mode);
        const content = { ...contentOf(session, entryOf(item)), bytes };
        await writeContent(session, content, { localPath, basePath, progress, signal }, file);
        await file.utimes(new Date(), fileTime(item.modifiedAtMs));
        await file.sync();
      };
      await this.#limit(() => locally(basePath ?? localPath, "written", write), signal);
    });
  }

  findVersion(item: RemoteItem, file: LocalFile, signal: AbortSignal): Promise<string | undefined> {
    const { session, disk } = this.#options;
    const entry = entryOf(item);
    return this.#withFile(file, signal, async (opened) => {
      const { versions } = await withRetries(
        () => session.drive.listVersions({ entryId: entry.entryId }, { signal }),
        signal,
      );
      const candidates = versions.filter(
        (one) => one.versionId <= entry.versionId && Number(one.sizeBytes) === file.sizeBytes,
      );
      for (const { versionId, sizeBytes, sha256 } of candidates.slice(0, comparedVersionsMax)) {
        const version = { ...entry, versionId, sizeBytes };
        const isSame =
          sha256.length > 0
            ? toHex(sha256) === file.content
            : await hasSameContent({ session, signal }, disk.absolute(file.path), version);
        await requireStamp(opened, file);
        if (isSame) return String(versionId);
      }
      return undefined;
    });
  }

  /** Returns undefined if the entry does not exist, is in the trash, or is out of the user's reach. */
  #find(entryId: bigint, signal: AbortSignal) {
    const ask = () => this.#options.session.drive.getEntry({ entryId }, { signal });
    return withRetries(ask, signal).catch(ignoringKinds("notFound"));
  }

  #withFile<T>(file: LocalFile, signal: AbortSignal, work: (opened: FileHandle) => Promise<T>): Promise<T> {
    const { disk } = this.#options;
    const run = async (): Promise<T> => {
      await using opened = await disk.open(file.path);
      await requireStamp(opened, file);
      return await work(opened);
    };
    return this.#limit(() => locally(disk.absolute(file.path), "read", run), signal);
  }

  async #withProgress<T>(item: RemoteItem | LocalFile, work: (progress: FileProgress) => Promise<T>): Promise<T> {
    const progress = this.#options.startProgress(item.name, item.sizeBytes);
    try {
      const result = await work(progress);
      progress.done();
      return result;
    } catch (cause) {
      progress.failed();
      // The engine would take `unavailable` for an outage of the whole server.
      throw cause instanceof FinalError ? new HoldfastError("dataLoss", cause.message, { cause }) : cause;
    }
  }
}

interface FileUpload {
  readonly file: LocalFile;
  readonly target: UploadTarget;
  readonly progress: FileProgress;
  readonly replaced: RemoteItem | undefined;
}

function itemOf(entry: Entry): RemoteItem {
  const isFile = !isFolder(entry);
  return {
    name: entry.name,
    kind: isFile ? "file" : "folder",
    identity: String(entry.entryId),
    content: isFile ? String(entry.versionId) : "",
    sizeBytes: Number(entry.sizeBytes),
    modifiedAtMs: isFile ? encodeFileTime(modifiedTimeOf(entry)) : 0,
    revision: Number(entry.revision),
    tag: entry.tag,
    sha256: toHex(entry.sha256),
  };
}

function entryOf({ name, identity, content, sizeBytes, sha256 }: RemoteItem): Entry {
  const ids = { entryId: BigInt(identity), versionId: BigInt(content) };
  return create(EntrySchema, { ...ids, name, sizeBytes: BigInt(sizeBytes), sha256: Buffer.from(sha256, "hex") });
}

function conditionOf({ identity, revision }: RemoteItem): { readonly entryId: bigint; readonly ifRevision: bigint } {
  // The server would take 0 for "any revision".
  if (revision <= 0) throw changedMeanwhile();
  return { entryId: BigInt(identity), ifRevision: BigInt(revision) };
}

async function requireStamp(opened: FileHandle, { identity, stamp }: LocalFile): Promise<void> {
  const info = await opened.stat({ bigint: true });
  if (identityOf(info) !== identity || stampOf(info) !== stamp) throw changedMeanwhile();
}

async function readUnchanged(opened: FileHandle, file: LocalFile): Promise<Uint8Array> {
  const bytes = await readRange(opened, { offsetBytes: 0, lengthBytes: file.sizeBytes });
  await requireStamp(opened, file);
  return bytes;
}
