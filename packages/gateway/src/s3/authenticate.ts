/**
 * Authenticates S3 requests. Cookies, sessions and app passwords are not accepted. A request without a signature can
 * read only what is public (see `anonymous.ts`).
 */
import type { S3Key } from "../auth/s3-keys.ts";
import { clientOf } from "../fs/caller.ts";
import { derivedRequestId, withClientRequestId } from "../fs/request-id.ts";
import { S3Error } from "./errors.ts";
import type { S3Exchange, S3Request } from "./request.ts";
import { isReading } from "./routing.ts";
import { headerClaimV2, queryClaimV2 } from "./signature-v2.ts";
import { algorithmV4, headerClaimV4, queryClaimV4 } from "./signature-v4.ts";
import type { Claim, Payload } from "./signature.ts";

/** Returns whether a request does not even try to carry a signature. */
export function isUnsigned({ address: { query }, headers: { authorization = "" } }: S3Exchange): boolean {
  const isInQuery = query.has("X-Amz-Algorithm") || query.has("X-Amz-Signature") || query.has("AWSAccessKeyId");
  return !isInQuery && !authorization.startsWith("AWS");
}

/**
 * Reads the signature from a request's headers or query, without verifying it. Errors: AccessDenied (no signature),
 * InvalidArgument (several signatures), and the errors of the signature version's parser.
 */
export function claimOf(exchange: S3Exchange): Claim {
  const { query } = exchange.address;
  const { authorization = "" } = exchange.headers;
  const nowMs = exchange.gateway.clock.wallMs();
  const isV4InQuery = query.has("X-Amz-Algorithm") || query.has("X-Amz-Signature");
  const isV2InQuery = query.has("AWSAccessKeyId");
  if ([authorization.startsWith("AWS"), isV4InQuery, isV2InQuery].filter(Boolean).length > 1)
    throw new S3Error("InvalidArgument", "A request must have only one signature, in its header or in its URL.");
  if (authorization.startsWith(`${algorithmV4} `)) return headerClaimV4(exchange, authorization, nowMs);
  if (authorization.startsWith("AWS ")) return headerClaimV2(exchange, authorization, nowMs);
  if (isV4InQuery) return queryClaimV4(exchange, nowMs);
  if (isV2InQuery) return queryClaimV2(exchange, nowMs);
  throw new S3Error("AccessDenied", "This is Holdfast's S3 endpoint. Sign requests with an S3 key (Signature V4).");
}

/** Returns the access key id that a request names, even if the rest of its signature is invalid or has expired. */
export function claimedKeyIdOf({
  address: { query },
  headers: { authorization = "" },
}: Pick<S3Exchange, "address" | "headers">): string | undefined {
  return (
    query.get("X-Amz-Credential")?.split("/", 1)[0] ??
    query.get("AWSAccessKeyId") ??
    /(?:^AWS |[ ,]Credential=)([^:/]+)/.exec(authorization)?.[1]
  );
}

/** Looks up a valid S3 key. Errors: InvalidAccessKeyId, tooBusy, unavailable. */
export async function findKey({ gateway, ip, scope }: S3Exchange, accessKeyId: string): Promise<S3Key> {
  const key = await gateway.s3Keys.find(accessKeyId, ip, scope);
  if (key !== undefined) return key;
  throw new S3Error(
    "InvalidAccessKeyId",
    "This S3 key does not exist, has expired or was revoked. Create a new key on the Security page of the web app.",
    { AWSAccessKeyId: accessKeyId },
  );
}

/**
 * Verifies a request's signature, and gives the request access to the key's files. Errors: SignatureDoesNotMatch,
 * AccessDenied.
 */
export function authenticate(exchange: S3Exchange, claim: Claim, key: S3Key): S3Request {
  const { gateway, request, scope, ip } = exchange;
  const payload = claim.verify(key);
  gateway.s3Keys.noteUse(key, ip);
  const { caller, accessKeyId } = key;
  exchange.usage.chargeTo(clientOf(caller));
  const isWrite = !isReading(request.method ?? "");
  if (isWrite && caller.access.isReadOnly)
    throw new S3Error("AccessDenied", "This S3 key is read-only. Nothing was changed.");
  const requestId = isWrite ? repeatableIdOf(exchange, accessKeyId, payload) : undefined;
  const files = gateway.files(caller, withClientRequestId(scope, requestId));
  const checkCallerAgain = () => findKey(exchange, accessKeyId);
  return { ...exchange, caller, files, payload, checkCallerAgain };
}

/**
 * Derives a request id from the `amz-sdk-invocation-id` header, which AWS SDKs repeat when they retry a request. A
 * retry then gets the result of the first attempt, even from another gateway. A request without this header is never
 * treated as a retry, because a client may legitimately send the same PUT again after a DELETE.
 */
function repeatableIdOf(exchange: S3Exchange, accessKeyId: string, payload: Payload): string | undefined {
  const { request, address, headers } = exchange;
  const invocationId = headers["amz-sdk-invocation-id"];
  if (invocationId === undefined || invocationId === "") return undefined;
  const identity = [request.method, address.bucket, request.url, headers["x-amz-copy-source"], payload.contentSha256];
  return derivedRequestId(JSON.stringify([invocationId, accessKeyId, ...identity]));
}
