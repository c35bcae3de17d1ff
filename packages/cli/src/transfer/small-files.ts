import { hash } from "node:crypto";
import { closeSync, constants, fstatSync, openSync, readSync, type Stats } from "node:fs";
import type { MessageInitShape } from "@bufbuild/protobuf";
import {
  fitsPutFiles,
  ignoreSystemError,
  isHoldfastError,
  keptModifiedAtMs,
  must,
  packedFileBytesMax,
} from "@holdfast/base";
import type { CreateFolderRequestSchema, PutFilesResponse, SmallFileSchema } from "@holdfast/proto/drive/v1/drive";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { Session } from "../session.ts";
import { conflictPolicies, requestIdFor, type StoredVersion, type UploadTarget } from "./upload-parts.ts";

const gatherMs = 20;
const timeoutMs = 60_000;

type FolderRequest = MessageInitShape<typeof CreateFolderRequestSchema>;

/** The files and folders that have been collected for the next request. */
interface Batch {
  readonly files: MessageInitShape<typeof SmallFileSchema>[];
  readonly folders: FolderRequest[];
  sizeBytes: number;
  readonly timer: NodeJS.Timeout;
  /** Resolves to the server's response, or to undefined if the request failed. */
  readonly answer: PromiseWithResolvers<PutFilesResponse | undefined>;
}

/**
 * Collects the small files and folders that are found within `gatherMs`, and sends them in one request. This class does
 * not report errors. If an item fails, the caller sends it again in a separate request with the same request id. That
 * separate request is retried, works with strict proxies, and reports its error.
 */
export class SmallFiles {
  readonly #session: Session;
  readonly #signal: AbortSignal;
  #batch: Batch | undefined;
  /** Whether a batch has failed with a permanent error. If so, no more batches are sent. */
  #isRefused = false;

  /**
   * `signal` must be the signal of the whole command. If the failure of an unrelated file could abort a batch, the
   * server might store files that the command does not count as uploaded.
   */
  constructor(session: Session, signal: AbortSignal) {
    this.#signal = signal;
    this.#session = session;
  }

  /** Tries to upload a file as part of a batch. Returns false if the caller must upload the file separately. */
  async tryPut(path: Buffer, found: Stats, target: UploadTarget): Promise<boolean> {
    if (this.#isRefused || target.signal.aborted || !found.isFile() || found.size > packedFileBytesMax) return false;
    const content = readUnchanged(path, found);
    if (content === undefined) return false;
    return (await this.tryPutContent(content, keptModifiedAtMs(found.mtimeMs), target)) !== undefined;
  }

  /**
   * Like `tryPut`, for content of at most `packedFileBytesMax` that is already in memory. Returns undefined if the
   * caller must upload it separately.
   */
  async tryPutContent(
    content: Uint8Array,
    modifiedAtMs: number,
    target: UploadTarget,
  ): Promise<StoredVersion | undefined> {
    // A batch cannot carry a condition.
    if (this.#isRefused || target.signal.aborted || target.ifVersionId !== undefined) return undefined;
    const { files, answer } = this.#withRoomFor(content.length);
    const position = files.length;
    const sha256 = hash("sha256", content, "buffer");
    files.push({
      requestId: requestIdFor(target, sha256),
      parentId: target.parentId,
      name: target.name,
      conflict: conflictPolicies[target.conflict],
      modifiedAtMs: BigInt(modifiedAtMs),
      content,
      sha256,
    });
    const result = (await answer.promise)?.results[position];
    return result?.entryId === 0n ? undefined : result;
  }

  /** Tries to create a folder as part of a batch. Returns undefined if the caller must create the folder separately. */
  async tryCreateFolder(request: FolderRequest, signal: AbortSignal): Promise<Entry | undefined> {
    if (this.#isRefused || signal.aborted) return undefined;
    const { folders, answer } = this.#withRoomFor(0);
    const position = folders.length;
    folders.push(request);
    return (await answer.promise)?.folderResults[position]?.entry;
  }

  /** Returns a batch that can take one more item of this size. A full batch is sent first. */
  #withRoomFor(sizeBytes: number): Batch {
    if (this.#batch !== undefined && !hasRoomFor(this.#batch, sizeBytes)) this.#send();
    this.#batch ??= {
      files: [],
      folders: [],
      sizeBytes: 0,
      timer: setTimeout(() => this.#send(), gatherMs),
      answer: Promise.withResolvers(),
    };
    this.#batch.sizeBytes += sizeBytes;
    return this.#batch;
  }

  #send(): void {
    const { files, folders, timer, answer } = must(this.#batch, "only what was gathered is sent");
    this.#batch = undefined;
    clearTimeout(timer);
    const sent = this.#session.drive.putFiles({ files, folders }, { signal: this.#signal, timeoutMs });
    sent.then(answer.resolve, (error: unknown) => {
      this.#isRefused ||= !isHoldfastError(error, "unavailable", "tooBusy");
      answer.resolve(undefined);
    });
  }
}

function hasRoomFor({ files, folders, sizeBytes }: Batch, addedBytes: number): boolean {
  return fitsPutFiles(files.length + folders.length + 1, sizeBytes + addedBytes);
}

/**
 * Reads a small file. Returns undefined if the file is unreadable or no longer matches `found`. The calls are
 * synchronous, because passing four asynchronous calls to the thread pool would take longer than reading the file.
 */
function readUnchanged(path: Buffer, found: Stats): Uint8Array | undefined {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    const buffer = Buffer.allocUnsafe(found.size + 1);
    const isSame = readSync(descriptor, buffer) === found.size && fstatSync(descriptor).ctimeMs === found.ctimeMs;
    return isSame ? buffer.subarray(0, found.size) : undefined;
  } catch (error) {
    // The caller then uploads the file separately, and that upload reports the error.
    return ignoreSystemError(error);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
