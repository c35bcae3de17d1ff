/**
 * AWS Signature Version 2. Source: Amazon S3 User Guide, "Signing and authenticating REST requests (AWS signature
 * version 2)".
 */
import { createHmac } from "node:crypto";
import { secondMs } from "@holdfast/base";
import { S3Error } from "./errors.ts";
import { subresources } from "./routing.ts";
import {
  isSameSignature,
  joinedValueOf,
  requireRecent,
  requireUnexpired,
  unsignedPayload,
  wrongSignature,
  type Claim,
  type SignedParts,
} from "./signature.ts";

/** Reads an `Authorization` header. Errors: InvalidArgument, and those of `requireRecent`. */
export function headerClaimV2(parts: SignedParts, authorization: string, nowMs: number): Claim {
  const [, accessKeyId, signature] = /^AWS (\S+):([^\s:]+)$/.exec(authorization) ?? [];
  if (accessKeyId === undefined || signature === undefined)
    throw new S3Error("InvalidArgument", 'Authorization must be "AWS KEY:SIGNATURE".');
  const { date = "", "x-amz-date": amzDate } = parts.headers;
  requireRecent(Date.parse(amzDate ?? date), nowMs);
  return claimOf(parts, { accessKeyId, signature, time: amzDate === undefined ? date : "" });
}

/** Reads a presigned URL. Errors: AccessDenied. */
export function queryClaimV2(parts: SignedParts, nowMs: number): Claim {
  const [accessKeyId, signature, time] = ["AWSAccessKeyId", "Signature", "Expires"].map((name) =>
    parts.address.query.get(name),
  );
  if (accessKeyId === undefined || signature === undefined || time === undefined)
    throw new S3Error("AccessDenied", "A presigned URL requires AWSAccessKeyId, Signature and Expires.");
  requireUnexpired(/^\d+$/.test(time) ? Number(time) * secondMs : Number.NaN, nowMs);
  return claimOf(parts, { accessKeyId, signature, time });
}

/** Reads the signature of a form's policy. */
export function policyClaimV2(stated: Readonly<Record<"accessKeyId" | "policy" | "signature", string>>): Claim {
  return {
    accessKeyId: stated.accessKeyId,
    verify({ secretAccessKey }) {
      if (!isSameSignature(sign(secretAccessKey, stated.policy), stated.signature)) throw wrongSignature();
      return { contentSha256: unsignedPayload };
    },
  };
}

function claimOf(parts: SignedParts, stated: Readonly<Record<"accessKeyId" | "signature" | "time", string>>): Claim {
  const { request, headers } = parts;
  return {
    accessKeyId: stated.accessKeyId,
    verify({ secretAccessKey }) {
      const lines = [request.method, headers["content-md5"] ?? "", headers["content-type"] ?? "", stated.time];
      for (const name of Object.keys(headers).sort()) {
        if (!name.startsWith("x-amz-")) continue;
        const isFromQuery = headers[name] !== request.headers[name];
        lines.push(`${name}:${isFromQuery ? headers[name] : joinedValueOf(parts, name)}`);
      }
      const matches = (resource: string): boolean =>
        isSameSignature(sign(secretAccessKey, [...lines, resource].join("\n")), stated.signature);
      if (!resourcesOf(parts).some(matches)) throw wrongSignature({ SignatureProvided: stated.signature });
      return { contentSha256: headers["x-amz-content-sha256"] ?? unsignedPayload };
    },
  };
}

/**
 * Returns the canonical resources that the client may have signed. They include every subresource, even subresources
 * that Amazon added after Signature Version 2.
 */
function resourcesOf({ address: { isHostStyle, bucket, key, sentPath, query } }: SignedParts): string[] {
  const parameters = [...query]
    .filter(([name]) => subresources.has(name) || name.startsWith("response-"))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => (value === "" ? name : `${name}=${value}`));
  // The other parts of the signed text have one character for each byte, so convert the decoded query to that form.
  const signedQuery = parameters.length === 0 ? "" : Buffer.from(`?${parameters.join("&")}`).toString("latin1");
  const path = isHostStyle ? `/${bucket}${sentPath}` : sentPath;
  // In a request for a bucket, boto3 signs the path with a trailing slash, but sends the path without it.
  const paths = key === "" && !path.endsWith("/") ? [path, `${path}/`] : [path];
  return paths.map((signedPath) => signedPath + signedQuery);
}

function sign(secretAccessKey: string, text: string): string {
  return createHmac("sha1", secretAccessKey).update(text, "latin1").digest("base64");
}
