/**
 * Checks an upload form against its policy, which is a signed document that says which uploads are allowed. Source:
 * Amazon S3 API Reference, "POST Policy".
 */
import { S3Error } from "../errors.ts";

export interface SizeLimits {
  readonly bytesMin: number;
  readonly bytesMax: number;
}

interface FieldCondition {
  /** The field's name in lower case. */
  readonly name: string;
  readonly value: string;
  readonly isPrefix: boolean;
}

/**
 * The policy does not need a condition for these fields, because they cannot change what is stored. They belong to the
 * signature, state a checksum, or are ignored.
 */
const needNoCondition = /^(policy|signature|awsaccesskeyid|x-amz-signature|x-amz-checksum-.*|x-ignore-.*)$/;

/**
 * Checks a form's fields against its base64 policy, and returns the sizes that the file may have. `fields` has
 * lower-case names and includes "bucket". Errors: InvalidPolicyDocument, AccessDenied.
 */
export function judgePolicy(policy: string, fields: ReadonlyMap<string, string>, nowMs: number): SizeLimits {
  const { expiresAtMs, conditions } = parsePolicy(policy);
  const fieldConditions = conditions.filter((condition) => "name" in condition);
  const sizeLimits = conditions.filter((condition) => "bytesMin" in condition);
  if (nowMs >= expiresAtMs) throw denied("it has expired");
  for (const condition of fieldConditions)
    if (!isMet(condition, fields.get(condition.name) ?? "")) throw denied(`"${condition.name}" fails its condition`);
  for (const name of fields.keys()) {
    if (!needNoCondition.test(name) && !fieldConditions.some((condition) => condition.name === name))
      throw denied(`it has no condition for "${name}"`);
  }
  return {
    bytesMin: Math.max(0, ...sizeLimits.map(({ bytesMin }) => bytesMin)),
    bytesMax: Math.min(...sizeLimits.map(({ bytesMax }) => bytesMax)),
  };
}

function isMet({ name, value, isPrefix }: FieldCondition, sent: string): boolean {
  if (!isPrefix) return sent === value;
  // If Content-Type lists several types, all of them must match, because browsers use the last type.
  return (name === "content-type" ? sent.split(/ *, */) : [sent]).every((part) => part.startsWith(value));
}

function parsePolicy(policy: string): { expiresAtMs: number; conditions: (FieldCondition | SizeLimits)[] } {
  let document: { readonly expiration?: unknown; readonly conditions?: unknown } | null;
  try {
    document = JSON.parse(Buffer.from(policy, "base64").toString()) as typeof document;
  } catch {
    throw invalid("it is not JSON in base64");
  }
  const { expiration, conditions } = document ?? {};
  const isTime = typeof expiration === "string" && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(expiration);
  const expiresAtMs = isTime ? Date.parse(expiration) : Number.NaN;
  if (Number.isNaN(expiresAtMs)) throw invalid('it needs an "expiration" such as 2030-01-31T12:00:00Z');
  if (!Array.isArray(conditions)) throw invalid('it needs a list of "conditions"');
  return { expiresAtMs, conditions: conditions.map(parseCondition) };
}

function parseCondition(condition: unknown): FieldCondition | SizeLimits {
  const [operator, first, second, ...more] = asList(condition);
  const kind = typeof operator === "string" && more.length === 0 ? operator.toLowerCase() : "";
  const isSize = (size: unknown): boolean => /^"?\d{1,16}"?$/.test(JSON.stringify(size ?? ""));
  if (kind === "content-length-range" && isSize(first) && isSize(second))
    return { bytesMin: Number(first), bytesMax: Number(second) };
  const isOfField = typeof first === "string" && first.startsWith("$");
  const hasValue = typeof second === "string" || typeof second === "number";
  if ((kind === "eq" || kind === "starts-with") && isOfField && hasValue)
    return { name: first.slice(1).toLowerCase(), value: String(second), isPrefix: kind === "starts-with" };
  throw invalid("each condition must be eq, starts-with or content-length-range");
}

/** Expands the short form of a condition. For example, `{"acl": "private"}` becomes `["eq", "$acl", "private"]`. */
function asList(condition: unknown): readonly unknown[] {
  if (Array.isArray(condition)) return condition;
  if (typeof condition !== "object" || condition === null) return [];
  return Object.entries(condition).flatMap(([name, value]: [string, unknown]) => ["eq", `$${name}`, value]);
}

function invalid(reason: string): S3Error {
  return new S3Error("InvalidPolicyDocument", `The policy is not valid: ${reason}. Nothing was stored.`);
}

function denied(reason: string): S3Error {
  return new S3Error("AccessDenied", `The policy does not allow this form: ${reason}. Nothing was stored.`);
}
