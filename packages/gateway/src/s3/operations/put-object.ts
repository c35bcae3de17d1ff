/** PutObject and CopyObject. */
import { HoldfastError, ignoringKinds, isHoldfastError } from "@holdfast/base";
import type { CopyRules } from "../../fs/bucket-types.ts";
import { parseQuery, percentDecoded, percentEncodedPath, splitPath } from "../address.ts";
import { openBody, type VerifiedBody } from "../body.ts";
import { checksumOfStream, parseAlgorithm } from "../checksums.ts";
import { invalidArgument, S3Error, s3ErrorOf } from "../errors.ts";
import { encryptionHeader, type S3Headers } from "../headers.ts";
import { keptHeadersOf, modifiedAtMsOf, setChecksumHeaders, type NamedText } from "../metadata.ts";
import type { S3Exchange, S3Request } from "../request.ts";
import { checksumField, field, sendDocument, sendEmpty, timeField } from "../xml.ts";
import { asksForPublicRead } from "./acl.ts";
import { readConditionsOf, requireSourceConditions, writeConditionsOf } from "./conditions.ts";
import { setExpirationHeader } from "./lifecycle.ts";
import { lockOfHeaders } from "./object-lock.ts";
import { expectedSourceOwnerHeader, requireExpectedOwner } from "./ownership.ts";
import { tagsOfHeader } from "./tagging.ts";
import { setNewVersionHeader } from "./versions.ts";

/** The headers that name the source of a copy and state conditions on it. */
export const copySourceHeaders = ["", "-if-match", "-if-none-match", "-if-modified-since", "-if-unmodified-since"].map(
  (ending) => `x-amz-copy-source${ending}`,
);

/** Serves PutObject, which stores the request's body as an object. */
export async function putObject(request: S3Request): Promise<void> {
  await storeObject(request, openBody(request), tagsOfHeader(request.headers));
  sendEmpty(request.response, 200);
}

/** Stores a body under the request's key, and sets the response headers. Returns the ETag in quotes. */
export async function storeObject(request: S3Request, body: VerifiedBody, tags: NamedText[]): Promise<string> {
  const { address, headers, files, response } = request;
  const kept = keptHeadersOf(headers);
  const describe = (sha256: Uint8Array) => {
    const { md5, checksum } = body.digests(sha256);
    const whole = checksum && { ...checksum, type: "FULL_OBJECT" };
    return { etag: md5, metadata: { headers: kept, tags, checksum: whole } };
  };
  const attributes = {
    modifiedAtMs: modifiedAtMsOf(headers),
    lock: lockOfHeaders(headers),
    isPublic: asksForPublicRead(request),
    creationType: request.request.method === "POST" ? "Post" : undefined,
  };
  const described = { ...body, ...attributes, describe };
  const stored = await files.bucket(address.bucket).put(address.key, described, writeConditionsOf(headers));
  const { etag: md5, metadata } = describe(stored.sha256);
  const etag = `"${md5}"`;
  response.setHeader("ETag", etag);
  setNewVersionHeader(response, stored);
  setExpirationHeader(response, stored.expiry);
  setChecksumHeaders(response, metadata.checksum);
  return etag;
}

/** Returns the URL of an object in the request's bucket, in the same style (path or host) as the request. */
export function locationOf({ address, request, headers }: S3Exchange, key: string): string {
  const scheme = "encrypted" in request.socket || headers["x-forwarded-proto"] === "https" ? "https" : "http";
  return `${scheme}://${address.host}/${percentEncodedPath(address.isHostStyle ? key : `${address.bucket}/${key}`)}`;
}

interface CopySource {
  readonly bucket: string;
  readonly key: string;
  readonly versionId: string | undefined;
}

/**
 * Parses `x-amz-copy-source`. Amazon reads "+" in this header as a space, but MinIO reads it as a plus sign, and there
 * are clients that depend on each behaviour. Holdfast therefore tries a space first, and uses the plus sign if no
 * object has the resulting key. Errors: InvalidArgument, InvalidURI, and those of `requireExpectedOwner`.
 */
export async function copySourceOf(request: S3Request): Promise<CopySource> {
  const source = await findCopySource(request);
  await requireExpectedOwner(request, expectedSourceOwnerHeader, source.bucket);
  return source;
}

/** Returns an error handler that rethrows. If the source is missing, the error names it instead of the copy's target. */
export function namingSource(request: S3Request, source: CopySource): (thrown: unknown) => Promise<never> {
  return async (thrown) => {
    if (!isHoldfastError(thrown, "notFound")) throw thrown;
    const { code, message } = s3ErrorOf(thrown);
    const bucket = request.files.bucket(source.bucket);
    const isPresent = await (code === "NoSuchBucket"
      ? bucket.stat().catch(ignoringKinds("notFound"))
      : hasObject(request, source));
    if (isPresent) throw thrown;
    throw new S3Error(code, message, { BucketName: source.bucket, Key: source.key, VersionId: source.versionId });
  };
}

