import { createHash } from "node:crypto";
import { create } from "@bufbuild/protobuf";
import { HoldfastError, must } from "@holdfast/base";
import type { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { EntryKind, EntrySchema, type Entry } from "@holdfast/proto/model/v1/model";
import {
  GetUploadRequestSchema,
  ListUploadsRequestSchema,
  type ExecuteResponse,
  type GetUploadResponse,
  type ListUploadsRequest,
  type ListUploadsResponse,
} from "@holdfast/proto/master/v1/master";
import { seenBy } from "./actor.ts";
import { entryAfter } from "./entry-after.ts";
import { guardedConflict } from "./file-commit.ts";
import { writeGuarded, type WriteGuard } from "./guarded-write.ts";
import { atMost, requireCaller, requireSha256 } from "./incoming-bytes.ts";
import { MasterUpload, type WholeUpload } from "./master-upload.ts";
import { requireName } from "./name.ts";
import type { Caller, Masters, RequestScope, WrittenBytes } from "./ports.ts";
import type { SaveContent } from "./save-content.ts";
import type { ReadFileOptions } from "./read-file.ts";
import { verifyUpload } from "./verify-upload.ts";

export interface IncomingPart {
  readonly uploadId: string;
  /** 0-based. */
  readonly part: number;
  readonly source: AsyncIterable<Uint8Array>;
  /** Length stated by the client, if any. */
  readonly lengthBytes?: number | undefined;
  /** SHA-256 of the part. If given, it is verified. */
  readonly sha256?: Uint8Array | undefined;
}

export interface StoredUploadPart {
  readonly part: number;
  readonly lengthBytes: number;
  readonly sha256: Uint8Array;
}

export interface UploadStart {
  /** 32 random hex digits; also used as the request id. */
  readonly uploadId: string;
  /** 0 = the caller's root. */
  readonly parentId: bigint;
  readonly name: string;
  readonly sizeBytes: bigint;
  readonly conflict: ConflictPolicy;
  /** See `CommitFile`. */
  readonly ifVersionId?: bigint | undefined;
  /** The largest request body that proxies accept; 0 = unlimited. */
  readonly bodyBytesMax?: number;
  /** Modification time on the client; 0 = unknown. */
  readonly modifiedAtMs: bigint;
}

/** Resumable uploads in parts. Any gateway can continue them. The file becomes visible with `commit`. */
export interface Uploads {
  /** Returns the largest size of a part. Errors: notFound, nameTaken, invalidArgument. */
  start(caller: Caller, upload: UploadStart, scope: RequestScope): Promise<number>;
  /** Returns the parts that are stored. Errors: notFound. */
  get(caller: Caller, uploadId: string, scope: RequestScope): Promise<GetUploadResponse>;
  /** Returns a page of the caller's uploads, oldest first. */
  list(
    caller: Caller,
    page: Pick<ListUploadsRequest, "limit" | "cursor">,
    scope: RequestScope,
  ): Promise<ListUploadsResponse>;
  /** Stores a part, or replaces it. Errors: notFound, tooLarge, checksumMismatch, tooBusy, cancelled, unavailable. */
  storePart(caller: Caller, part: IncomingPart, scope: RequestScope): Promise<StoredUploadPart>;
  /** Idempotent. Errors: notFound, precondition (parts missing), checksumMismatch, nameTaken, invalidArgument. */
  commit(caller: Caller, upload: WholeUpload & { readonly uploadId: string }, scope: RequestScope): Promise<Entry>;
  /** Deletes an upload; does nothing if it does not exist. */
  abort(caller: Caller, uploadId: string, scope: RequestScope): Promise<void>;
}

export interface UploadsOptions extends WriteGuard, ReadFileOptions {
  readonly saveContent: SaveContent;
  /** Largest size of a part; a multiple of the chunk size. */
  readonly partSizeBytes: number;
}

const bodyBytesMin = 64 * 1024;

/** Halves the usual size until it fits through the client's proxy. */
function partSizeFor(usualBytes: number, bodyBytesMax: number): number {
  if (bodyBytesMax === 0) return usualBytes;
  if (bodyBytesMax < bodyBytesMin)
    throw new HoldfastError("invalidArgument", `Parts have at least ${bodyBytesMin} bytes. Nothing was stored.`);
  let partSizeBytes = usualBytes;
  while (partSizeBytes > bodyBytesMax) partSizeBytes = Math.floor(partSizeBytes / 2);
  return partSizeBytes;
}

/** Implements `Uploads` with the masters' services. */
export function createUploads(masters: Masters, options: UploadsOptions): Uploads {
  const uploadOf = (caller: Caller, uploadId: string): MasterUpload =>
    new MasterUpload(masters, caller, checkedId(uploadId));
  const get = async (caller: Caller, uploadId: string, scope: RequestScope): Promise<GetUploadResponse> =>
    masters.queries.getUpload(
      create(GetUploadRequestSchema, { ...seenBy(caller), uploadId: checkedId(uploadId) }),
      scope,
    );

  return {
    get,

    list: (caller, page, scope) =>
      masters.queries.listUploads(create(ListUploadsRequestSchema, { ...seenBy(caller), ...page }), scope),

    async start(caller, { uploadId, bodyBytesMax = 0, ...file }, scope) {
      requireName(file.name);
      const parentId = file.parentId === 0n ? caller.rootEntryId : file.parentId;
      const upload = uploadOf(caller, uploadId);
      const partSizeBytes = partSizeFor(options.partSizeBytes, bodyBytesMax);
      return upload.start(
        { ...file, parentId, conflict: guardedConflict(file), partSizeBytes },
        { ...scope, requestId: uploadId },
      );
    },

    async storePart(caller, { uploadId, part, source, lengthBytes, sha256 }, scope) {
      const upload = uploadOf(caller, uploadId);
      const check = async (inner: RequestScope): Promise<void> => {
        await get(caller, uploadId, inner);
      };
      let chunks: WrittenBytes["chunks"] = [];
      const write = async (inner: RequestScope): Promise<WrittenBytes> => {
        const written = await options.bytes.write(atMost(source, options.partSizeBytes), inner);
        ({ chunks } = written);
        return written;
      };
      try {
        const written = await writeGuarded(options, { write, lengthBytes, check }, scope);
        if (written.sizeBytes === 0)
          throw new HoldfastError("invalidArgument", "A part has at least one byte. Nothing was stored.");
        requireSha256(sha256, written.sha256);
        requireCaller(scope.signal);
        await upload.storePart(part, written, scope);
        return { part, lengthBytes: written.sizeBytes, sha256: written.sha256 };
      } finally {
        options.bytes.release(chunks);
      }
    },

    async commit(caller, { uploadId, ...whole }, scope) {
      const upload = uploadOf(caller, uploadId);
      const verified = await verifyUpload({ masters, options, caller }, { uploadId, ...whole }, scope);
      const done = await upload.commit({ ...whole, ...verified }, options.saveContent, {
        ...scope,
        requestId: commitRequestId(uploadId),
      });
      const entry = await entryAfter(masters, { caller, entryId: done.outcome?.entryId ?? 0n, done }, scope);
      return asCommitted(entry, done, whole.sizeBytes);
    },

    async abort(caller, uploadId, scope) {
      await uploadOf(caller, uploadId).abort(scope);
    },
  };
}

/**
 * Describes the version that a commit made, also if the file was replaced or deleted since. With a newer tag the client
 * would overwrite content that it never saw.
 */
function asCommitted(entry: Entry, done: ExecuteResponse, sizeBytes: bigint): Entry {
  const { versionId } = must(done.outcome, "a committed upload has an outcome");
  if (entry.versionId === versionId) return entry;
  return create(EntrySchema, {
    entryId: entry.entryId,
    parentId: entry.parentId,
    name: entry.name,
    kind: EntryKind.FILE,
    sizeBytes,
    versionId,
    tag: `v${versionId}`,
    revision: done.index,
  });
}

function checkedId(uploadId: string): string {
  if (/^[0-9a-f]{32}$/.test(uploadId)) return uploadId;
  throw new HoldfastError("invalidArgument", "An upload id has 32 lower-case hex digits. Nothing was stored.");
}

/** Clients use the same id to start and to commit an upload, but the masters need a different request id for each. */
function commitRequestId(uploadId: string): string {
  return createHash("sha256").update(`commit:${uploadId}`).digest("hex").slice(0, 32);
}
