/** GetObject, HeadObject and GetObjectAttributes. */
import { decodeFileTime, s3ContentHeaders, secondMs, sumOf, parseRange } from "@holdfast/base";
import type { ObjectInfo, OpenObject } from "../../fs/bucket-types.ts";
import type { ByteRange } from "../../fs/ports.ts";
import { sendRange } from "../../http/answer-content.ts";
import { httpDateOf } from "../../http/headers/date-text.ts";
import { defaultObjectTypeOf } from "../../http/headers/user-metadata.ts";
import { invalidArgument, S3Error } from "../errors.ts";
import { headerValueOf } from "../headers.ts";
import { mtimeHeader, setChecksumHeaders } from "../metadata.ts";
import type { S3Request } from "../request.ts";
import { checksumField, element, field, sendDocument } from "../xml.ts";
import { isNotModified } from "./conditions.ts";
import { reportEncryption } from "./encryption.ts";
import { setExpirationHeader } from "./lifecycle.ts";
import { countOf } from "./listing.ts";
import { setLockHeaders } from "./object-lock.ts";
import { acceptVersion, headVersion, versionIdOf } from "./versions.ts";

/**
 * These media types are served without the sandbox policy, because browsers cannot display them in a sandbox. This is
 * safe, because the browsers' built-in viewers do not run a file's scripts in the gateway's origin.
 */
const shownWithoutSandbox = /^(application\/pdf|(audio|video)\/[\w.-]+)$/;
const unbufferedBytesMin = 1024 * 1024;
const pagePartsMax = 1000;

/** Serves GetObject and HeadObject. */
export async function getObject(request: S3Request): Promise<void> {
  const { address, headers, response } = request;
  const versionId = versionIdOf(request);
  const bucket = request.files.bucket(address.bucket);
  const isHead = request.request.method === "HEAD";
  const object: ObjectInfo & Partial<OpenObject> = await (isHead
    ? bucket.head(address.key, versionId)
    : bucket.open(address.key, versionId));
  acceptVersion(request, object);
  const isCached = isNotModified(headers, object);
  const piece = isCached ? undefined : pieceOf(request, object);
  if (!isHead) await request.recordDownload?.();
  setObjectHeaders(request, object);
  await reportEncryption(request);
  if (isCached) return void response.writeHead(304).end();
  const { sizeBytes, metadata, file } = object;
  const { checksum } = metadata;
  if (headers["x-amz-checksum-mode"]?.toUpperCase() === "ENABLED")
    setChecksumHeaders(response, checksum && { ...checksum, value: piece?.checksum ?? checksum.value });
  if (piece?.partCount !== undefined) response.setHeader("x-amz-mp-parts-count", piece.partCount);
  const range = piece ?? { offsetBytes: 0, lengthBytes: sizeBytes };
  if (piece !== undefined && piece.lengthBytes > 0) {
    response.statusCode = 206;
    const lastByte = piece.offsetBytes + piece.lengthBytes - 1;
    response.setHeader("Content-Range", `bytes ${piece.offsetBytes}-${lastByte}/${sizeBytes}`);
  }
  // Without this header, nginx would read the response faster than the client downloads it, and would buffer the excess
  // on disk.
  if (range.lengthBytes >= unbufferedBytesMin) response.setHeader("X-Accel-Buffering", "no");
  response.setHeader("Content-Length", range.lengthBytes);
  // Node corrupts non-ASCII bytes in `Content-Disposition` if it writes the headers together with the whole body, so
  // the headers are written first.
  if (/[^ -~]/.test(String(response.getHeader("content-disposition")))) response.writeHead(response.statusCode);
  if (file === undefined || range.lengthBytes === 0) response.end();
  else await sendRange(request, file, range);
}

function setObjectHeaders({ address: { key, query }, caller, response }: S3Request, object: ObjectInfo): void {
  const { headers, tags } = object.metadata;
  response.setHeader("ETag", `"${object.etag}"`);
  response.setHeader("Last-Modified", httpDateOf(object.storedAtMs));
  response.setHeader("Accept-Ranges", "bytes");
  if (object.modifiedAtMs !== undefined)
    response.setHeader(mtimeHeader, String(decodeFileTime(object.modifiedAtMs) / secondMs));
  for (const { name, value } of headers) response.setHeader(name, value);
  if (caller.visitor === undefined) {
    if (tags.length > 0) response.setHeader("x-amz-tagging-count", tags.length);
    if (object.lock !== undefined) setLockHeaders(response, object.lock);
    setExpirationHeader(response, object.expiry);
  }
  if (query.size > 0) {
    for (const name of s3ContentHeaders) {
      const value = query.get(`response-${name}`);
      if (value !== undefined) response.setHeader(name, headerValueOf(name, value));
    }
  }
  if (!response.hasHeader("content-type")) response.setHeader("content-type", defaultObjectTypeOf(key));
  if (shownWithoutSandbox.test(String(response.getHeader("content-type"))))
    response.removeHeader("Content-Security-Policy");
}

