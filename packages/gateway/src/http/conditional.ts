import { HoldfastError } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { Entry } from "@holdfast/proto/model/v1/model";

/** The conditional headers of a read. */
export interface ReadConditions {
  readonly ifMatch: string | undefined;
  readonly ifNoneMatch: string | undefined;
  readonly ifRange: string | undefined;
}

/** Returns the part of an ETag that identifies its cluster. It is empty in clusters from before feature level 10. */
export function clusterPartOf(tag: string): string {
  return /-c[0-9a-f]{12}/.exec(tag)?.[0] ?? "";
}

/** Returns the strong `ETag` of one of a file's versions, with its quotes. */
export function versionEtag(entry: Entry, versionId: bigint): string {
  return versionId === entry.versionId && entry.tag !== ""
    ? `"${entry.tag}"`
    : `"v${versionId}${clusterPartOf(entry.tag)}"`;
}

/** Evaluates the conditions of a read. Source: RFC 9110 section 13.2.2. */
export function evaluateConditions(conditions: ReadConditions, tag: string): "go" | "notModified" | "failed" {
  if (conditions.ifMatch !== undefined && !listsTag(conditions.ifMatch, tag, "strong")) return "failed";
  return isNotModified(conditions.ifNoneMatch, tag) ? "notModified" : "go";
}

/** Whether an `If-None-Match` header says that the client already has the content with this tag. */
export function isNotModified(ifNoneMatch: string | undefined, tag: string): boolean {
  return ifNoneMatch !== undefined && listsTag(ifNoneMatch, tag, "weak");
}

/**
 * Whether to use the `Range` header: yes without `If-Range`, or if that has the current tag. Dates in `If-Range` never
 * match.
 */
export function isRangeWanted(conditions: ReadConditions, tag: string): boolean {
  return conditions.ifRange === undefined || conditions.ifRange.trim() === tag;
}

/**
 * The conditions of a PUT as rules for `FileSystem.write`. The caller checks the tag's `clusterPartOf`. Errors:
 * invalidArgument, precondition (a tag that no version has).
 */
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
  // Version 0 stands for any existing version.
  const digits = ifMatch === "*" ? "0" : /^"v([1-9][0-9]{0,15})(?:-c[0-9a-f]{12})?(?:-t[0-9]+)?"$/.exec(ifMatch)?.[1];
  if (digits !== undefined) return { ifVersionId: BigInt(digits) };
  throw new HoldfastError(
    "precondition",
    "If-Match is not the ETag of a file. Nothing was stored. Send the ETag with its quotes.",
  );
}

function listsTag(header: string, tag: string, comparison: "strong" | "weak"): boolean {
  if (header.trim() === "*") return true;
  const tags = header.match(/(?:W\/)?"[^"]*"/g) ?? [];
  return tags.some((listed) => (comparison === "weak" ? listed.replace(/^W\//, "") : listed) === tag);
}
