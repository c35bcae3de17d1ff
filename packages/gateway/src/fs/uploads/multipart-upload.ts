import { createHash, hash } from "node:crypto";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { HoldfastError, isFailedPrecondition, must, toHex } from "@holdfast/base";
import { StoredPieceSchema } from "@holdfast/proto/master/v1/uploads";
import {
  MultipartUploadNameSchema,
  SharedChunksSchema,
  type MultipartUploadName,
  type UploadedPart,
} from "@holdfast/proto/model/v1/multipart";
import {
  ObjectChecksumSchema,
  ObjectConditionsSchema,
  ObjectMetadataSchema,
  ObjectPartSchema,
  ObjectWriteSchema,
  type ObjectChecksum,
  type ObjectConditions,
  type ObjectMetadata,
} from "@holdfast/proto/model/v1/objects";
import { messageOf, type PlainOf } from "@holdfast/proto/plain";
import type { FileSystemDeps } from "../deps.ts";
import { peekBytes, requireSha256, sha256Of } from "../incoming-bytes.ts";
import type { ByteRange } from "../ports.ts";
import type { OpenFile } from "../read-file.ts";
import type { CommandFields, Requester } from "../requester.ts";
import type { FileBody } from "../write/file-commit.ts";
import { saveContent } from "../write/save-content.ts";
import { newWriteId, writePiece } from "../write/write-piece.ts";

/** Parts of one upload, and their highest number. */
export const partsMax = 10_000;
/** Of one command. Chunks have at most 64 MiB, so the length of a segment fits 32 bits. */
const sharedChunksMax = 32;
const completionAttemptsMax = 3;

/** What is kept of a part besides its bytes. */
export interface PartDigests {
  /** Without quotes. */
  readonly etag: string;
  readonly checksum: Pick<ObjectChecksum, "algorithm" | "value"> | undefined;
}

export interface PartBody extends Pick<FileBody, "source" | "lengthBytes" | "sha256"> {
  /** Called when `source` has ended. */
  readonly describe: () => PartDigests;
}

export interface UploadedParts {
  /** As given when the upload was created. Its checksum has no value. */
  readonly metadata: ObjectMetadata;
  /** By ascending number. */
  readonly parts: readonly UploadedPart[];
}

/** The object that is made of an upload. */
export interface JoinedParts {
  readonly parts: readonly UploadedPart[];
  readonly etag: string;
  readonly checksum: PlainOf<ObjectChecksum> | undefined;
}

export interface Completion {
  /** What the client has asked for. A call with the same text and conditions is a repeat, and gets the first answer. */
  readonly identity: string;
  readonly conditions: Partial<PlainOf<ObjectConditions>> | undefined;
  /** Chooses among the stored parts. If it throws, the upload stays as it is. */
  readonly join: (uploaded: UploadedParts) => Promise<JoinedParts>;
}

export interface CompletedObject extends Omit<JoinedParts, "parts"> {
  readonly versionId: bigint;
  /** See `StoredFile`. */
  readonly isVersioned: boolean;
}

/**
 * A multipart upload of S3 (ADR 67). Its parts come in any order and through any gateway. It is listed, limited and expires
 * like those of `Uploads`. Errors of every call: notFound (NoSuchBucket, NoSuchUpload), denied.
 */
export class MultipartUpload {
  readonly #deps: FileSystemDeps;
  readonly #requester: Requester;
  readonly #name: MultipartUploadName;

  constructor(deps: FileSystemDeps, requester: Requester, name: PlainOf<MultipartUploadName>) {
    this.#deps = deps;
    this.#requester = requester;
    this.#name = create(MultipartUploadNameSchema, name);
  }

