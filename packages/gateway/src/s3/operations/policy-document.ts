/**
 * Parses bucket policies. Holdfast supports only policies that let everyone read or list, and refuses a policy as a
 * whole if it contains anything else (ADR 113). Source: AWS IAM User Guide, "IAM JSON policy element reference".
 */
import { S3Error } from "../errors.ts";

/** What a policy makes public. See `holdfast.model.v1.PublicBucket`. */
export interface PublicRules {
  readonly readPatterns: string[];
  readonly listPrefixes: string[];
}

type JsonObject = Readonly<Record<string, unknown>>;

/** Old versions are never public, so `s3:GetObjectVersion` grants nothing. It is accepted because examples include it. */
const supportedActions = new Set(["s3:getobject", "s3:getobjectversion", "s3:listbucket", "s3:getbucketlocation"]);
const writingAction = /^(\*|s3:(\*|put|delete|abort|listbucketmultipart|listmultipart))/;
const sharingAdvice = "To give other accounts access, share the folder in the web app.";

/** Returns what a policy makes public in a bucket, or undefined if it has no statements. Errors: MalformedPolicy. */
export function parsePolicy(text: string, bucket: string): PublicRules | undefined {
  const policy = objectOf(parseJson(text), "The policy", ["Version", "Id", "ID", "Statement"]);
  if (![undefined, "", "2012-10-17", "2008-10-17"].includes(policy["Version"] as string))
    throw unsupported('"Version" must be "2012-10-17".');
  if (policy["Statement"] === undefined) throw unsupported('The policy has no "Statement".');
  const statements = [policy["Statement"] ?? []].flat().map((one) => rulesOfStatement(one, bucket));
  if (statements.length === 0) return undefined;
  const all = (name: keyof PublicRules) => [...new Set(statements.flatMap((rules) => rules[name]))];
  return { readPatterns: all("readPatterns"), listPrefixes: all("listPrefixes") };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw unsupported("The policy is not valid JSON.");
  }
}

function rulesOfStatement(value: unknown, bucket: string): PublicRules {
  const statement = objectOf(value, "A statement", ["Sid", "Effect", "Principal", "Action", "Resource", "Condition"]);
  if (statement["Effect"] !== "Allow") throw unsupported('"Effect" must be "Allow".');
  requireEveryone(statement["Principal"]);
  const actions = textsOf(statement["Action"], "Action").map(supportedActionOf);
  const resources = textsOf(statement["Resource"], "Resource").map((one) => keyPatternOf(one, bucket));
  const prefixes = prefixesOf(statement["Condition"]);
  if (prefixes !== undefined && actions.some((action) => action !== "s3:listbucket"))
    throw unsupported('Only a statement for "s3:ListBucket" alone can have a "Condition".');
  const readPatterns = actions.includes("s3:getobject") ? resources.filter((one) => one !== undefined) : [];
  if (actions.includes("s3:getobject") && readPatterns.length === 0)
    throw unsupported(`"s3:GetObject" needs a resource such as "arn:aws:s3:::${bucket}/*".`);
  const isListing = actions.includes("s3:listbucket") && resources.includes(undefined);
  return { readPatterns, listPrefixes: isListing ? (prefixes ?? [""]) : [] };
}

function requireEveryone(principal: unknown): void {
  const named = isObject(principal) && Object.keys(principal).length === 1 ? principal["AWS"] : principal;
  const names = [named].flat();
  if (names.length === 0 || names.some((name) => name !== "*"))
    throw unsupported(`"Principal" must be "*". ${sharingAdvice}`);
}

function supportedActionOf(written: string): string {
  const action = written.toLowerCase();
  if (supportedActions.has(action)) return action;
  const advice = writingAction.test(action)
    ? " Holdfast does not let strangers upload or delete objects. To receive uploads without a key, use a presigned URL or an upload-only link."
    : "";
  throw unsupported(`The action "${written}" cannot be public.${advice}`);
}

/** Returns the pattern of keys that a resource names, or undefined if it names the bucket itself. */
function keyPatternOf(resource: string, bucket: string): string | undefined {
  const arn = `arn:aws:s3:::${bucket}`;
  if (resource === arn) return undefined;
  if (resource.startsWith(`${arn}/`)) return requireSimplePattern(resource.slice(arn.length + 1));
  throw unsupported(`The resource "${resource}" must be "${arn}" or begin with "${arn}/".`);
}

function requireSimplePattern(written: string): string {
  // `mc` appends a wildcard even if the user has typed one.
  const pattern = written.endsWith("**") ? written.slice(0, -1) : written;
  if (!/[*?]|\$\{/.test(pattern.replace(/\*$/, ""))) return pattern;
  throw unsupported(`"${written}" can have only one wildcard, which is a "*" at its end, and no variables.`);
}

/**
 * Returns the prefixes to which a condition limits listings, or undefined if there is no condition. Longer prefixes are
 * allowed as well, because a listing of the prefix itself already shows all their keys.
 */
function prefixesOf(value: unknown): string[] | undefined {
  const operators = Object.entries(objectOf(value ?? {}, 'A "Condition"', ["StringEquals", "StringLike"]));
  const [operator, keys] = operators[0] ?? [];
  if (operator === undefined) return undefined;
  if (operators.length > 1) throw unsupported('A "Condition" can have only one operator.');
  const prefixes = textsOf(objectOf(keys, `"${operator}"`, ["s3:prefix"])["s3:prefix"], "s3:prefix");
  return operator === "StringLike" ? prefixes.map((one) => requireSimplePattern(one).replace(/\*$/, "")) : prefixes;
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function objectOf(value: unknown, subject: string, allowedKeys: readonly string[]): JsonObject {
  if (!isObject(value)) throw unsupported(`${subject} must be a JSON object.`);
  const other = Object.keys(value).find((key) => !allowedKeys.includes(key));
  if (other !== undefined) throw unsupported(`"${other}" is not supported.`);
  return value;
}

function textsOf(value: unknown, name: string): string[] {
  const items = [value].flat();
  if (items.length > 0 && items.every((item) => typeof item === "string" && item.isWellFormed()))
    return items as string[];
  throw unsupported(`"${name}" must be a string or a list of strings.`);
}

function unsupported(problem: string): S3Error {
  return new S3Error(
    "MalformedPolicy",
    `${problem} Holdfast supports only policies that let everyone download or list objects, such as the policy of "mc anonymous set download". Nothing was changed.`,
  );
}
