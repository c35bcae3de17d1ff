/** Serves the older versions of a file at `/remote.php/dav/versions/ID/versions/FILEID`. */
import { escapeXml, HoldfastError, phrase } from "@holdfast/base";
import type { Entry, Version } from "@holdfast/proto/model/v1/model";
import { answerContent } from "../http/answer-content.ts";
import { versionEtag } from "../http/headers/conditional.ts";
import { contentTypeOf } from "../http/headers/content-type.ts";
import { httpDateOf } from "../http/headers/date-text.ts";
import { hrefOf, namesOf } from "../webdav/addresses.ts";
import { setDownloadHeaders } from "../webdav/content.ts";
import type { DavRequest, LiveProperty } from "../webdav/dialect.ts";
import { collectionProperties, readPropfind, responderFor, sendMultistatus } from "../webdav/multistatus.ts";
import { depthOf } from "../webdav/propfind.ts";
import { entryIdOf } from "./properties.ts";
import { requireRestoreDestination } from "./restore-destination.ts";
import { requireOwnId } from "./user-id.ts";

interface NamedVersion extends Version {
  /** The version's date in seconds since 1970, which is also its name in URLs. */
  readonly second: number;
}

/**
 * Returns all versions except the current one, oldest first. The Android app names each version after its timestamp in
 * seconds, so versions that were stored within the same second are given consecutive timestamps.
 */
function olderVersionsOf(newestFirst: readonly Version[]): readonly NamedVersion[] {
  const older: NamedVersion[] = [];
  let second = 0;
  for (const version of newestFirst.toReversed()) {
    second = Math.max(second + 1, Number(version.arrivedAtMs / 1000n));
    if (!version.isCurrent) older.push({ ...version, second });
  }
  return older;
}

function propertiesOf(entry: Entry): readonly LiveProperty<NamedVersion>[] {
  const properties: Readonly<Record<string, (version: NamedVersion) => string | undefined>> = {
    "d:resourcetype": () => "",
    "d:getcontentlength": ({ sizeBytes }) => String(sizeBytes),
    "d:getcontenttype": () => contentTypeOf(entry.name),
    "d:getlastmodified": ({ second }) => httpDateOf(second * 1000),
    "d:getetag": ({ versionId }) => versionEtag(entry, versionId),
    "oc:size": ({ sizeBytes }) => String(sizeBytes),
    "nc:version-label": (version) => escapeXml(version.name) || undefined,
  };
  return Object.entries(properties).map(([property, read]) => ({ name: property, isInAllprop: true, read }));
}

/** Serves PROPFIND for a file's version history or for a single version. Errors: notFound. */
export async function listVersions(request: DavRequest, groups: readonly string[]): Promise<void> {
  const { exchange, files } = request;
  const asked = await readPropfind(request);
  const { entryId, versions, named } = await versionsAt(request, groups);
  const respond = await responderFor(request, asked, propertiesOf((await files.stat({ id: entryId })).entry));
  const own = hrefOf(exchange, namesOf(exchange.sentPath));
  if (named !== undefined) return sendMultistatus(request, [[respond(own, named)]]);
  const first = (await responderFor(request, asked, collectionProperties))(`${own}/`, undefined);
  const listed = depthOf(exchange) === 0 ? [] : versions;
  await sendMultistatus(request, [[first, ...listed.map((version) => respond(`${own}/${version.second}`, version))]]);
}

/** Serves GET and HEAD for a version. Errors: notFound. */
export async function getVersion(request: DavRequest, groups: readonly string[]): Promise<void> {
  const { exchange, files } = request;
  const { entryId, named } = await versionsAt(request, groups);
  const file = await files.open({ id: entryId }, (named ?? refuseAbsent()).versionId);
  setDownloadHeaders(exchange, file);
  await answerContent(exchange, file, versionEtag(file.entry, file.versionId));
}

/**
 * Serves a MOVE to the `restore` collection, which saves an older version's content as a new version. Errors: notFound,
 * quotaExceeded, 400.
 */
export async function restoreVersion(request: DavRequest, groups: readonly string[]): Promise<void> {
  requireRestoreDestination(request, "versions");
  const { entryId, named } = await versionsAt(request, groups);
  await request.files.restoreVersion(entryId, (named ?? refuseAbsent()).versionId);
  request.exchange.response.writeHead(204).end();
}

/** Loads the versions of the file in the URL. If the URL also names a version, `named` is that version. */
async function versionsAt({ files, caller }: DavRequest, [user = "", fileId = "", name]: readonly string[]) {
  requireOwnId(user, caller);
  const entryId = entryIdOf(fileId);
  const versions = olderVersionsOf(await files.listVersions(entryId));
  const named = versions.find(({ second }) => String(second) === name);
  return name === undefined || named !== undefined ? { entryId, versions, named } : refuseAbsent();
}

function refuseAbsent(): never {
  throw new HoldfastError("notFound", phrase("This version does not exist. It may have been deleted."));
}
