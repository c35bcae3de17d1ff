import { create, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import {
  ObjectMetadataSchema,
  type ImportTerms,
  type ObjectLock,
  type ObjectWrite,
} from "@holdfast/proto/model/v1/objects";
import type { PlainOf } from "@holdfast/proto/plain";
import type { FileSystemDeps } from "../deps.ts";
import type { Requester } from "../requester.ts";
import type { FileBody, StoredFile, StreamedBody } from "./file-commit.ts";
import { writeFile } from "./write-file.ts";

/** Headers, tags, checksum and parts. See `holdfast.model.v1.ObjectMetadata`. */
export type StatedMetadata = MessageInitShape<typeof ObjectMetadataSchema>;

/** The Object Lock and the ACL that a write asks for. */
export interface ObjectProtection {
  readonly lock?: PlainOf<ObjectLock> | undefined;
  /** Whether the object gets the ACL `public-read`. */
  readonly isPublic?: boolean | undefined;
}

/** The content of an S3 object, whose ETag and metadata are known only when the content has been read. */
export interface ObjectBody
  extends StreamedBody, Pick<FileBody, "modifiedAtMs">, Pick<ObjectWrite, "creationType">, ObjectProtection {
  /**
   * Called once, when `source` has ended and before anything is visible, with the SHA-256 as in `StoredFile`. If it
   * throws, nothing is stored.
   */
  readonly describe: (sha256: Uint8Array) => { readonly etag: string; readonly metadata: StatedMetadata };
  readonly imported?: ImportTerms | undefined;
}

/** Implements `Bucket.put`. It sets the ETag and the metadata of `object` before the commit. */
export function writeObject(
  deps: FileSystemDeps,
  requester: Requester,
  object: ObjectWrite,
  body: ObjectBody,
): Promise<StoredFile> {
  object.imported = body.imported;
  object.creationType = body.creationType;
  const complete: FileBody["complete"] = ({ sha256 }) => {
    const { etag, metadata } = body.describe(sha256);
    object.etag = etag;
    object.metadata = encodeMetadata(metadata);
  };
  const skipsSha256 = body.needsSha256 !== true;
  return writeFile(deps, requester, { object, conflict: ConflictPolicy.REPLACE }, { ...body, skipsSha256, complete });
}

/** Encodes metadata for the field `ObjectWrite.metadata`. */
export function encodeMetadata(metadata: StatedMetadata): Uint8Array {
  return toBinary(ObjectMetadataSchema, create(ObjectMetadataSchema, metadata));
}
