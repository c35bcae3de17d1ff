import { create, fromBinary } from "@bufbuild/protobuf";
import {
  checkKey,
  errorKinds,
  errorReasonOf,
  HoldfastError,
  ignoringKinds,
  isHoldfastError,
  must,
  pageKeysMax,
  toHex,
} from "@holdfast/base";
import type { ListMultipartUploadsResponse, ListObjectVersionsResponse } from "@holdfast/proto/master/v1/s3";
import {
  LifecycleConfigurationSchema,
  type Expiry,
  type LifecycleConfiguration,
} from "@holdfast/proto/model/v1/lifecycle";
import {
  BucketSchema,
  BucketSettingsSchema,
  NamedValueSchema,
  ObjectConditionsSchema,
  ObjectLockSchema,
  ObjectMetadataSchema,
  ObjectToDeleteSchema,
  ObjectWriteSchema,
  VersioningSchema,
  type Bucket as WireBucket,
  type BucketSettings,
  type NamedValue,
  type ObjectChecksum,
  type ObjectConditions as WireConditions,
  type ObjectLock as WireLock,
  type ObjectMetadata,
  type ObjectResult,
  type ObjectWrite,
  type Versioning as WireVersioning,
} from "@holdfast/proto/model/v1/objects";
import { unpackObjects, type ListedObject } from "@holdfast/proto/packed-objects";
import { messageOf, plainOf, type PlainOf } from "@holdfast/proto/plain";
import type { Subscription } from "@holdfast/proto/webhooks/v1/model";
import type { FileSystemDeps } from "./deps.ts";
import { openLayout, type OpenFile } from "./read-file.ts";
import { derivedRequestId } from "./request-id.ts";
import type { Requester } from "./requester.ts";
import { MultipartUpload } from "./uploads/multipart-upload.ts";
import type { FileBody, StoredFile } from "./write/file-commit.ts";
import { saveContent } from "./write/save-content.ts";
import { encodeMetadata, writeObject, type ObjectBody, type StatedMetadata } from "./write/write-object.ts";

export type BucketInfo = PlainOf<WireBucket>;
/** The conditions of a request, with ETags that have no quotes. See `holdfast.model.v1.ObjectConditions`. */
export type ObjectConditions = Partial<PlainOf<WireConditions>>;

export type ObjectLock = PlainOf<WireLock>;
export type Versioning = PlainOf<WireVersioning>;

/** The settings with which a bucket is created. */
export interface NewBucket extends Partial<Pick<PlainOf<BucketSettings>, "tags" | "objectOwnership">> {
  readonly hasObjectLock?: boolean;
}

export interface ObjectInfo extends Omit<ListedObject, "key"> {
  readonly metadata: ObjectMetadata;
  /** The version id as S3 writes it: digits, or "null". It is undefined if the bucket has never had versioning. */
  readonly versionId: string | undefined;
  /** A delete marker has only `versionId` and `storedAtMs`. */
  readonly isDeleteMarker: boolean;
  /** Undefined if the bucket does not have Object Lock. */
  readonly lock: ObjectLock | undefined;
  /** Set if a lifecycle rule will delete the object. */
  readonly expiry?: Expiry | undefined;
  /** The modification time. It is set only for a file that was not stored through S3. */
  readonly modifiedAtMs?: number | undefined;
}

export interface OpenObject extends ObjectInfo {
  /** Undefined for a key that ends with "/", which has no content. */
  readonly file: OpenFile | undefined;
}

/** The properties of an object that are known when its multipart upload begins. */
export interface PlannedObject extends Pick<FileBody, "modifiedAtMs"> {
  readonly metadata: StatedMetadata;
  readonly lock?: ObjectLock | undefined;
}

/** If headers, tags or a checksum are given, they replace the source object's values. */
export interface CopyRules extends Partial<Pick<StatedMetadata, "headers" | "tags" | "checksum">> {
  readonly conditions?: ObjectConditions | undefined;
  readonly sourceConditions?: ObjectConditions | undefined;
  readonly lock?: ObjectLock | undefined;
  /** The file's new modification time. It is used only together with `headers`. */
  readonly modifiedAtMs?: bigint | undefined;
}

