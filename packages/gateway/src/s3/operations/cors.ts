/**
 * CORS rules, which let web pages from other origins use a bucket. Source: Amazon S3 User Guide, "Using cross-origin
 * resource sharing".
 */
import { ignoringKinds } from "@holdfast/base";
import type { CorsRule } from "@holdfast/proto/model/v1/objects";
import type { PlainOf } from "@holdfast/proto/plain";
import type { FileSystem } from "../../fs/file-system.ts";
import type { XmlElement } from "../../http/xml-parser.ts";
import { claimedKeyIdOf } from "../authenticate.ts";
import { S3Error } from "../errors.ts";
import { bucketSelectingHeaders } from "../headers.ts";
import type { S3Exchange, S3Request } from "../request.ts";
import {
  childrenNamed,
  element,
  field,
  malformedXml,
  readDocument,
  sendDocument,
  sendEmpty,
  textOf,
  textsOf,
} from "../xml.ts";

type Rule = PlainOf<CorsRule>;

const rulesMax = 100;
const methods = ["GET", "HEAD", "PUT", "POST", "DELETE"];
const allowAll: Rule = {
  id: "",
  allowedOrigins: ["*"],
  allowedMethods: methods,
  allowedHeaders: ["*"],
  exposeHeaders: [],
  maxAgeSeconds: 600,
};

/** Serves GetBucketCors. Errors: NoSuchCORSConfiguration. */
export async function getBucketCors({ address, files, response }: S3Request): Promise<void> {
  const { corsRules } = (await files.bucket(address.bucket).stat()).settings;
  if (corsRules.length === 0) throw new S3Error("NoSuchCORSConfiguration", "The bucket has no CORS rules.");
  const rules = corsRules.map((rule) =>
    element(
      "CORSRule",
      field("ID", rule.id === "" ? undefined : rule.id),
      ...rule.allowedOrigins.map((origin) => field("AllowedOrigin", origin)),
      ...rule.allowedMethods.map((method) => field("AllowedMethod", method)),
      ...rule.allowedHeaders.map((name) => field("AllowedHeader", name)),
      ...rule.exposeHeaders.map((name) => field("ExposeHeader", name)),
      field("MaxAgeSeconds", rule.maxAgeSeconds),
    ),
  );
  sendDocument(response, "CORSConfiguration", ...rules);
}

/** Serves PutBucketCors, which replaces all rules. */
export async function putBucketCors(request: S3Request): Promise<void> {
  const corsRules = corsRulesOf(await readDocument(request, "CORSConfiguration"));
  await request.files.bucket(request.address.bucket).configure({ corsRules });
  sendEmpty(request.response, 200);
}

/** Serves DeleteBucketCors. */
export async function deleteBucketCors({ address, files, response }: S3Request): Promise<void> {
  await files.bucket(address.bucket).configure({ corsRules: [] });
  sendEmpty(response, 204);
}

/** Parses the rules in a `CORSConfiguration` document. Errors: InvalidRequest, MalformedXML. */
export function corsRulesOf(root: XmlElement): Rule[] {
  const rules = childrenNamed(root, "CORSRule").map(ruleOf);
  if (rules.length === 0 || rules.length > rulesMax) throw malformedXml(`it must have 1 to ${rulesMax} rules.`);
  return rules;
}

function ruleOf(rule: XmlElement): Rule {
  const listed = (name: string, pattern: RegExp): string[] => {
    const texts = textsOf(rule, name).map((text) => text.trim());
    const wrong = texts.find((text) => !pattern.test(text));
    if (wrong === undefined) return texts;
    throw new S3Error("InvalidRequest", `"${wrong}" is not a valid ${name}. Nothing was changed.`);
  };
  const withOneStarAtMost = /^[!-)+-~]*(\*[!-)+-~]*)?$/;
  const allowedOrigins = listed("AllowedOrigin", withOneStarAtMost);
  const allowedMethods = listed("AllowedMethod", new RegExp(`^(${methods.join("|")})$`));
  if (allowedOrigins.length === 0 || allowedMethods.length === 0)
    throw malformedXml("each rule needs an AllowedOrigin and an AllowedMethod.");
  return {
    id: textOf(rule, "ID") ?? "",
    allowedOrigins,
    allowedMethods,
    allowedHeaders: listed("AllowedHeader", withOneStarAtMost),
    exposeHeaders: listed("ExposeHeader", /^[!-~]+$/),
    maxAgeSeconds: listed("MaxAgeSeconds", /^\d{1,9}$/).map(Number)[0],
  };
}

/** Sets the CORS headers of a response, if one of the bucket's rules allows the request's origin. */
export async function allowOrigin(request: S3Request): Promise<void> {
  const rules = await rulesOf(request.files, request.address.bucket);
  applyRules(request, rules, request.request.method ?? "", []);
}

/**
 * Sets the CORS headers for an unsigned request from the rules of a public bucket. As in Amazon S3, the header of a
 * preflight request can name the method to check.
 */