async function hasObject({ files }: S3Request, { bucket, key, versionId }: CopySource): Promise<boolean> {
  return (await files.bucket(bucket).head(key, versionId).catch(ignoringKinds("notFound")))?.isDeleteMarker === false;
}

async function findCopySource(request: S3Request): Promise<CopySource> {
  const text = request.headers["x-amz-copy-source"] ?? "";
  if (!text.includes("+")) return parseCopySource(text);
  const spaced = parseCopySource(text.replaceAll("+", " "));
  return (await hasObject(request, spaced)) ? spaced : parseCopySource(text);
}

function parseCopySource(text: string): CopySource {
  const [, path = "", query = ""] = /^\/?(.*?)(?:\?(versionId=[^?]*))?$/.exec(text) ?? [];
  const { bucket, key } = splitPath(percentDecoded(path).replace(/^\//, ""));
  if (bucket !== "" && key !== "") return { bucket, key, versionId: parseQuery(query).get("versionId") };
  throw invalidArgument("x-amz-copy-source", text, "x-amz-copy-source must be bucket/key. Nothing was changed.");
}

/** Serves CopyObject. The copy shares the source's data, so no bytes are written again. */
export async function copyObject(request: S3Request): Promise<void> {
  const { address, headers, files, response } = request;
  const source = await copySourceOf(request);
  const replacesHeaders = isReplaced(headers, "x-amz-metadata-directive");
  const replacesTags = isReplaced(headers, "x-amz-tagging-directive");
  const isOntoItself = source.bucket === address.bucket && source.key === address.key && source.versionId === undefined;
  const changesStorage =
    (headers["x-amz-storage-class"] ?? headers["x-amz-checksum-algorithm"] ?? headers[encryptionHeader]) !== undefined;
  if (isOntoItself && !replacesHeaders && !replacesTags && !changesStorage)
    throw new S3Error("InvalidRequest", "A copy onto itself must replace the metadata. Nothing was changed.");
  const rules: CopyRules = {
    conditions: writeConditionsOf(headers),
    lock: lockOfHeaders(headers),
    isPublic: asksForPublicRead(request),
    sourceConditions: readConditionsOf(headers, "x-amz-copy-source-"),
    ...(replacesHeaders && { headers: keptHeadersOf(headers), modifiedAtMs: modifiedAtMsOf(headers) }),
    ...(replacesTags && { tags: tagsOfHeader(headers) }),
    ...(await newChecksumRulesOf(request, source).catch(namingSource(request, source))),
  };
  const copied = await files
    .bucket(address.bucket)
    .copy(source, address.key, rules)
    .catch(namingSource(request, source))
    .catch((thrown: unknown) => {
      // If the client sent no conditions, the failed condition must be the source ETag that `newChecksumRulesOf` added.
      const isOutdated =
        rules.checksum !== undefined && rules.conditions === undefined && isHoldfastError(thrown, "versionConflict");
      throw isOutdated
        ? new HoldfastError("tooBusy", "The source changed while it was read. Nothing was changed. Try again.")
        : thrown;
    });
  const { etag, storedAtMs, checksum, sourceVersionId } = copied;
  response.setHeader("ETag", `"${etag}"`);
  setNewVersionHeader(response, copied);
  setExpirationHeader(response, copied.expiry);
  if (sourceVersionId !== undefined) response.setHeader("x-amz-copy-source-version-id", sourceVersionId);
  sendDocument(
    response,
    "CopyObjectResult",
    field("ETag", `"${etag}"`),
    timeField("LastModified", storedAtMs),
    checksumField(checksum),
    field("ChecksumType", checksum?.type),
  );
}

/**
 * Reads the source object to compute a checksum, if the copy request asks for a checksum that the source does not have.
 * The copy then succeeds only if the source has not changed since it was read. Throws PreconditionFailed or
 * InvalidRequest, and passes on errors from `Bucket.open`.
 */
async function newChecksumRulesOf(
  { headers, files, scope, gateway }: S3Request,
  source: CopySource,
): Promise<CopyRules> {
  const name = headers["x-amz-checksum-algorithm"];
  if (name === undefined) return {};
  const algorithm = parseAlgorithm(name);
  const object = await files.bucket(source.bucket).open(source.key, source.versionId);
  // The masters will refuse to copy a delete marker.
  if (object.isDeleteMarker) return {};
  requireSourceConditions(headers, object);
  const { checksum: own } = object.metadata;
  const type = "FULL_OBJECT";
  if (own?.algorithm === algorithm && own.type === type) return {};
  const content = object.file?.readUnrecorded({ offsetBytes: 0, lengthBytes: object.sizeBytes }, scope) ?? [];
  const checksum = { ...(await checksumOfStream(gateway.startHash, algorithm, content)), type };
  return { checksum, sourceConditions: { ifMatch: [object.etag] } };
}

function isReplaced(headers: S3Headers, name: string): boolean {
  const directive = headers[name] ?? "COPY";
  if (directive === "COPY" || directive === "REPLACE") return directive === "REPLACE";
  throw invalidArgument(name, directive, `${name} must be COPY or REPLACE. Nothing was changed.`);
}