export interface CopiedObject extends Pick<ListedObject, "etag" | "storedAtMs"> {
  readonly versionId: bigint;
  /** Whether versioning was enabled, so that S3 shows `versionId`. */
  readonly isVersioned: boolean;
  /** See `ObjectInfo.versionId`. */
  readonly sourceVersionId: string | undefined;
  readonly checksum: ObjectChecksum | undefined;
  /** Set if a lifecycle rule will delete the object. */
  readonly expiry?: Expiry | undefined;
}

export interface ObjectToDelete {
  readonly key: string;
  readonly conditions?: ObjectConditions | undefined;
  /** The version or delete marker to delete permanently. If omitted, a versioned bucket gets a delete marker. */
  readonly versionId?: string | undefined;
}

/** The result of deleting one object: an error, or the id of any delete marker that was added or removed. */
export type Deletion = HoldfastError | { readonly markerId: string | undefined };

export interface DeleteOptions {
  /** Overrides retention in governance mode. Only the owner can do this, with a key that may delete permanently. */
  readonly bypassesGovernance?: boolean | undefined;
}

export interface ListOptions {
  readonly prefix?: string;
  readonly delimiter?: string;
  /** Lists only the keys and common prefixes that sort after this text. */
  readonly after?: string;
  /** The limit for keys and common prefixes together. The default and maximum is 1,000. */
  readonly limit?: number;
}

export interface ObjectPage {
  readonly objects: readonly ListedObject[];
  readonly commonPrefixes: readonly string[];
  /** The last key or common prefix of this page, if another page follows. */
  readonly nextAfter: string | undefined;
  readonly ownerId: bigint;
}

/** The maximum number of deletions that the masters accept in one command. */
const deletedAtOnceMax = 250;

/** Implements `FileSystem.listBuckets`. */
export async function listBuckets({ query }: Requester): Promise<readonly BucketInfo[]> {
  return (await query("listBuckets", {})).buckets.map((bucket) => plainOf(BucketSchema, bucket));
}

