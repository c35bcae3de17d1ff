import { hash } from "node:crypto";
import { create, fromBinary, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import {
  checkKey,
  errorKinds,
  errorReasonOf,
  HoldfastError,
  ignoringKinds,
  isHoldfastError,
  must,
  toHex,
} from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { ListMultipartUploadsResponse } from "@holdfast/proto/master/v1/master";
import {
  BucketSchema,
  BucketSettingsSchema,
  NamedValueSchema,
  ObjectConditionsSchema,
  ObjectMetadataSchema,
  ObjectToDeleteSchema,
  ObjectWriteSchema,
  type Bucket as WireBucket,
  type BucketSettings,
  type NamedValue,
  type ObjectChecksum,
  type ObjectConditions as WireConditions,
  type ObjectMetadata,
  type ObjectResult,
  type ObjectWrite,
} from "@holdfast/proto/model/v1/objects";
import { unpackObjects, type ListedObject } from "@holdfast/proto/packed-objects";
import { messageOf, plainOf, type PlainOf } from "@holdfast/proto/plain";
import type { FileSystemDeps } from "./deps.ts";
import type { FileBody, StoredFile } from "./file-commit.ts";
import { MultipartUpload } from "./multipart-upload.ts";
import { openLayout, type OpenFile } from "./read-file.ts";
import type { Requester } from "./requester.ts";
import { saveContent } from "./save-content.ts";
import { writeFile } from "./write-file.ts";

export type BucketInfo = PlainOf<WireBucket>;
/** ETags have no quotes. See `holdfast.model.v1.ObjectConditions`. */
export type ObjectConditions = Partial<PlainOf<WireConditions>>;
/** Headers, tags, checksum and parts. See `holdfast.model.v1.ObjectMetadata`. */
export type StatedMetadata = MessageInitShape<typeof ObjectMetadataSchema>;

export interface ObjectInfo extends Omit<ListedObject, "key"> {
  readonly metadata: ObjectMetadata;
  /** Only of a file that came another way than S3. */
  readonly modifiedAtMs?: number | undefined;
}

export interface OpenObject extends ObjectInfo {
  /** Undefined for a key that ends with "/", which has no content. */
  readonly file: OpenFile | undefined;
}

export interface ObjectBody extends Pick<FileBody, "source" | "lengthBytes" | "sha256" | "modifiedAtMs"> {
  /** Called once, when `source` has ended and before anything is visible. If it throws, nothing is stored. */
  readonly describe: () => { readonly etag: string; readonly metadata: StatedMetadata };
}

/** What is known of an object when its multipart upload begins. */
export interface PlannedObject extends Pick<FileBody, "modifiedAtMs"> {
  readonly metadata: StatedMetadata;
}

export interface CopyRules {
  readonly conditions?: ObjectConditions | undefined;
  readonly sourceConditions?: ObjectConditions | undefined;
  /** If given, they replace those of the source. */
  readonly headers?: StatedMetadata["headers"];
  readonly tags?: StatedMetadata["tags"];
  /** With `headers`: the modification time in the Drive. */
  readonly modifiedAtMs?: bigint | undefined;
}

export interface CopiedObject extends Pick<ListedObject, "etag" | "storedAtMs"> {
  readonly versionId: bigint;
  readonly checksum: ObjectChecksum | undefined;
}

export interface ObjectToDelete {
  readonly key: string;
  readonly conditions?: ObjectConditions | undefined;
}

export interface ListOptions {
  readonly prefix?: string;
  readonly delimiter?: string;
  /** Only keys and common prefixes after this text. */
  readonly after?: string;
  /** Keys and common prefixes together. Default and maximum: 1,000. */
  readonly limit?: number;
}

export interface ObjectPage {
  readonly objects: readonly ListedObject[];
  readonly commonPrefixes: readonly string[];
  /** Set if there is more: the last key or common prefix of this page. */
  readonly nextAfter: string | undefined;
  readonly ownerId: bigint;
}

const pageKeysMax = 1000;
/** The masters take no more in one command. */
const deletedAtOnceMax = 250;

/** Implements `FileSystem.listBuckets`. */
export async function listBuckets({ query }: Requester): Promise<readonly BucketInfo[]> {
  return (await query("listBuckets", {})).buckets.map((bucket) => plainOf(BucketSchema, bucket));
}

/**
 * A folder as an S3 bucket (ADR 63). What `FileSystem` says about requests, changes and errors holds here too. An error's
 * `reason`, given in brackets below, tells S3's error code. Every call but `create` may fail with notFound (NoSuchBucket).
 */
export class Bucket {
  readonly #deps: FileSystemDeps;
  readonly #requester: Requester;
  readonly #name: string;

  constructor(deps: FileSystemDeps, requester: Requester, name: string) {
    this.#deps = deps;
    this.#requester = requester;
    this.#name = name;
  }

  /** Errors: invalidArgument (InvalidBucketName), nameTaken (BucketAlreadyOwnedByYou, BucketAlreadyExists). */
  async create(): Promise<void> {
    await this.#requester.execute("createBucket", { bucket: this.#name });
  }

  /** The bucket with its settings. */
  async stat(): Promise<BucketInfo & { readonly settings: BucketSettings }> {
    const { bucket, settings } = await this.#requester.query("getBucket", { bucket: this.#name });
    return {
      ...plainOf(BucketSchema, must(bucket, "a found bucket is in the answer")),
      settings: must(settings, "so are its settings"),
    };
  }

  /** Errors: notEmpty (BucketNotEmpty), denied (the folder to which the caller is limited). */
  async remove(): Promise<void> {
    await this.#requester.execute("deleteBucket", { bucket: this.#name });
  }

  /** Replaces the settings that are given; an empty list removes one. Errors: denied, tooLarge. */
  async configure(settings: Partial<PlainOf<BucketSettings>>): Promise<void> {
    await this.#requester.execute("setBucketSettings", {
      bucket: this.#name,
      settings: messageOf(BucketSettingsSchema, settings),
      replacesTags: settings.tags !== undefined,
      replacesCorsRules: settings.corsRules !== undefined,
    });
  }

  /** A page in the order of the keys' UTF-8 bytes. The first listing of a large folder waits until that is indexed. */
  async list({ limit = pageKeysMax, ...options }: ListOptions = {}): Promise<ObjectPage> {
    const request = { ...options, bucket: this.#name, limit: Math.min(limit, pageKeysMax) };
    for (;;) {
      const page = await this.#requester.query("listObjects", request);
      const { commonPrefixes, nextAfter, ownerId, unindexedFolderId: entryId } = page;
      if (entryId === undefined)
        return { objects: unpackObjects(page.packedObjects), commonPrefixes, nextAfter, ownerId };
      const step = this.#requester.with({ requestId: toHex(this.#deps.random.bytes(16)) });
      await step.execute("indexKeys", { entryId }).catch(ignoringKinds("notFound"));
    }
  }

  /** An object's metadata, with its tags. Errors: notFound (NoSuchKey). */
  head(key: string): Promise<ObjectInfo> {
    return this.#get(key, false);
  }

  /** As `head`, with the content. Errors: notFound (NoSuchKey), dataLoss. */
  open(key: string): Promise<OpenObject> {
    return this.#get(key, true);
  }

  async #get(key: string, withLayout: boolean): Promise<OpenObject> {
    const answer = await this.#requester.query("getObject", { bucket: this.#name, key, withLayout });
    return {
      etag: answer.etag,
      sizeBytes: Number(answer.sizeBytes),
      storedAtMs: Number(answer.storedAtMs),
      metadata: fromBinary(ObjectMetadataSchema, answer.metadata),
      modifiedAtMs: answer.modifiedAtMs === undefined ? undefined : Number(answer.modifiedAtMs),
      file: answer.layout && openLayout(this.#deps, this.#requester, answer.layout),
    };
  }

  /**
   * Stores an object, and makes the folders of its key. Errors: those of `FileSystem.write`, invalidArgument
   * (KeyTooLongError, or none), nameTaken (ExistingObjectIsDirectory, ObjectParentIsFile, KeySpellingConflict),
   * versionConflict (PreconditionFailed), notFound (NoSuchKey, with `ifMatch`).
   */
  async put(key: string, body: ObjectBody, conditions?: ObjectConditions): Promise<StoredFile> {
    const object = this.#writeTo(key, conditions);
    const complete = (): void => {
      const { etag, metadata } = body.describe();
      object.etag = etag;
      object.metadata = encodeMetadata(metadata);
    };
    return writeFile(this.#deps, this.#requester, { object, conflict: ConflictPolicy.REPLACE }, { ...body, complete });
  }

  /** Copies an object to a key of this bucket, without moving a byte. Errors: those of `put` and `head`. */
  async copy(
    source: { readonly bucket: string; readonly key: string },
    key: string,
    rules: CopyRules = {},
  ): Promise<CopiedObject> {
    const { headers, tags } = rules;
    const metadata = encodeMetadata({ headers: headers ?? [], tags: tags ?? [] });
    const done = await saveContent(this.#deps, this.#requester, "copyObject", {
      sourceBucket: source.bucket,
      sourceKey: source.key,
      sourceConditions: conditionsMessage(rules.sourceConditions),
      target: { ...this.#writeTo(key, rules.conditions), metadata },
      replacesHeaders: headers !== undefined,
      replacesTags: tags !== undefined,
      modifiedAtMs: rules.modifiedAtMs ?? 0n,
    });
    const { versionId, objectResults } = must(done.outcome, "a copy has an outcome");
    const { etag = "", storedAtMs, checksum } = must(objectResults[0], "a copy has a result");
    return { versionId, etag, storedAtMs: Number(storedAtMs), checksum };
  }

  /** Begins a multipart upload, and returns its id. Errors: those of `put`; quotaExceeded also for too many uploads. */
  async createUpload(key: string, planned: PlannedObject): Promise<string> {
    const { clock, random } = this.#deps;
    // The time comes first, so that ids sort by age.
    const uploadId = Math.floor(clock.wallMs()).toString(16).padStart(12, "0") + toHex(random.bytes(10));
    const object = { ...this.#writeTo(key, undefined), metadata: encodeMetadata(planned.metadata) };
    const fields = { uploadId, object, modifiedAtMs: planned.modifiedAtMs ?? 0n };
    return must((await this.#requester.execute("createMultipartUpload", fields)).outcome, "an upload has an id").name;
  }

  /** A multipart upload, which need not exist. */
  upload(key: string, uploadId: string): MultipartUpload {
    return new MultipartUpload(this.#deps, this.#requester, { bucket: this.#name, key, uploadId });
  }

  /** A page of the caller's own multipart uploads. With `afterUploadId`, also the later ones of the key `after`. */
  listUploads(options: ListOptions & { readonly afterUploadId?: string } = {}): Promise<ListMultipartUploadsResponse> {
    return this.#requester.query("listMultipartUploads", { limit: pageKeysMax, ...options, bucket: this.#name });
  }

  /** Checks the key here too, so that the masters do not refuse it after a long upload. */
  #writeTo(key: string, conditions: ObjectConditions | undefined): ObjectWrite {
    const malformed = checkKey(key);
    if (malformed !== undefined)
      throw new HoldfastError("invalidArgument", `${malformed.message}. Nothing was changed.`, malformed);
    const object = create(ObjectWriteSchema, { bucket: this.#name, key });
    object.conditions = conditionsMessage(conditions);
    return object;
  }

  /** Replaces the tags of an object. Errors: notFound (NoSuchKey), denied. */
  async setTags(key: string, tags: readonly PlainOf<NamedValue>[]): Promise<void> {
    const fields = { bucket: this.#name, key, tags: tags.map((tag) => messageOf(NamedValueSchema, tag)) };
    await this.#requester.execute("setObjectTags", fields);
  }

  /** A missing object counts as deleted, whatever the conditions are. Errors: versionConflict (PreconditionFailed), denied. */
  async delete(key: string, conditions?: ObjectConditions): Promise<void> {
    const [error] = await this.deleteMany([{ key, conditions }]);
    if (error !== undefined) throw error;
  }

  /** As `delete` for each, in order and in few log entries. Returns for each its refusal, or undefined if it is gone. */
  async deleteMany(objects: readonly ObjectToDelete[]): Promise<readonly (HoldfastError | undefined)[]> {
    const results: (HoldfastError | undefined)[] = [];
    for (let count = deletedAtOnceMax; results.length < objects.length;) {
      const some = objects.slice(results.length, results.length + count);
      try {
        results.push(...(await this.#deleteSome(some, results.length)));
        count = Math.min(2 * count, deletedAtOnceMax);
      } catch (error) {
        // A lock or a running copy refuses a whole command. Halving finds the key that it is about.
        if (!isHoldfastError(error, "locked", "precondition")) throw error;
        if (some.length === 1) results.push(error);
        count = Math.ceil(some.length / 2);
      }
    }
    return results;
  }

  async #deleteSome(some: readonly ObjectToDelete[], offset: number): Promise<readonly (HoldfastError | undefined)[]> {
    const requestId = hash("sha256", `${this.#requester.scope.requestId}:${offset}:${some.length}`).slice(0, 32);
    const objects = some.map((object) => messageOf(ObjectToDeleteSchema, object));
    const done = await this.#requester.with({ requestId }).execute("deleteObjects", { bucket: this.#name, objects });
    return must(done.outcome, "a deletion has an outcome").objectResults.map(errorOf);
  }
}

function encodeMetadata(metadata: StatedMetadata): Uint8Array {
  return toBinary(ObjectMetadataSchema, create(ObjectMetadataSchema, metadata));
}

function conditionsMessage(conditions: ObjectConditions | undefined): WireConditions | undefined {
  return conditions && messageOf(ObjectConditionsSchema, conditions);
}

function errorOf({ errorKind, errorMessage = "", errorReason }: ObjectResult): HoldfastError | undefined {
  if (errorKind === undefined) return undefined;
  const kind = errorKinds.find((one) => one === errorKind) ?? "internal";
  return new HoldfastError(kind, errorMessage, { reason: errorReasonOf(errorReason) });
}
