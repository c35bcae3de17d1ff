/** The header `If`: conditions on lock tokens and ETags, of any resources. Source: RFC 4918 section 10.4. */
import { HoldfastError } from "@holdfast/base";

export type Condition = { readonly isNegated: boolean } & ({ readonly token: string } | { readonly etag: string });

/** It holds if all its conditions do. The header holds if one of its lists does. */
export interface ConditionList {
  /** The URL or path that it is about; undefined = the request's own. */
  readonly resource: string | undefined;
  readonly conditions: readonly Condition[];
}

/** Each costs a request to the masters. */
const resourcesMax = 32;

/** Whether the header is a lock token without any brackets. The npm package "webdav" refreshes a lock that way. */
export function isBareToken(text: string | undefined): boolean {
  return /^opaquelocktoken:[0-9a-f-]+$/.test(text ?? "");
}

/** Errors: invalidArgument. */
export function parseIfHeader(text: string): readonly ConditionList[] {
  if (isBareToken(text)) return parseIfHeader(`(<${text}>)`);
  // Some programs send an ETag without its quotes.
  const words = /\s*(?:<([^<>]*)>|\[\s*((?:W\/)?"[^"]*"|[^\]\s"]+)\s*\]|(\(|\)|not\b|,)|$)/iy;
  const lists: ConditionList[] = [];
  let resource: string | undefined;
  let conditions: Condition[] | undefined;
  let [isNegated, isListDue] = [false, true];
  for (;;) {
    const [, url, etag, sign] = words.exec(text) ?? refuse();
    if (url === undefined && etag === undefined && sign === undefined) break;
    if (conditions === undefined) {
      if (url !== undefined && (resource === undefined || !isListDue)) [resource, isListDue] = [url, true];
      else if (sign === "(") conditions = [];
      // Node joins repeated headers with a comma.
      else if (sign !== ",") refuse();
    } else if (url !== undefined || etag !== undefined) {
      conditions.push(etag === undefined ? { isNegated, token: url ?? "" } : { isNegated, etag: quoted(etag) });
      isNegated = false;
    } else if (sign?.toLowerCase() === "not" && !isNegated) isNegated = true;
    else if (sign === ")" && !isNegated && conditions.length > 0) {
      lists.push({ resource, conditions });
      [conditions, isListDue] = [undefined, false];
    } else refuse();
  }
  if (conditions !== undefined || isListDue) refuse();
  if (new Set(lists.map((list) => list.resource)).size > resourcesMax)
    refuse(`names more than ${resourcesMax} resources`);
  return lists;
}

function quoted(etag: string): string {
  return etag.endsWith('"') ? etag : `"${etag}"`;
}

function refuse(reason = "is malformed"): never {
  throw new HoldfastError("invalidArgument", `The If header ${reason}. Nothing was changed.`);
}

/** What conditions are compared with. */
export interface ResourceState {
  /** Undefined if nothing is there. */
  readonly etag: string | undefined;
  /** Those of the locks that cover it. */
  readonly tokens: readonly string[];
}

/** Whether a list holds for its resource. */
export function holds({ conditions }: ConditionList, { etag, tokens }: ResourceState): boolean {
  return conditions.every((one) => ("token" in one ? tokens.includes(one.token) : one.etag === etag) !== one.isNegated);
}

/** The lock tokens that a request presents: all that it names, whether their lists hold or not. */
export function tokensIn(lists: readonly ConditionList[]): string[] {
  return [
    ...new Set(lists.flatMap(({ conditions }) => conditions.flatMap((one) => ("token" in one ? one.token : [])))),
  ];
}
