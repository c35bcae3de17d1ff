/**
 * If a multipart upload has a checksum algorithm, the gateway appends the algorithm's name to the upload id that
 * clients receive. The gateway can then hash a part without first asking the masters for the algorithm.
 */
import type { MultipartUpload } from "../../fs/uploads/multipart-upload.ts";
import { parseAlgorithm, type ChecksumAlgorithm } from "../checksums.ts";
import type { S3Request } from "../request.ts";

/** Returns the upload id that clients receive. */
export function shownUploadId(uploadId: string, algorithm: string | undefined): string {
  return algorithm === undefined ? uploadId : `${uploadId}-${algorithm}`;
}

/** Splits the result of `shownUploadId` into the upload id and the algorithm. */
export function parseUploadId(shown = ""): { readonly uploadId: string; readonly algorithm: string | undefined } {
  const [, uploadId = shown, algorithm] = /^([\da-f]{32})-(\w+)$/.exec(shown) ?? [];
  return { uploadId, algorithm };
}

/** Returns the multipart upload that a request refers to, and the checksum algorithm for the upload's parts, if any. */
export function uploadOf({ address, files }: S3Request): {
  readonly upload: MultipartUpload;
  readonly algorithm: ChecksumAlgorithm | undefined;
} {
  const { uploadId, algorithm } = parseUploadId(address.query.get("uploadId"));
  const upload = files.bucket(address.bucket).upload(address.key, uploadId);
  return { upload, algorithm: algorithm === undefined ? undefined : parseAlgorithm(algorithm) };
}
