/** Serves ListObjects and ListObjectsV2, and provides helpers for the other listings. */
import { fromBinary } from "@bufbuild/protobuf";
import { pageKeysMax } from "@holdfast/base";
import { ObjectMetadataSchema } from "@holdfast/proto/model/v1/objects";
import type { ObjectPage } from "../../fs/bucket-types.ts";
import type { Caller } from "../../fs/caller.ts";
import { userMetadataOf } from "../../http/headers/user-metadata.ts";
import { keyOf, percentEncoded, percentEncodedPath } from "../address.ts";
import { invalidArgument, S3Error } from "../errors.ts";
import type { S3Exchange, S3Request } from "../request.ts";
import { element, field, sendDocument, timeField } from "../xml.ts";

/** Parses a count and caps it at `countMax`, which is also the default. Errors: InvalidArgument. */
export function countOf(name: string, text: string | undefined, countMax: number): number {
  if (text === undefined || text === "") return countMax;
  if (/^\d+$/.test(text)) return Math.min(Number(text), countMax);
  throw invalidArgument(name, text, `${name} must be a whole number, 0 or more.`);
}

/** Returns the continuation token for the page that follows a name. */
export function tokenOf(after: string | undefined): string | undefined {
  return after === undefined ? undefined : Buffer.from(after).toString("base64url");
}

/** Returns the name that `tokenOf` encoded in a continuation token. Errors: InvalidArgument. */
export function afterOfToken(token: string): string {
  const after = Buffer.from(token, "base64url").toString();
  if (tokenOf(after) === token) return after;
  throw invalidArgument("continuation-token", token, "The continuation token was not issued by this server.");
}

/**
 * Returns the `Owner` element. It contains an e-mail address only if the owner is the caller, and an anonymous caller
 * does not get the element at all.
 */
export function ownerXml(caller: Caller, ownerId: bigint): string {
  if (caller.visitor !== undefined) return "";
  return element("Owner", field("ID", ownerId), field("DisplayName", ownerId === caller.userId ? caller.email : ""));
}

/** The query parameters that all listings share. */
export interface ListingQuery {
  readonly prefix: string;
  readonly delimiter: string;
  readonly limit: number;
  /** Whether the client asks for the metadata and tags of each object, which is an extension of MinIO. */
  readonly withMetadata: boolean;
  readonly encodingType: "url" | undefined;
  /** Formats an XML element that contains a key or a key prefix, using the encoding that the client requested. */
  readonly keyField: (name: string, key: string | undefined) => string;
}

/** Parses a listing's query. `limitName` is the parameter with the page size. Errors: InvalidArgument. */
export function listingQueryOf({ address: { query } }: S3Exchange, limitName = "max-keys"): ListingQuery {
  const encodingType = query.get("encoding-type");
  if (encodingType !== undefined && encodingType !== "url")
    throw invalidArgument("encoding-type", encodingType, 'The only supported encoding-type is "url".');
  return {
    prefix: keyOf(query.get("prefix") ?? ""),
    delimiter: query.get("delimiter") ?? "",
    limit: countOf(limitName, query.get(limitName), pageKeysMax),
    withMetadata: query.get("metadata") === "true",
    encodingType,
    keyField: encodingType === undefined ? field : (name, key) => field(name, key && percentEncodedPath(key)),
  };
}

function pageOf({ address, files, caller }: S3Request, asked: ListingQuery, after: string) {
  const { prefix, delimiter, limit, withMetadata } = asked;
  // A bucket whose listing is public can contain private objects.
  if (withMetadata && caller.visitor !== undefined)
    throw new S3Error("AccessDenied", "Only a signed request can list the metadata and tags of objects.");
  return files.bucket(address.bucket).list({ prefix, delimiter, limit, withMetadata, after: keyOf(after) });
}

/** Formats an encoded `ObjectMetadata` as MinIO does in listings. Without metadata, it returns the empty string. */
export function metadataXml(key: string, metadata: Uint8Array | undefined): string {
  if (metadata === undefined) return "";
  const { headers, tags } = fromBinary(ObjectMetadataSchema, metadata);
  // HTTP allows more characters in a name than XML does, and one such name would make the whole page unreadable.
  const fields = Object.entries(userMetadataOf(key, headers)).filter(([name]) => /^[\w.-]+$/.test(name));
  const tagging = tags.map(({ name, value }) => `${percentEncoded(name)}=${percentEncoded(value)}`).join("&");
  return (
    element("UserMetadata", ...fields.map(([name, value]) => field(name, value))) +
    field("UserTags", tagging || undefined)
  );
}

/**
 * Returns the XML that ListObjects and ListObjectsV2 have in common. `moreXml` is appended to the element of each
 * object.
 */
function pageXml(page: ObjectPage, asked: ListingQuery, moreXml: string): string {
  const { keyField } = asked;
  let xml =
    field("MaxKeys", asked.limit) +
    keyField("Delimiter", asked.delimiter === "" ? undefined : asked.delimiter) +
    field("EncodingType", asked.encodingType) +
    field("IsTruncated", page.nextAfter !== undefined);
  for (const [position, { key, etag, sizeBytes, storedAtMs }] of page.objects.entries()) {
    const end = `<StorageClass>STANDARD</StorageClass>${moreXml}${metadataXml(key, page.metadata[position])}</Contents>`;
    const time = timeField("LastModified", storedAtMs);
    xml += `<Contents>${keyField("Key", key)}${time}<ETag>&quot;${etag}&quot;</ETag><Size>${sizeBytes}</Size>${end}`;
  }
  for (const prefix of page.commonPrefixes) xml += element("CommonPrefixes", keyField("Prefix", prefix));
  return xml;
}

/** Serves ListObjects, which pages with markers. */
export async function listObjects(request: S3Request): Promise<void> {
  const { address, caller, response } = request;
  const asked = listingQueryOf(request);
  const marker = address.query.get("marker") ?? "";
  const page = await pageOf(request, asked, marker);
  // Some SDKs percent-decode the `Prefix` element, but boto3 does not. To suit both as far as possible, encode only "%"
  // and "+", which decoding would change.
  const prefix = asked.encodingType === undefined ? asked.prefix : asked.prefix.replace(/[%+]/g, percentEncoded);
  sendDocument(
    response,
    "ListBucketResult",
    field("Name", address.bucket),
    field("Prefix", prefix),
    asked.keyField("Marker", marker),
    asked.keyField("NextMarker", page.nextAfter),
    pageXml(page, asked, ownerXml(caller, page.ownerId)),
  );
}

/** Serves ListObjectsV2, which pages with continuation tokens. */
export async function listObjectsV2(request: S3Request): Promise<void> {
  const { address, caller, response } = request;
  const asked = listingQueryOf(request);
  const token = address.query.get("continuation-token");
  const startAfter = address.query.get("start-after");
  const page = await pageOf(request, asked, afterOfToken(token ?? "") || (startAfter ?? ""));
  const moreXml = address.query.get("fetch-owner") === "true" ? ownerXml(caller, page.ownerId) : "";
  sendDocument(
    response,
    "ListBucketResult",
    field("Name", address.bucket),
    asked.keyField("Prefix", asked.prefix),
    asked.keyField("StartAfter", startAfter),
    field("ContinuationToken", token),
    field("NextContinuationToken", tokenOf(page.nextAfter)),
    field("KeyCount", page.objects.length + page.commonPrefixes.length),
    pageXml(page, asked, moreXml),
  );
}
