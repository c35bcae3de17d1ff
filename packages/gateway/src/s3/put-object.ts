/** PutObject and CopyObject. */
import { parseQuery, percentDecoded, percentEncodedPath, splitPath } from "./address.ts";
import { openBody, statedChecksumOf, type VerifiedBody } from "./body.ts";
import { readConditionsOf, writeConditionsOf } from "./conditions.ts";
import { notImplemented, S3Error } from "./errors.ts";
import type { S3Headers } from "./headers.ts";
import { keptHeadersOf, modifiedAtMsOf, setChecksumHeaders, type NamedText } from "./metadata.ts";
import { lockOfHeaders } from "./object-lock.ts";
import type { S3Exchange, S3Request } from "./request.ts";
import { tagsOfHeader } from "./tagging.ts";
import { setNewVersionHeader } from "./versions.ts";
import { field, sendDocument, sendEmpty, timeField } from "./xml.ts";

/** For `Operation.obeys`. */
export const copySourceHeaders = ["", "-if-match", "-if-none-match", "-if-modified-since", "-if-unmodified-since"].map(
  (ending) => `x-amz-copy-source${ending}`,
);

/** Stores the body as an object. */
export async function putObject(request: S3Request): Promise<void> {
  await storeObject(request, openBody(request), tagsOfHeader(request.headers));
  sendEmpty(request.response, 200);
}

/** Stores a body at the request's key with its headers, and sets those of the answer. Returns the ETag in quotes. */
export async function storeObject(request: S3Request, body: VerifiedBody, tags: NamedText[]): Promise<string> {
  const { address, headers, files, response } = request;
  const kept = keptHeadersOf(headers);
  const wholeChecksum = () => {
    const { checksum } = body.digests();
    return checksum && { ...checksum, type: "FULL_OBJECT" };
  };
  const describe = () => ({ etag: body.digests().md5, metadata: { headers: kept, tags, checksum: wholeChecksum() } });
  const described = { ...body, describe, modifiedAtMs: modifiedAtMsOf(headers), lock: lockOfHeaders(headers) };
  const stored = await files.bucket(address.bucket).put(address.key, described, writeConditionsOf(headers));
  const etag = `"${body.digests().md5}"`;
  response.setHeader("ETag", etag);
  setNewVersionHeader(response, stored);
  setChecksumHeaders(response, wholeChecksum());
  return etag;
}

/** The address of an object in the request's bucket, in the style of the request. */
export function locationOf({ address, request, headers }: S3Exchange, key: string): string {
  const scheme = "encrypted" in request.socket || headers["x-forwarded-proto"] === "https" ? "https" : "http";
  return `${scheme}://${address.host}/${percentEncodedPath(address.isHostStyle ? key : `${address.bucket}/${key}`)}`;
}

/** Parses `x-amz-copy-source`, in which "+" is a space, as at Amazon. Errors: InvalidArgument, InvalidURI. */
export function copySourceOf(headers: S3Headers): { bucket: string; key: string; versionId: string | undefined } {
  const [, path = "", query = ""] = /^\/?(.*?)(?:\?(versionId=[^?]*))?$/.exec(headers["x-amz-copy-source"] ?? "") ?? [];
  const { bucket, key } = splitPath(percentDecoded(path.replaceAll("+", " ")).replace(/^\//, ""));
  if (bucket !== "" && key !== "") return { bucket, key, versionId: parseQuery(query).get("versionId") };
  throw new S3Error("InvalidArgument", "x-amz-copy-source must be bucket/key. Nothing was changed.");
}

/** Copies an object without moving a byte. */
export async function copyObject(request: S3Request): Promise<void> {
  const { address, headers, files, response } = request;
  const source = copySourceOf(headers);
  const replacesHeaders = isReplaced(headers, "x-amz-metadata-directive");
  const replacesTags = isReplaced(headers, "x-amz-tagging-directive");
  const isOntoItself = source.bucket === address.bucket && source.key === address.key && source.versionId === undefined;
  if (isOntoItself && !replacesHeaders && !replacesTags && headers["x-amz-storage-class"] === undefined)
    throw new S3Error("InvalidRequest", "A copy onto itself must replace the metadata. Nothing was changed.");
  const algorithm = statedChecksumOf(headers)?.algorithm;
  if (algorithm !== undefined && headers["x-amz-checksum-algorithm"] !== undefined) {
    const { checksum } = (await files.bucket(source.bucket).head(source.key, source.versionId)).metadata;
    if (checksum?.algorithm !== algorithm) throw notImplemented("A copy with another checksum than its source");
  }
  const copied = await files.bucket(address.bucket).copy(source, address.key, {
    conditions: writeConditionsOf(headers),
    lock: lockOfHeaders(headers),
    sourceConditions: readConditionsOf(headers, "x-amz-copy-source-"),
    ...(replacesHeaders && { headers: keptHeadersOf(headers), modifiedAtMs: modifiedAtMsOf(headers) }),
    ...(replacesTags && { tags: tagsOfHeader(headers) }),
  });
  const { etag, storedAtMs, checksum, sourceVersionId } = copied;
  setNewVersionHeader(response, copied);
  if (sourceVersionId !== undefined) response.setHeader("x-amz-copy-source-version-id", sourceVersionId);
  sendDocument(
    response,
    "CopyObjectResult",
    field("ETag", `"${etag}"`),
    timeField("LastModified", storedAtMs),
    checksum === undefined ? "" : field(`Checksum${checksum.algorithm}`, checksum.value),
    field("ChecksumType", checksum?.type),
  );
}

function isReplaced(headers: S3Headers, name: string): boolean {
  const directive = headers[name] ?? "COPY";
  if (directive === "COPY" || directive === "REPLACE") return directive === "REPLACE";
  throw new S3Error("InvalidArgument", `${name} must be COPY or REPLACE. Nothing was changed.`);
}
