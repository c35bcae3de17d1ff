import type { HoldfastError } from "@holdfast/base";
import type { Expiry } from "@holdfast/proto/model/v1/lifecycle";
import type {
  Bucket as WireBucket,
  BucketSettings,
  ImportTerms,
  ObjectChecksum,
  ObjectConditions as WireConditions,
  ObjectLock as WireLock,
  ObjectMetadata,
  Versioning as WireVersioning,
} from "@holdfast/proto/model/v1/objects";
import type { ListedObject } from "@holdfast/proto/packed-objects";
import type { PlainOf } from "@holdfast/proto/plain";
import type { OpenFile } from "./read-file.ts";
import type { FileBody } from "./write/file-commit.ts";
import type { ObjectProtection, StatedMetadata } from "./write/write-object.ts";

export type BucketInfo = PlainOf<WireBucket>;
/** The conditions of a request, with ETags that have no quotes. See `holdfast.model.v1.ObjectConditions`. */
export type ObjectConditions = Partial<PlainOf<WireConditions>>;

export type ObjectLock = PlainOf<WireLock>;
export type Versioning = PlainOf<WireVersioning>;

/** The settings with which a bucket is created. */
export interface NewBucket extends Partial<Pick<PlainOf<BucketSettings>, "tags" | "objectOwnership">> {
  readonly hasObjectLock?: boolean;
  /** Whether the bucket gets the ACL `public-read`. */
  readonly isPublic?: boolean;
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
  /** Whether the version has the ACL `public-read`. */
  readonly hasPublicAcl: boolean;
  /** The modification time. It is set only for a file that was not stored through S3. */
  readonly modifiedAtMs?: number | undefined;
}

export interface OpenObject extends ObjectInfo {
  /** Undefined for a key that ends with "/", which has no content. */
  readonly file: OpenFile | undefined;
}

/** The properties of an object that are known when its multipart upload begins. */
export interface PlannedObject extends Pick<FileBody, "modifiedAtMs">, ObjectProtection {
  readonly metadata: StatedMetadata;
}

/** If headers, tags or a checksum are given, they replace the source object's values. */
export interface CopyRules extends Partial<Pick<StatedMetadata, "headers" | "tags" | "checksum">>, ObjectProtection {
  readonly conditions?: ObjectConditions | undefined;
  readonly sourceConditions?: ObjectConditions | undefined;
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
  readonly imported?: ImportTerms | undefined;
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
  /** Also returns the metadata of objects. A page can then end before the limit. */
  readonly withMetadata?: boolean;
}

export interface ObjectPage {
  readonly objects: readonly ListedObject[];
  /** The encoded `ObjectMetadata` of each object. The list is empty without `ListOptions.withMetadata`. */
  readonly metadata: readonly Uint8Array[];
  readonly commonPrefixes: readonly string[];
  /** The last key or common prefix of this page, if another page follows. */
  readonly nextAfter: string | undefined;
  readonly ownerId: bigint;
}