/** A range or part of an object. `checksum` covers exactly these bytes, and is empty if it is unknown. */
type Piece = ByteRange & { readonly checksum: string; readonly partCount?: number };

/** Returns the requested range or part, or undefined for the whole object. Errors: InvalidRange, InvalidPart. */
function pieceOf(request: S3Request, object: ObjectInfo): Piece | undefined {
  const { range, "if-range": ifRange } = request.headers;
  const partNumber = request.address.query.get("partNumber");
  if (partNumber !== undefined) {
    if (range !== undefined) throw new S3Error("InvalidRequest", "Ask for a range or for a part, not for both.");
    return partOf(object, Number(partNumber));
  }
  if (range === undefined) return undefined;
  if (ifRange !== undefined && ifRange !== `"${object.etag}"`) return undefined;
  const requested = parseRange(range, object.sizeBytes);
  if (requested.kind === "whole") return undefined;
  if (requested.kind === "part") return { ...requested.range, checksum: "" };
  const headers = { "Content-Range": `bytes */${object.sizeBytes}` };
  // Amazon's native client always asks for a range, and recognises an empty object by this size.
  const fields = { RangeRequested: range, ActualObjectSize: object.sizeBytes };
  throw new S3Error("InvalidRange", "The range is outside the object.", fields, headers);
}

/**
 * Returns one part of an object. Parts are numbered consecutively from 1, regardless of the numbers that they had
 * during the upload.
 */
function partOf({ metadata: { parts, checksum }, sizeBytes }: ObjectInfo, number: number): Piece {
  if (parts.length === 0 && number === 1)
    return { offsetBytes: 0, lengthBytes: sizeBytes, checksum: checksum?.value ?? "" };
  const part = parts[number - 1];
  if (part === undefined)
    throw new S3Error("InvalidPart", "The object has no part with this number.", {
      PartNumberRequested: number,
      ActualPartCount: Math.max(parts.length, 1),
    });
  const offsetBytes = sumOf(parts.slice(0, number - 1), (before) => Number(before.sizeBytes));
  return { offsetBytes, lengthBytes: Number(part.sizeBytes), checksum: part.checksum, partCount: parts.length };
}

/** Serves GetObjectAttributes, which returns the attributes that are listed in the `x-amz-object-attributes` header. */
export async function getObjectAttributes(request: S3Request): Promise<void> {
  const { headers, response } = request;
  const object = await headVersion(request);
  const { checksum } = object.metadata;
  const attributes = new Map([
    ["ETag", field("ETag", object.etag)],
    ["Checksum", checksum ? element("Checksum", checksumField(checksum), field("ChecksumType", checksum.type)) : ""],
    ["ObjectParts", partsXml(request, object)],
    ["StorageClass", field("StorageClass", "STANDARD")],
    ["ObjectSize", field("ObjectSize", object.sizeBytes)],
  ]);
  const asked = [...new Set((headers["x-amz-object-attributes"] ?? "").split(/ *, */))];
  if (!asked.every((name) => attributes.has(name)))
    throw invalidArgument(
      "x-amz-object-attributes",
      asked.join(),
      `x-amz-object-attributes may list only these attributes: ${[...attributes.keys()].join(", ")}.`,
    );
  response.setHeader("Last-Modified", httpDateOf(object.storedAtMs));
  sendDocument(response, "GetObjectAttributesResponse", ...asked.map((name) => attributes.get(name) ?? ""));
}

function partsXml({ headers }: S3Request, { metadata: { parts, checksum } }: ObjectInfo): string {
  if (parts.length === 0) return "";
  const limit = countOf("x-amz-max-parts", headers["x-amz-max-parts"], pagePartsMax);
  const marker = countOf("x-amz-part-number-marker", headers["x-amz-part-number-marker"] || "0", 2 ** 31);
  const later = parts.filter(({ partNumber }) => partNumber > marker);
  const page = later.slice(0, limit);
  return element(
    "ObjectParts",
    field("PartsCount", parts.length),
    field("PartNumberMarker", marker),
    field("NextPartNumberMarker", page.at(-1)?.partNumber),
    field("MaxParts", limit),
    field("IsTruncated", later.length > limit),
    ...page.map((part) =>
      element(
        "Part",
        field("PartNumber", part.partNumber),
        field("Size", part.sizeBytes),
        part.checksum === "" ? "" : checksumField(checksum && { ...checksum, value: part.checksum }),
      ),
    ),
  );
}
