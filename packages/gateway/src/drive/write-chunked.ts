import { create } from "@bufbuild/protobuf";
import type { Logger } from "@holdfast/observability";
import type { Random } from "@holdfast/runtime";
import { isHoldfastError, toHex } from "@holdfast/base";
import { GetEntryRequestSchema, type CommitFile } from "@holdfast/proto/master/v1/master";
import { seenBy } from "./actor.ts";
import { commitFile, storedFileOf, type IncomingFile, type StoredFile } from "./file-commit.ts";
import { writeGuarded, type WriteGuard } from "./guarded-write.ts";
import { requireCaller, requireSha256 } from "./incoming-bytes.ts";
import { MasterUpload } from "./master-upload.ts";
import { requireQuota } from "./own-usage.ts";
import type { Caller, Masters, RequestScope, WrittenBytes } from "./ports.ts";
import type { SaveContent } from "./save-content.ts";
import { SegmentedSource } from "./segmented-source.ts";
import { writeSegments, type OnSegment } from "./write-segments.ts";

export interface WriteFileOptions extends WriteGuard {
  /** Smaller files are stored in their event instead of in chunks. */
  readonly inlineBytesMax: number;
  /**
   * Longer files are stored as an upload in parts, because chunk grants expire after minutes and a long upload can take
   * hours. A multiple of the chunk size.
   */
  readonly segmentBytes: number;
  readonly saveContent: SaveContent;
  readonly random: Random;
  readonly logger: Logger;
}

/** For larger files, the masters are asked in advance whether they would accept them. */
const earlyCheckBytesMin = 1024 * 1024;

export interface ChunkedFile {
  readonly caller: Caller;
  readonly file: IncomingFile;
  /** The commit command without the content. */
  readonly commit: CommitFile;
  /** The whole content. */
  readonly source: AsyncIterable<Uint8Array>;
}

interface World {
  readonly masters: Masters;
  readonly options: WriteFileOptions;
}

/**
 * Writes a file as chunks and commits it: with one command, or as an upload in parts if it is longer than a segment.
 */
export async function writeChunked(world: World, incoming: ChunkedFile, scope: RequestScope): Promise<StoredFile> {
  const { masters, options } = world;
  const { caller, file, commit } = incoming;
  const isMaybeLong = (file.lengthBytes ?? Infinity) > options.segmentBytes;
  const source = new SegmentedSource(incoming.source, { segmentBytes: options.segmentBytes, isHashed: isMaybeLong });
  const long = new LongUpload(world, { caller, commit, sizeBytes: file.lengthBytes ?? 0 }, scope);
  const onSegment: OnSegment = async ({ number, isOnly, written }) => {
    if (!isOnly) return long.store(number, written);
    commit.chunks = [...written.chunks];
    commit.sha256 = written.sha256;
  };
  const isWorthACheck = (file.lengthBytes ?? Infinity) >= earlyCheckBytesMin;
  const check = async (inner: RequestScope): Promise<void> => {
    const request = create(GetEntryRequestSchema, { ...seenBy(caller), entryId: commit.parentId });
    await masters.queries.getEntry(request, inner);
    const plannedFile = { ...commit, sizeBytes: BigInt(file.lengthBytes ?? 0) };
    await requireQuota(masters, { caller, plannedFile }, inner);
  };
  const write = (inner: RequestScope): Promise<void> =>
    writeSegments({ bytes: options.bytes, source, onSegment }, inner);
  try {
    const lengthBytes = file.lengthBytes;
    await writeGuarded(options, { write, lengthBytes, ...(isWorthACheck ? { check } : {}) }, scope);
    commit.sizeBytes = BigInt(source.sizeBytes);
    commit.sha256 = source.sha256() ?? commit.sha256;
    requireSha256(file.sha256, commit.sha256);
    requireCaller(scope.signal);
    return await (long.isBegun
      ? long.commit()
      : commitFile({ masters, saveContent: options.saveContent }, { caller, commit }, scope));
  } finally {
    options.bytes.release(commit.chunks);
    // After a successful commit there is nothing to delete, unless an earlier attempt of the same request had already
    // committed the file.
    long.forget();
  }
}

interface LongFile {
  readonly caller: Caller;
  readonly commit: CommitFile;
  /** 0 = unknown. */
  readonly sizeBytes: number;
}

/**
 * The upload in parts for a long file. Each attempt has a new upload id, but the commit always uses the file's request
 * id.
 */
class LongUpload {
  readonly #world: World;
  readonly #file: LongFile;
  readonly #scope: RequestScope;
  readonly #upload: MasterUpload;
  #begun: Promise<void> | undefined;
  /** An earlier attempt of this request has committed the file. */
  #isRepeated = false;

  constructor(world: World, file: LongFile, scope: RequestScope) {
    this.#world = world;
    this.#file = file;
    this.#scope = scope;
    this.#upload = new MasterUpload(world.masters, file.caller, toHex(world.options.random.bytes(16)));
  }

  get isBegun(): boolean {
    return this.#begun !== undefined;
  }

  /** Stores a segment; the first one creates the upload. */
  async store(part: number, written: WrittenBytes): Promise<void> {
    try {
      await (this.#begun ??= this.#begin());
      if (!this.#isRepeated) await this.#upload.storePart(part, written, this.#once());
    } finally {
      this.#world.options.bytes.release(written.chunks);
    }
  }

  /** Makes the file visible. */
  async commit(): Promise<StoredFile> {
    const { commit } = this.#file;
    const { sizeBytes, sha256, clientChecksums } = commit;
    const whole = { sizeBytes, sha256, clientChecksums, wholeFile: commit, isSha256Verified: true };
    return storedFileOf(commit, await this.#upload.commit(whole, this.#world.options.saveContent, this.#scope));
  }

  /** Deletes the stored parts without waiting. If that fails, the upload expires by itself. */
  forget(): void {
    if (this.#begun === undefined) return;
    // The request may have ended already. The masters' client has its own deadline.
    const scope = { ...this.#once(), signal: new AbortController().signal };
    this.#upload.abort(scope).catch((thrown: unknown) => {
      const { requestId } = this.#scope;
      this.#world.options.logger.warn("gateway.upload_not_forgotten", { requestId, reason: String(thrown) });
    });
  }

  async #begin(): Promise<void> {
    const { parentId, name, conflict, ifVersionId, modifiedAtMs } = this.#file.commit;
    const partSizeBytes = this.#world.options.segmentBytes;
    const sizeBytes = BigInt(this.#file.sizeBytes);
    try {
      await this.#upload.start(
        { parentId, name, conflict, ifVersionId, modifiedAtMs, partSizeBytes, sizeBytes },
        this.#once(),
      );
    } catch (refusal) {
      if (!isHoldfastError(refusal, "nameTaken", "versionConflict", "quotaExceeded", "notFound")) throw refusal;
      // The file in the way may be this one. Without an upload, a commit only succeeds if its request id has an outcome.
      await this.commit().catch((thrown: unknown) => {
        throw isHoldfastError(thrown, "notFound") ? refusal : thrown;
      });
      this.#isRepeated = true;
    }
  }

  /** A scope with a new request id, for commands of this attempt only. */
  #once(): RequestScope {
    return { ...this.#scope, requestId: toHex(this.#world.options.random.bytes(16)) };
  }
}