export function allowOriginByRules(exchange: S3Exchange, rules: readonly Rule[]): void {
  const { headers, request } = exchange;
  if (headers["origin"] !== undefined)
    applyRules(exchange, rules, headers["access-control-request-method"] ?? request.method ?? "", []);
}

/**
 * Sets the CORS headers for a request whose signature was refused, so that a page can tell an expired URL from a network
 * failure. `accessKeyId` is the key that the request claims to use.
 */
export async function allowOriginOfRefusal(
  exchange: S3Exchange,
  refusal: unknown,
  accessKeyId: string | undefined,
): Promise<void> {
  // Other errors mean that the masters cannot be asked for the rules.
  if (exchange.headers["origin"] === undefined || accessKeyId === undefined || !(refusal instanceof S3Error)) return;
  const rules = refusal.code === "InvalidAccessKeyId" ? [allowAll] : await rulesOfKey(exchange, accessKeyId);
  applyRules(exchange, rules, exchange.request.method ?? "", []);
}

/**
 * Responds to a browser's preflight request. Different accounts can use the same bucket name, so the gateway can find
 * the bucket's CORS rules only if a presigned URL identifies the account, or if the bucket is public. All other
 * preflight requests are allowed. This is safe, because the actual request is checked against the bucket's rules.
 */
export async function preflight(exchange: S3Exchange): Promise<void> {
  const { headers } = exchange;
  const method = headers["access-control-request-method"];
  if (headers["origin"] === undefined || method === undefined)
    throw new S3Error("BadRequest", "OPTIONS needs the headers Origin and Access-Control-Request-Method.");
  const accessKeyId = claimedKeyIdOf(exchange);
  const names: string[] = headers["access-control-request-headers"]?.toLowerCase().match(/[^, ]+/g) ?? [];
  // A signed request or a form may be meant for another account's bucket that has the same name as a public one.
  const mayBeSigned = method === "POST" || names.includes("authorization");
  const rules = await (accessKeyId === undefined
    ? rulesWithoutKey(exchange, { mayBeSigned })
    : rulesOfKey(exchange, accessKeyId));
  if (!applyRules(exchange, rules, method, names))
    throw new S3Error("AccessForbidden", "No CORS rule of the bucket allows this origin, method and headers.");
  sendEmpty(exchange.response, 200);
}

async function rulesWithoutKey(
  { gateway, address, ip, scope }: S3Exchange,
  { mayBeSigned }: { readonly mayBeSigned: boolean },
): Promise<readonly Rule[]> {
  if (mayBeSigned) return [allowAll];
  const { corsRules } = await gateway.linkVisits.openBucket({ bucket: address.bucket, ip, client: "" }, scope);
  return corsRules.length === 0 ? [allowAll] : corsRules;
}

/** A key that is unknown or revoked has no buckets. Every origin may then read the error, which reveals nothing else. */
async function rulesOfKey({ gateway, ip, scope, address }: S3Exchange, accessKeyId: string): Promise<readonly Rule[]> {
  const key = await gateway.s3Keys.find(accessKeyId, ip, scope);
  return key === undefined ? [allowAll] : rulesOf(gateway.files(key.caller, scope), address.bucket);
}

async function rulesOf(files: FileSystem, bucket: string): Promise<readonly Rule[]> {
  const found = bucket === "" ? undefined : await files.bucket(bucket).stat().catch(ignoringKinds("notFound"));
  return found?.settings.corsRules ?? [];
}

/**
 * Sets the headers of the first matching rule, and returns whether any rule matched. Credentials are never allowed,
 * because S3 does not use cookies.
 */
function applyRules(
  { headers, response }: S3Exchange,
  rules: readonly Rule[],
  method: string,
  names: string[],
): boolean {
  const { origin = "" } = headers;
  response.setHeader(
    "Vary",
    `Origin, Access-Control-Request-Headers, Access-Control-Request-Method, ${bucketSelectingHeaders}`,
  );
  const rule = rules.find(
    ({ allowedOrigins, allowedMethods, allowedHeaders }) =>
      allowedMethods.includes(method) &&
      allowedOrigins.some((pattern) => matches(pattern, origin)) &&
      names.every((name) => allowedHeaders.some((pattern) => matches(pattern.toLowerCase(), name))),
  );
  if (rule === undefined) return false;
  response.setHeader("Access-Control-Allow-Origin", rule.allowedOrigins.includes("*") ? "*" : origin);
  response.setHeader("Access-Control-Allow-Methods", rule.allowedMethods.join(", "));
  if (names.length > 0) response.setHeader("Access-Control-Allow-Headers", names.join(", "));
  if (rule.exposeHeaders.length > 0) response.setHeader("Access-Control-Expose-Headers", rule.exposeHeaders.join(", "));
  if (rule.maxAgeSeconds !== undefined) response.setHeader("Access-Control-Max-Age", rule.maxAgeSeconds);
  return true;
}

function matches(pattern: string, text: string): boolean {
  const [start = "", end] = pattern.split("*");
  return end === undefined ? text === start : text.startsWith(start) && text.slice(start.length).endsWith(end);
}
