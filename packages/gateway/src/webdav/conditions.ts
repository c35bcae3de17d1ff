/**
 * The conditions of a request. They are judged on what the masters say now, and the change is then made only if the
 * resource is still as it was seen. Sources: RFC 9110 section 13, RFC 4918 section 10.4.
 */
import { coveringLocks, ignoringKinds, isHoldfastError } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import type { Entry } from "@holdfast/proto/model/v1/model";
import type { EntryInPlace } from "../fs/file-system.ts";
import { isNominalToken } from "../fs/locks.ts";
import type { WriteRules } from "../fs/refs.ts";
import { evaluateConditions } from "../http/conditional.ts";
import { header } from "../http/exchange.ts";
import { placeNamed } from "./addresses.ts";
import type { DavRequest, Place, Resource } from "./dialect.ts";
import { conditionFailed } from "./errors.ts";
import { holds, tokensIn, type ResourceState } from "./if-header.ts";
import { etagOf, resourceAt } from "./properties.ts";

/** What was at the places that conditions are about, by path. Undefined = nothing. */
export type Seen = ReadonlyMap<string, EntryInPlace | undefined>;

function find({ files }: DavRequest, path: string): Promise<EntryInPlace | undefined> {
  return files.stat({ path }).catch(ignoringKinds("notFound"));
}

/** The entry at a place, if there is one. */
export async function entryAt(request: DavRequest, { path }: Pick<Place, "path">): Promise<Entry | undefined> {
  return (await find(request, path))?.entry;
}

/** What is at a place, or else the folder that it would be in. Errors: notFound. */
export async function nearestResource({ files }: DavRequest, place: Pick<Place, "path" | "href">): Promise<Resource> {
  try {
    return resourceAt(place, await files.stat({ path: place.path }));
  } catch (thrown) {
    if (!isHoldfastError(thrown, "notFound")) throw thrown;
    const [path = "", href = ""] = [place.path, place.href].map((text) => text.slice(0, text.lastIndexOf("/")));
    return resourceAt({ path: path || "/", href }, await files.stat({ path: path || "/" }));
  }
}

/** Judges all conditions of a request. Without any, it asks nothing. Errors: versionConflict, invalidArgument. */
export async function checkConditions(request: DavRequest, place: Place): Promise<Seen> {
  const { exchange, ifLists } = request;
  const seen = new Map<string, EntryInPlace | undefined>();
  const look = async ({ path }: Place): Promise<EntryInPlace | undefined> => {
    if (!seen.has(path)) seen.set(path, await find(request, path));
    return seen.get(path);
  };
  const [ifMatch, ifNoneMatch, since] = ["if-match", "if-none-match", "if-unmodified-since"].map((name) =>
    header(exchange.request, name),
  );
  if ((ifMatch ?? ifNoneMatch ?? since) !== undefined) {
    const entry = (await look(place))?.entry;
    const isMet =
      entry === undefined
        ? ifMatch === undefined
        : evaluateConditions({ ifMatch, ifNoneMatch, ifRange: undefined }, etagOf(entry)) === "go" &&
          !(ifMatch === undefined && isLater(entry.modifiedAtMs, since));
    if (!isMet) throw conditionFailed();
  }
  if (ifLists.length === 0) return seen;
  for (const [resource, lists] of Map.groupBy(ifLists, (list) => list.resource)) {
    const about = resource === undefined ? place : placeNamed(request, resource);
    const state = about === undefined ? noState : await stateOf(request, about, await look(about));
    if (lists.some((list) => holds(list, state))) return seen;
  }
  throw conditionFailed();
}

const noState: ResourceState = { etag: undefined, tokens: [] };

/** A free name is covered by the locks of its folder. */
async function stateOf(request: DavRequest, place: Place, found: EntryInPlace | undefined): Promise<ResourceState> {
  const covered = found ?? (await find(request, place.path.slice(0, place.path.lastIndexOf("/")) || "/"));
  const tokens = covered === undefined ? [] : coveringLocks(covered.entry, covered.ancestors).map(({ token }) => token);
  return {
    etag: found && etagOf(found.entry),
    tokens: [...tokens, ...tokensIn(request.ifLists).filter(isNominalToken)],
  };
}

/** Whether a time is in a later second than an HTTP date. Not if there is no valid date. */
export function isLater(atMs: bigint | number, httpDate: string | undefined): boolean {
  return Number(atMs) >= Date.parse(httpDate ?? "") + 1000;
}

/** The rules for storing a file at a place, such that it fails unless the place is as it was seen. */
export function rulesAsSeen(seen: Seen, { path }: Place): WriteRules {
  if (!seen.has(path)) return { onConflict: ConflictPolicy.REPLACE };
  const entry = seen.get(path)?.entry;
  return entry === undefined ? { onConflict: ConflictPolicy.FAIL } : { ifVersionId: entry.versionId };
}

/** The ETag that the entry at a place must still have, if a condition was about it. */
export function etagAsSeen(seen: Seen, { path }: Place): string | undefined {
  return seen.has(path) ? (seen.get(path)?.entry.tag ?? "") : undefined;
}
