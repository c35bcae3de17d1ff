/**
 * Parses the `If` header, which states conditions on the lock tokens and ETags of any resources. Source: RFC 4918
 * section 10.4.
 */
import { HoldfastError } from "@holdfast/base";

export type Condition = { readonly isNegated: boolean } & ({ readonly token: string } | { readonly etag: string });

/**
 * One list of conditions in an `If` header. The list is satisfied if all its conditions are true, and the header is
 * satisfied if any of its lists is.
 */
export interface ConditionList {
  /** The URL or path that the list is about; undefined for the request's own URL. */
  readonly resource: string | undefined;
  readonly conditions: readonly Condition[];
}

/** The number of resources in a header is limited, because each resource requires a query to the masters. */
const resourcesMax = 32;

/**
 * Whether an `If` header is just a lock token, without the required brackets. The npm package "webdav" sends such a
 * header to refresh a lock.
 */
export function isBareToken(text: string | undefined): boolean {
  return /^opaquelocktoken:[0-9a-f-]+$/.test(text ?? "");
}

/** Parses the `If` header. Errors: invalidArgument. */
export function parseIfHeader(text: string): readonly ConditionList[] {
  if (isBareToken(text)) return parseIfHeader(`(<${text}>)`);
  const words = wordsOf(text);
  const lists: ConditionList[] = [];
  let resource: string | undefined;
  // The header must contain at least one list of conditions, and each resource in the header must be followed by at
  // least one list.
  let isListDue = true;
  for (const { url, sign } of words) {
    if (url !== undefined && (resource === undefined || !isListDue)) {
      resource = url;
      isListDue = true;
    } else if (sign === "(") {
      lists.push({ resource, conditions: readConditions(words) });
      isListDue = false;
    }
    // Node joins repeated headers with a comma.
    else if (sign !== ",") refuse();
  }
  if (isListDue) refuse();
  if (new Set(lists.map((list) => list.resource)).size > resourcesMax)
    refuse(`names more than ${resourcesMax} resources`);
  return lists;
}

/** One word of an `If` header. Exactly one field is set. `sign` is a parenthesis, a comma or "Not". */
type Word = Readonly<Record<"url" | "etag" | "sign", string | undefined>>;

function* wordsOf(text: string): Generator<Word, undefined> {
  // Some clients send an ETag without its quotes.
  const pattern = /\s*(?:<([^<>]*)>|\[\s*((?:W\/)?"[^"]*"|[^\]\s"]+)\s*\]|(\(|\)|not\b|,)|$)/iy;
  for (;;) {
    const [, url, etag, sign] = pattern.exec(text) ?? refuse();
    if ((url ?? etag ?? sign) === undefined) return;
    yield { url, etag, sign };
  }
}

/** Consumes the words of one list, including its closing parenthesis. */
function readConditions(words: Iterator<Word, undefined>): readonly Condition[] {
  const conditions: Condition[] = [];
  const next = (): Word => words.next().value ?? refuse();
  for (let word = next(); word.sign !== ")" || conditions.length === 0; word = next()) {
    const isNegated = word.sign?.toLowerCase() === "not";
    const { url, etag } = isNegated ? next() : word;
    conditions.push(url === undefined ? { isNegated, etag: quoted(etag ?? refuse()) } : { isNegated, token: url });
  }
  return conditions;
}

function quoted(etag: string): string {
  return etag.endsWith('"') ? etag : `"${etag}"`;
}

function refuse(reason = "is malformed"): never {
  throw new HoldfastError("invalidArgument", `The If header ${reason}. Nothing was changed.`);
}

/** The state of a resource, against which conditions are evaluated. */
export interface ResourceState {
  /** Undefined if the resource does not exist. */
  readonly etag: string | undefined;
  /** The tokens of the locks that cover the resource. */
  readonly tokens: readonly string[];
}

/** Whether a resource's state satisfies all conditions in a list. */
export function holds({ conditions }: ConditionList, { etag, tokens }: ResourceState): boolean {
  const isMet = (condition: Condition) =>
    "token" in condition ? tokens.includes(condition.token) : condition.etag === etag;
  return conditions.every((condition) => isMet(condition) !== condition.isNegated);
}

/**
 * Returns all lock tokens in an `If` header. Every token is passed to the masters, even if its list is not satisfied.
 */
export function tokensIn(lists: readonly ConditionList[]): string[] {
  const conditions = lists.flatMap((list) => list.conditions);
  return [...new Set(conditions.flatMap((condition) => ("token" in condition ? condition.token : [])))];
}
