/**
 * The conditions of a request. They are judged on what the masters say now, and the change is then made only if the
 * resource is still as it was seen. Sources: RFC 9110 section 13, RFC 4918 section 10.4.
 */
import { ignoringKinds } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { WriteRules } from "../fs/refs.ts";
import { evaluateConditions } from "../http/conditional.ts";
import { header } from "../http/exchange.ts";
import { placeNamed } from "./addresses.ts";
import type { DavRequest, Place } from "./dialect.ts";
import { conditionFailed } from "./errors.ts";
import { holds, parseIfHeader } from "./if-header.ts";
import { etagOf } from "./properties.ts";

/** What was at the places that conditions are about, by path. Undefined = nothing. */
export type Seen = ReadonlyMap<string, Entry | undefined>;

/** The entry at a place, if there is one. */
export async function entryAt({ files }: DavRequest, { path }: Pick<Place, "path">): Promise<Entry | undefined> {
  return (await files.stat({ path }).catch(ignoringKinds("notFound")))?.entry;
}

/** Judges all conditions of a change. Without any, it asks nothing. Errors: versionConflict, invalidArgument. */
export async function checkConditions(request: DavRequest, place: Place): Promise<Seen> {
  const seen = new Map<string, Entry | undefined>();
  const look = async (at: Place): Promise<Entry | undefined> => {
    if (!seen.has(at.path)) seen.set(at.path, await entryAt(request, at));
    return seen.get(at.path);
  };
  const [ifMatch, ifNoneMatch, since, ifHeader] = ["if-match", "if-none-match", "if-unmodified-since", "if"].map(
    (name) => header(request.exchange.request, name),
  );
  if ((ifMatch ?? ifNoneMatch ?? since) !== undefined) {
    const entry = await look(place);
    const isMet =
      entry === undefined
        ? ifMatch === undefined
        : evaluateConditions({ ifMatch, ifNoneMatch, ifRange: undefined }, etagOf(entry)) === "go" &&
          !(ifMatch === undefined && isLater(entry.modifiedAtMs, since));
    if (!isMet) throw conditionFailed();
  }
  if (ifHeader === undefined) return seen;
  for (const list of parseIfHeader(ifHeader)) {
    const about = list.resource === undefined ? place : placeNamed(request, list.resource);
    const entry = about && (await look(about));
    if (holds(list, { etag: entry && etagOf(entry), tokens: [] })) return seen;
  }
  throw conditionFailed();
}

/** Whether a time is in a later second than an HTTP date. Not if there is no valid date. */
export function isLater(atMs: bigint | number, httpDate: string | undefined): boolean {
  return Number(atMs) >= Date.parse(httpDate ?? "") + 1000;
}

/** The rules for storing a file at a place, such that it fails unless the place is as it was seen. */
export function rulesAsSeen(seen: Seen, { path }: Place): WriteRules {
  if (!seen.has(path)) return { onConflict: ConflictPolicy.REPLACE };
  const entry = seen.get(path);
  return entry === undefined ? { onConflict: ConflictPolicy.FAIL } : { ifVersionId: entry.versionId };
}