  /** The complete parts with higher numbers than `afterNumber`. */
  async listParts({ afterNumber = 0, limit = partsMax } = {}): Promise<UploadedParts> {
    const { object, parts } = await this.#requester.query("getMultipartUpload", {
      upload: this.#name,
      afterNumber,
      limit,
    });
    return { metadata: fromBinary(ObjectMetadataSchema, must(object, "an upload has its object").metadata), parts };
  }

  /**
   * Stores a part, with one command for each segment. It replaces one of its number only once all of it is durable and
   * verified. Errors: those of the source, checksumMismatch, quotaExceeded, tooLarge, noSpace, tooBusy.
   */
  async storePart(number: number, body: PartBody): Promise<void> {
    const deps = this.#deps;
    // Only a first part can be the whole object, and only a whole file can be inline.
    const mayBeInline = number === 1 && (body.lengthBytes ?? 0) <= deps.inlineBytesMax;
    const { whole, source } = mayBeInline
      ? await peekBytes(body.source, deps.inlineBytesMax)
      : { ...body, whole: undefined };
    if (whole === undefined)
      return writePiece(deps, this.#requester, { ...body, source }, (once, segment, isLast) =>
        this.#store(once, { ...segment, number }, isLast ? body.describe() : undefined),
      );
    const content = { inlineContent: whole, inlineSha256: sha256Of(whole), lengthBytes: whole.length };
    requireSha256(body.sha256, content.inlineSha256);
    await this.#store(this.#once(), { ...content, number, writeId: newWriteId(deps) }, body.describe());
  }

  /**
   * Stores a range of a file as a part without writing a byte, and keeps these bytes whatever becomes of the file. Returns
   * undefined if the range is not whole chunks that can be shared. `describe` is given a stand-in for the MD5 of the bytes.
   */
  async sharePart(
    number: number,
    { file, range }: { readonly file: OpenFile; readonly range: ByteRange },
    describe: (etag: string) => Promise<PartDigests>,
  ): Promise<PartDigests | undefined> {
    const found = file.sizeBytes > this.#deps.inlineBytesMax ? wholeChunksOf(file, range) : undefined;
    if (found === undefined) return undefined;
    const { first, chunks } = found;
    const digests = await describe(
      chunks.reduce((md5, { sha256 }) => md5.update(sha256), createHash("md5")).digest("hex"),
    );
    const part = { number, writeId: newWriteId(this.#deps) };
    const version = { entryId: file.entry.entryId, versionId: file.versionId };
    try {
      for (let segment = 0, offset = 0; offset < chunks.length; segment++, offset += sharedChunksMax) {
        const some = chunks.slice(offset, offset + sharedChunksMax);
        const shared = create(SharedChunksSchema, { ...version, first: first + offset, count: some.length });
        const lengthBytes = some.reduce((sum, chunk) => sum + chunk.lengthBytes, 0);
        const isLast = offset + some.length === chunks.length;
        await this.#store(this.#once(), { ...part, segment, shared, lengthBytes }, isLast ? digests : undefined);
      }
      return digests;
    } catch (thrown) {
      if (isFailedPrecondition(thrown, "ChunksNotShareable")) return undefined;
      throw thrown;
    }
  }

  #store({ execute }: Requester, segment: CommandFields<"storeMultipartSegment">, ofPart: PartDigests | undefined) {
    const checksum = ofPart?.checksum && create(ObjectChecksumSchema, ofPart.checksum);
    return execute("storeMultipartSegment", { ...segment, upload: this.#name, etag: ofPart?.etag, checksum });
  }

  /** With a new request id: each attempt to store a part replaces the one before. */
  #once(): Requester {
    return this.#requester.with({ requestId: toHex(this.#deps.random.bytes(16)) });
  }

  /** Joins parts to an object without copying them, and ends the upload. Errors: those of `join` and of `Bucket.put`. */
  async complete(completion: Completion): Promise<CompletedObject> {
    const { bucket, key, uploadId } = this.#name;
    const asked = JSON.stringify([bucket, key, uploadId, completion.identity, completion.conditions]);
    const requester = this.#requester.with({ requestId: hash("sha256", asked).slice(0, 32) });
    for (let attempt = 1; ; attempt++) {
      const fields = { ...(await this.#planCompletion(completion)), uploadId };
      try {
        const done = await saveContent(this.#deps, requester, "completeMultipartUpload", fields);
        const { versionId, isVersioned = false, objectResults } = must(done.outcome, "a completion has an outcome");
        const { etag = "", checksum } = must(objectResults[0], "a completion has a result");
        return { versionId, isVersioned, etag, checksum };
      } catch (thrown) {
        // A late attempt to store a part has replaced it meanwhile, probably with the same bytes.
        if (!isFailedPrecondition(thrown, "PieceReplaced") || attempt === completionAttemptsMax) throw thrown;
      }
    }
  }

  async #planCompletion({ join, conditions }: Completion): Promise<CommandFields<"completeMultipartUpload">> {
    const { bucket, key } = this.#name;
    const found = await this.#requester
      .query("getMultipartUpload", { upload: this.#name, limit: partsMax })
      .catch((thrown: unknown) => {
        if (!(thrown instanceof HoldfastError) || thrown.reason !== "NoSuchUpload") throw thrown;
      });
    // Without an upload, the command succeeds only if its request id has an outcome.
    if (found?.object === undefined) return { object: create(ObjectWriteSchema, { bucket, key }) };
    const metadata = fromBinary(ObjectMetadataSchema, found.object.metadata);
    const { parts, etag, checksum } = await join({ metadata, parts: found.parts });
    metadata.checksum = checksum && create(ObjectChecksumSchema, checksum);
    metadata.parts = parts.map((part) =>
      create(ObjectPartSchema, {
        partNumber: part.number,
        sizeBytes: part.lengthBytes,
        checksum: checksum === undefined ? "" : (part.checksum?.value ?? ""),
      }),
    );
    // The bucket may have been renamed since.
    const object = { ...found.object, bucket, etag, metadata: toBinary(ObjectMetadataSchema, metadata) };
    return {
      object: { ...object, conditions: conditions && messageOf(ObjectConditionsSchema, conditions) },
      parts: parts.map(({ number, writeId }) => create(StoredPieceSchema, { number: BigInt(number), writeId })),
      checksum: metadata.checksum,
    };
  }

  /** Deletes it with all parts. */
  async abort(): Promise<void> {
    await this.#requester.execute("abortMultipartUpload", { upload: this.#name });
  }
}

/** The chunks that make up a range, with the position of the first; undefined if it begins or ends within one. */
function wholeChunksOf(file: OpenFile, { offsetBytes, lengthBytes }: ByteRange) {
  const all = file.hashedRanges();
  const borders = [0];
  for (const chunk of all) borders.push((borders.at(-1) ?? 0) + chunk.lengthBytes);
  const [first, end] = [borders.indexOf(offsetBytes), borders.indexOf(offsetBytes + lengthBytes)];
  return first < 0 || end <= first ? undefined : { first, chunks: all.slice(first, end) };
}
