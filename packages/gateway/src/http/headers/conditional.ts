import { HoldfastError } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import type { Entry } from "@holdfast/proto/model/v1/model";

/** The conditional headers of a read. */
export interface ReadConditions {
  readonly ifMatch: string | undefined;
  readonly ifNoneMatch: string | undefined;
  readonly ifRange: string | undefined;
}

/** As a condition of a write, this version id matches any existing version. */
export const anyVersionId = 0n;

/**
 * Returns the part of an ETag that identifies the cluster. The result is empty for clusters that predate feature level
 * 10.
 */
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
 * Whether the `Range` header applies, which is the case if there is no `If-Range` header or if `If-Range` contains the
 * current ETag. Dates in `If-Range` never match.
 */
export function isRangeWanted(conditions: ReadConditions, tag: string): boolean {
  return conditions.ifRange === undefined || conditions.ifRange.trim() === tag;
}

/**
 * Converts the conditional headers of a PUT to rules for `FileSystem.write`. This function does not check that the ETag
 * comes from this cluster, so the caller must do that with `clusterPartOf`. Errors: invalidArgument, precondition (the
 * ETag cannot belong to any version).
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
      "A PUT accepts either If-Match with one ETag or *, or If-None-Match: *. Nothing was stored.",
    );
  if (ifMatch === "*") return { ifVersionId: anyVersionId };
  const digits = /^"v([1-9][0-9]{0,15})(?:-c[0-9a-f]{12})?(?:-t[0-9]+)?"$/.exec(ifMatch)?.[1];
  if (digits !== undefined) return { ifVersionId: BigInt(digits) };
  throw new HoldfastError(
    "precondition",
    "The If-Match header does not contain the ETag of a file. Nothing was stored. Send the ETag with its quotes.",
  );
}

function listsTag(header: string, tag: string, comparison: "strong" | "weak"): boolean {
  if (header.trim() === "*") return true;
  const tags = header.match(/(?:W\/)?"[^"]*"/g) ?? [];
  return tags.some((listed) => (comparison === "weak" ? listed.replace(/^W\//, "") : listed) === tag);
}