/**
 * Presents a folder as an S3 bucket (ADR 63). The general rules that are documented on `FileSystem` also apply here. In
 * the lists of errors below, the name in brackets is the error's `reason`, which is also its S3 error code. Every
 * method except `create` can fail with notFound (NoSuchBucket).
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
  async create({ hasObjectLock = false, tags = [], objectOwnership }: NewBucket = {}): Promise<void> {
    const hasSettings = tags.length > 0 || objectOwnership !== undefined;
    const settings = hasSettings ? messageOf(BucketSettingsSchema, { tags, objectOwnership }) : undefined;
    await this.#requester.execute("createBucket", { bucket: this.#name, hasObjectLock, settings });
  }

  /** Returns the bucket with its settings. */
  async stat(): Promise<
    BucketInfo & { readonly settings: BucketSettings; readonly versioning: Versioning | undefined }
  > {
    const { bucket, settings, versioning } = await this.#requester.query("getBucket", { bucket: this.#name });
    return {
      ...plainOf(BucketSchema, must(bucket, "a found bucket is in the answer")),
      settings: must(settings, "a found bucket has settings"),
      versioning: versioning && plainOf(VersioningSchema, versioning),
    };
  }

  /** Deletes the bucket. Errors: notEmpty (BucketNotEmpty), denied (the caller is limited to this folder). */
  async remove(): Promise<void> {
    await this.#requester.execute("deleteBucket", { bucket: this.#name });
  }

  /** Replaces the given settings. An empty list or an explicit undefined removes a setting. Errors: denied, tooLarge. */
  async configure(settings: Partial<PlainOf<BucketSettings>>): Promise<void> {
    await this.#requester.execute("setBucketSettings", {
      bucket: this.#name,
      settings: messageOf(BucketSettingsSchema, settings),
      replacesTags: settings.tags !== undefined,
      replacesCorsRules: settings.corsRules !== undefined,
      replacesPublicAccessBlock: "publicAccessBlock" in settings,
      replacesObjectOwnership: "objectOwnership" in settings,
      replacesAcceleration: "isAccelerationSuspended" in settings,
    });
  }

  /** Returns the webhook subscriptions that are in effect. Errors: denied (only owners and managers may ask). */
  async subscriptions(): Promise<readonly Subscription[]> {
    return (await this.#requester.query("getSubscriptions", { bucket: this.#name })).subscriptions;
  }

  /** Replaces the webhook subscriptions. Errors: denied, invalidArgument, tooLarge. */
  async subscribe(subscriptions: Subscription[]): Promise<void> {
    await this.#requester.execute("setSubscriptions", { bucket: this.#name, subscriptions });
  }

  /** Lists a page in the order of the keys' UTF-8 bytes. A large folder is indexed before its first listing. */
  async list({ limit = pageKeysMax, ...options }: ListOptions = {}): Promise<ObjectPage> {
    const request = { ...options, bucket: this.#name, limit: Math.min(limit, pageKeysMax) };
    for (;;) {
      const page = await this.#requester.query("listObjects", request);
      const { commonPrefixes, nextAfter, ownerId, unindexedFolderId: entryId } = page;
      if (entryId === undefined)
        return { objects: unpackObjects(page.packedObjects), commonPrefixes, nextAfter, ownerId };
      await this.#index(entryId);
    }
  }

  /** Like `list`, but returns the versions and delete markers of each key, newest first. */
  async listVersions(
    options: ListOptions & { readonly afterVersionId?: string | undefined } = {},
  ): Promise<ListObjectVersionsResponse> {
    const request = { ...options, bucket: this.#name, limit: Math.min(options.limit ?? pageKeysMax, pageKeysMax) };
    for (;;) {
      const page = await this.#requester.query("listObjectVersions", request);
      if (page.unindexedFolderId === undefined) return page;
      await this.#index(page.unindexedFolderId);
    }
  }

  async #index(entryId: bigint): Promise<void> {
    const step = this.#requester.withNewId(this.#deps.random);
    await step.execute("indexKeys", { entryId }).catch(ignoringKinds("notFound"));
  }

  /** Changes the versioning or Object Lock settings. Errors: denied, precondition (InvalidBucketState). */
  async setVersioning(versioning: Versioning): Promise<void> {
    await this.#requester.execute("setVersioning", {
      bucket: this.#name,
      versioning: messageOf(VersioningSchema, versioning),
    });
  }

  /** Returns the lifecycle rules, or undefined if there are none. */
  async lifecycle(): Promise<PlainOf<LifecycleConfiguration> | undefined> {
    const { configuration } = await this.#requester.query("getBucketLifecycle", { bucket: this.#name });
    return configuration && plainOf(LifecycleConfigurationSchema, configuration);
  }

  /** Replaces or removes the lifecycle rules. Errors: denied, invalidArgument, tooLarge. */
  async setLifecycle(rules: PlainOf<LifecycleConfiguration> | undefined): Promise<void> {
    const configuration = rules && messageOf(LifecycleConfigurationSchema, rules);
    await this.#requester.execute("setLifecycle", { bucket: this.#name, configuration });
  }

  /** Sets the legal hold if one is given, or else the retention. Errors: those of `setTags`, invalidArgument. */
  async setLock(
    { key, versionId }: Pick<ObjectToDelete, "key" | "versionId">,
    lock: ObjectLock,
    { bypassesGovernance = false }: DeleteOptions = {},
  ): Promise<void> {
    const fields = { bucket: this.#name, key, versionId, bypassesGovernance };
    await this.#requester.execute("setObjectLock", { ...fields, lock: messageOf(ObjectLockSchema, lock) });
  }

  /** Returns an object's metadata and tags, or a delete marker. Errors: notFound (NoSuchKey, NoSuchVersion). */
  head(key: string, versionId?: string): Promise<ObjectInfo> {
    return this.#get(key, versionId, { withLayout: false });
  }

  /** Like `head`, but also opens the content. Errors: notFound (NoSuchKey), dataLoss. */
  open(key: string, versionId?: string): Promise<OpenObject> {
    return this.#get(key, versionId, { withLayout: true });
  }

  async #get(key: string, wanted: string | undefined, { withLayout }: { withLayout: boolean }): Promise<OpenObject> {
    const answer = await this.#requester.query("getObject", { bucket: this.#name, key, versionId: wanted, withLayout });
    const { versionId, layout } = answer;
    // Access is rechecked through the bucket, because a delete marker may hide the file from all other queries.
    const recheck = (requester: Requester) =>
      requester.query("getObject", { bucket: this.#name, key, versionId, isContinuing: wanted === undefined });
    const options = layout && versionId !== undefined ? { versionId: layout.versionId, recheck } : {};
    return {
      etag: answer.etag,
      sizeBytes: Number(answer.sizeBytes),
      storedAtMs: Number(answer.storedAtMs),
      metadata: fromBinary(ObjectMetadataSchema, answer.metadata),
      modifiedAtMs: answer.modifiedAtMs === undefined ? undefined : Number(answer.modifiedAtMs),
      versionId,
      isDeleteMarker: answer.isDeleteMarker === true,
      expiry: answer.expiry,
      lock: answer.lock && plainOf(ObjectLockSchema, answer.lock),
      file: layout && openLayout(this.#deps, this.#requester, layout, options),
    };
  }

  /**
   * Stores an object, and creates the folders in its key. Errors: those of `FileSystem.write`, invalidArgument
   * (KeyTooLongError, or no reason), nameTaken (ExistingObjectIsDirectory, ObjectParentIsFile, KeySpellingConflict),
   * versionConflict (PreconditionFailed), notFound (NoSuchKey, with `ifMatch`).
   */
  async put(key: string, body: ObjectBody, conditions?: ObjectConditions): Promise<StoredFile> {
    return writeObject(this.#deps, this.#requester, this.#writeTo(key, conditions, body.lock), body);
  }

  /** Copies an object into this bucket by sharing its content. Throws the same errors as `put` and `head`. */
  async copy(
    source: { readonly bucket: string; readonly key: string; readonly versionId?: string | undefined },
    key: string,
    rules: CopyRules = {},
  ): Promise<CopiedObject> {
    const { headers, tags } = rules;
    const metadata = encodeMetadata({ headers: headers ?? [], tags: tags ?? [], checksum: rules.checksum });
    const done = await saveContent(this.#deps, this.#requester, "copyObject", {
      sourceBucket: source.bucket,
      sourceKey: source.key,
      sourceVersionId: source.versionId,
      sourceConditions: conditionsMessage(rules.sourceConditions),
      target: { ...this.#writeTo(key, rules.conditions, rules.lock), metadata },
      replacesHeaders: headers !== undefined,
      replacesTags: tags !== undefined,
      modifiedAtMs: rules.modifiedAtMs ?? 0n,
    });
    const { versionId, isVersioned = false, expiry, objectResults } = must(done.outcome, "a copy has an outcome");
    const { etag = "", storedAtMs, checksum, sourceVersionId } = must(objectResults[0], "a copy has a result");
    return { versionId, isVersioned, expiry, sourceVersionId, etag, storedAtMs: Number(storedAtMs), checksum };
  }

  /** Begins a multipart upload. Errors: those of `put`, quotaExceeded (too many uploads). */
  async createUpload(key: string, planned: PlannedObject): Promise<{ uploadId: string; expiry: Expiry | undefined }> {
    const { clock, random } = this.#deps;
    // The upload id begins with the current time, so that ids sort by age.
    const uploadId = Math.floor(clock.wallMs()).toString(16).padStart(12, "0") + toHex(random.bytes(10));
    const object = { ...this.#writeTo(key, undefined, planned.lock), metadata: encodeMetadata(planned.metadata) };
    const fields = { uploadId, object, modifiedAtMs: planned.modifiedAtMs ?? 0n };
    const { outcome } = await this.#requester.execute("createMultipartUpload", fields);
    return { uploadId: must(outcome, "an upload has an id").name, expiry: outcome?.expiry };
  }

  /** Returns a handle for a multipart upload, without checking that the upload exists. */
  upload(key: string, uploadId: string): MultipartUpload {
    return new MultipartUpload(this.#deps, this.#requester, { bucket: this.#name, key, uploadId });
  }

  /** Lists a page of the caller's own multipart uploads, starting after the given key and upload id. */
  listUploads(options: ListOptions & { readonly afterUploadId?: string } = {}): Promise<ListMultipartUploadsResponse> {
    return this.#requester.query("listMultipartUploads", { limit: pageKeysMax, ...options, bucket: this.#name });
  }

  /**
   * Describes a write to a key. The key is validated here, so that the masters do not refuse it after a long upload.
   */
  #writeTo(key: string, conditions: ObjectConditions | undefined, lock?: ObjectLock): ObjectWrite {
    const malformed = checkKey(key);
    if (malformed !== undefined)
      throw new HoldfastError("invalidArgument", `${malformed.message}. Nothing was changed.`, malformed);
    const object = create(ObjectWriteSchema, { bucket: this.#name, key });
    object.conditions = conditionsMessage(conditions);
    object.lock = lock && messageOf(ObjectLockSchema, lock);
    return object;
  }

  /** Replaces the tags of an object, and returns its `ObjectInfo.versionId`. Errors: notFound (NoSuchKey), denied. */
  async setTags(key: string, tags: readonly PlainOf<NamedValue>[], versionId?: string): Promise<string | undefined> {
    const fields = { bucket: this.#name, key, versionId, tags: tags.map((tag) => messageOf(NamedValueSchema, tag)) };
    return (await this.#requester.execute("setObjectTags", fields)).outcome?.objectResults[0]?.taggedVersionId;
  }

  /**
   * Deletes an object. Deleting a missing object succeeds, whatever the conditions. Errors: versionConflict, denied.
   */
  async delete(key: string, conditions?: ObjectConditions): Promise<void> {
    const [result] = await this.deleteMany([{ key, conditions }]);
    if (result instanceof HoldfastError) throw result;
  }

  /** Deletes objects in order, using few log entries, and returns a result for each. */
  async deleteMany(objects: readonly ObjectToDelete[], options: DeleteOptions = {}): Promise<readonly Deletion[]> {
    const results: Deletion[] = [];
    for (let count = deletedAtOnceMax; results.length < objects.length;) {
      const some = objects.slice(results.length, results.length + count);
      try {
        results.push(...(await this.#deleteSome(some, results.length, options)));
        count = Math.min(2 * count, deletedAtOnceMax);
      } catch (error) {
        // The whole command fails if a single object is locked or being copied, so split the batch in half repeatedly
        // to isolate that object.
        if (!isHoldfastError(error, "locked", "precondition")) throw error;
        if (some.length === 1) results.push(error);
        count = Math.ceil(some.length / 2);
      }
    }
    return results;
  }

  async #deleteSome(
    some: readonly ObjectToDelete[],
    offset: number,
    options: DeleteOptions,
  ): Promise<readonly Deletion[]> {
    const requestId = derivedRequestId(`${this.#requester.scope.requestId}:${offset}:${some.length}`);
    const objects = some.map((object) => messageOf(ObjectToDeleteSchema, object));
    const done = await this.#requester
      .with({ requestId })
      .execute("deleteObjects", { bucket: this.#name, objects, ...options });
    return must(done.outcome, "a deletion has an outcome").objectResults.map(deletionOf);
  }
}

function conditionsMessage(conditions: ObjectConditions | undefined): WireConditions | undefined {
  return conditions && messageOf(ObjectConditionsSchema, conditions);
}

function deletionOf({ errorKind, errorMessage = "", errorReason, markerId }: ObjectResult): Deletion {
  if (errorKind === undefined) return { markerId };
  const kind = errorKinds.find((one) => one === errorKind) ?? "internal";
  return new HoldfastError(kind, errorMessage, { reason: errorReasonOf(errorReason) });
}
