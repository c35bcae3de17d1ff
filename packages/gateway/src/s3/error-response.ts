/** Sends errors with the fields that Amazon S3 gives them. */
import { keyBytesMax, s3HostId } from "@holdfast/base";
import type { BareExchange, ServerResponse } from "../http/exchange.ts";
import { claimedKeyIdOf } from "./authenticate.ts";
import { s3ErrorOf, type ErrorFields, type S3ErrorCode } from "./errors.ts";
import type { S3Exchange } from "./request.ts";
import { element, field, sendXml } from "./xml.ts";

type ParsedRequest = Pick<S3Exchange, "address" | "headers">;

const conditionHeaders = ["If-Match", "If-None-Match", "If-Modified-Since", "If-Unmodified-Since"]
  .flatMap((name) => [name, `x-amz-copy-source-${name}`])
  .concat("x-amz-if-match-size", "x-amz-if-match-last-modified-time");

const uploadFields = ({ address }: ParsedRequest) => ({ UploadId: address.query.get("uploadId") });

/** The fields that repeat a part of the request. */
const fieldsByCode: Partial<Record<S3ErrorCode, (request: ParsedRequest) => ErrorFields>> = {
  AccessForbidden: ({ address, headers }) => ({
    Method: headers["access-control-request-method"],
    ResourceType: address.key === "" ? "BUCKET" : "OBJECT",
  }),
  InvalidDigest: ({ headers }) => ({ "Content-MD5": headers["content-md5"] }),
  InvalidPart: uploadFields,
  InvalidPartOrder: uploadFields,
  InvalidStorageClass: ({ headers }) => ({ StorageClassRequested: headers["x-amz-storage-class"] }),
  KeyTooLongError: ({ address }) => {
    // A shorter key was refused for one of its segments.
    const sizeBytes = Buffer.byteLength(address.key);
    return sizeBytes > keyBytesMax ? { Size: sizeBytes, MaxSizeAllowed: keyBytesMax } : {};
  },
  NoSuchUpload: uploadFields,
  NoSuchVersion: ({ address }) => ({ VersionId: address.query.get("versionId") }),
  PreconditionFailed: ({ headers }) => {
    // The masters do not say which of several conditions has failed.
    const sent = conditionHeaders.filter((name) => headers[name.toLowerCase()] !== undefined);
    return sent.length === 1 ? { Condition: sent[0] } : {};
  },
  SignatureDoesNotMatch: (request) => ({ AWSAccessKeyId: claimedKeyIdOf(request) }),
  XAmzContentSHA256Mismatch: ({ headers }) => ({ ClientComputedContentSHA256: headers["x-amz-content-sha256"] }),
};

function requestFieldsOf(code: S3ErrorCode, request: ParsedRequest): ErrorFields {
  // As in Amazon S3, this error is the same for everything that is private or missing.
  if (code === "AccessDenied") return {};
  const { bucket, key } = request.address;
  const Resource = key === "" ? `/${bucket}` : `/${bucket}/${key}`;
  return { BucketName: bucket || undefined, Key: key || undefined, Resource, ...fieldsByCode[code]?.(request) };
}

/**
 * Matches the response headers that describe an object. They must be removed if an error is sent instead of the object.
 */
const objectHeaderPattern =
  /^(content-(?!security)|x-amz-(meta|checksum|tagging|mp|server-side|website)-|x-amz-expiration|etag|expires|last-modified|cache-control)/;

/** Sends an error response. The headers must not have been sent yet. `request` is omitted if it could not be parsed. */
export function sendS3Error(
  response: ServerResponse,
  thrown: unknown,
  requestId: string,
  request?: ParsedRequest,
): void {
  const { status, code, message, fields, headers } = s3ErrorOf(thrown);
  for (const name of response.getHeaderNames()) if (objectHeaderPattern.test(name)) response.removeHeader(name);
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  response.statusCode = status;
  const details = { ...(request && requestFieldsOf(code, request)), ...fields };
  const all = { Code: code, Message: message, ...details, RequestId: requestId, HostId: s3HostId };
  sendXml(response, element("Error", ...Object.entries(all).map(([name, value]) => field(name, value))));
}

/** Refuses a request to the Security Token Service (STS), whose clients understand only its own format of errors. */
export async function refuseSts({ response, scope }: BareExchange): Promise<void> {
  const message =
    "Holdfast does not support temporary credentials (STS) or IAM. Use an S3 key instead, which can be limited to a folder and can expire.";
  const error = element("Error", field("Type", "Sender"), field("Code", "NotImplemented"), field("Message", message));
  const content = error + field("RequestId", scope.requestId);
  response.statusCode = 501;
  sendXml(response, `<ErrorResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/">${content}</ErrorResponse>`);
}
