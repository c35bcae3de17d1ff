import { HoldfastError } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";

export interface ReadConditions {
  readonly ifMatch: string | undefined;
  readonly ifNoneMatch: string | undefined;
  readonly ifRange: string | undefined;
}

/** The strong `ETag` of a version. */
export function versionEtag(versionId: bigint): string {
  return `"v${versionId}"`;
}

/** Evaluates the conditions of a read. Source: RFC 9110 section 13.2.2. */
export function evaluateConditions(conditions: ReadConditions, tag: string): "go" | "notModified" | "failed" {
  if (conditions.ifMatch !== undefined && !lists(conditions.ifMatch, tag, "strong")) return "failed";
  if (conditions.ifNoneMatch !== undefined && lists(conditions.ifNoneMatch, tag, "weak")) return "notModified";
  return "go";
}

/**
 * Whether to use the `Range` header: yes without `If-Range`, or if that has the current tag. Dates in `If-Range` never
 * match.
 */
export function isRangeWanted(conditions: ReadConditions, tag: string): boolean {
  return conditions.ifRange === undefined || conditions.ifRange.trim() === tag;
}

/** The conditions of a PUT as rules for `FileSystem.write`. Errors: invalidArgument, precondition (a tag that no version has). */
export function writeConditionOf(
  ifMatch: string | undefined,
  ifNoneMatch: string | undefined,
): { readonly ifVersionId: bigint } | { readonly onConflict: ConflictPolicy } | undefined {
  if (ifMatch === undefined && ifNoneMatch === undefined) return undefined;
  if (ifMatch === undefined && ifNoneMatch === "*") return { onConflict: ConflictPolicy.FAIL };
  if (ifMatch === undefined || ifNoneMatch !== undefined || ifMatch.includes(","))
    throw new HoldfastError(
      "invalidArgument",
      "A PUT takes If-Match with one tag or *, or If-None-Match: *. Nothing was stored.",
    );
  const digits = ifMatch === "*" ? "0" : /^"v([1-9][0-9]{0,15})"$/.exec(ifMatch)?.[1];
  if (digits !== undefined) return { ifVersionId: BigInt(digits) };
  throw new HoldfastError(
    "precondition",
    'If-Match names no version; a tag looks like "v7", with the quotes. Nothing was stored.',
  );
}

function lists(header: string, tag: string, comparison: "strong" | "weak"): boolean {
  if (header.trim() === "*") return true;
  const tags = header.match(/(?:W\/)?"[^"]*"/g) ?? [];
  return tags.some((listed) => (comparison === "weak" ? listed.replace(/^W\//, "") : listed) === tag);
}
