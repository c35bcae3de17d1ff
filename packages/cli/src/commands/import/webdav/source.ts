import { decodeFileTime, HoldfastError, ignoringKinds, parseObject } from "@holdfast/base";
import { FinalError } from "../../../transfer/retry.ts";
import { propfindBody, readMultistatus, type Described, type Properties } from "./multistatus.ts";
import { canonicalPath, positionOf, readablePath, segmentOf } from "./paths.ts";
import { bodyOf, withSourceRetries, type SourceClient } from "./source-client.ts";

/** An account cannot have more items than this (docs/reference/limits.md), so an endless listing ends here. */
export const itemsMax = 5_000_000;
const versionsListedMax = 100_000;
const jsonBytesMax = 4 * 1024 * 1024;
/** Nextcloud has served versions over WebDAV since this release. All ownCloud servers report a lower number. */
const nextcloudMajorMin = 14;

/** Matches the part of a Nextcloud or ownCloud URL that follows the path of the installation. */
const ownPathsPattern = /\/(remote\.php|index\.php|apps|login|dav\/(files|spaces))(\/.*)?$/;
const filesPathPattern = /\/(remote\.php\/webdav|dav\/(files|spaces)\/[^/])/;

/** The folder that is imported. All paths are canonical URL paths on the client's origin. */
export interface Source {
  readonly client: SourceClient;
  readonly rootPath: string;
  readonly root: Properties;
  /** Undefined for a plain WebDAV server. */
  readonly account: Account | undefined;
}

/** An account on a Nextcloud or ownCloud server. */
interface Account {
  readonly product: "nextcloud" | "owncloud";
  /** The path at which the server is installed, such as "" or "/nextcloud". */
  readonly basePath: string;
  /** The user id as a segment. It can differ from the login name, for example with LDAP. */
  readonly userSegment: string;
}

/** An older version of a file, and its path on the source. */
export interface SourceVersion extends Properties {
  readonly path: string;
}

/**
 * Finds the folder to import. `url` is the ordinary URL of a Nextcloud or ownCloud server, or the URL of any WebDAV
 * folder. `folder` is a path below it. Errors: notFound, unauthenticated, denied, unavailable.
 */
export async function findSource(
  client: SourceClient,
  { url, folder }: { readonly url: URL; readonly folder: string },
  signal: AbortSignal,
): Promise<Source> {
  const givenPath = canonicalPath(url.pathname);
  const account = await findAccount(client, givenPath.replace(ownPathsPattern, ""), signal);
  const filesPath =
    account === undefined || filesPathPattern.test(givenPath)
      ? givenPath
      : `${account.basePath}/remote.php/dav/files/${account.userSegment}`;
  // The URL of a folder in the server's web interface has the folder in this parameter.
  const names = `${url.searchParams.get("dir") ?? ""}/${folder}`.split("/").filter((name) => name !== "");
  const rootPath = filesPath + names.map((name) => `/${segmentOf(name)}`).join("");
  const root = await statOf(client, `${rootPath}/`, signal).catch(ignoringKinds("notFound"));
  if (root?.isFolder === true) return { client, rootPath, root, account };
  throw new HoldfastError(
    "notFound",
    `There is no WebDAV folder at ${client.origin}${readablePath(rootPath)}. Check the URL. If the server's settings show a WebDAV URL, try that one.`,
  );
}

async function findAccount(client: SourceClient, basePath: string, signal: AbortSignal): Promise<Account | undefined> {
  // The first request is not retried, so that a mistake in the URL is reported immediately.
  const status = await readJson(client, `${basePath}/status.php`, signal).catch(
    ignoringKinds("notFound", "denied", "unauthenticated", "internal"),
  );
  if (typeof status?.["version"] !== "string" || status["installed"] !== true) return undefined;
  const path = `${basePath}/ocs/v1.php/cloud/user?format=json`;
  const answer = await withSourceRetries(() => readJson(client, path, signal), signal).catch(ignoringKinds("notFound"));
  const { id } = (answer as { readonly ocs?: { readonly data?: { readonly id?: unknown } } })?.ocs?.data ?? {};
  if (typeof id !== "string" || id === "") return undefined;
  const product = parseInt(status["version"], 10) >= nextcloudMajorMin ? "nextcloud" : "owncloud";
  return { product, basePath, userSegment: segmentOf(id) };
}

/** Requests a JSON object once. Returns undefined if the response is anything else. */
export async function readJson(client: SourceClient, path: string, signal: AbortSignal) {
  const response = await client.send({ method: "GET", path, headers: { "OCS-APIRequest": "true" }, signal });
  const pieces: Buffer[] = [];
  let sizeBytes = 0;
  for await (const piece of bodyOf(response)) {
    sizeBytes += piece.length;
    if (sizeBytes > jsonBytesMax) return undefined;
    pieces.push(piece);
  }
  return parseObject(Buffer.concat(pieces).toString());
}

/** Sends one PROPFIND request without retries, and yields the items of its response. */
export async function* propfind(
  client: SourceClient,
  { path, depth }: { readonly path: string; readonly depth: "0" | "1" },
  signal: AbortSignal,
): AsyncGenerator<Described> {
  const headers = { Depth: depth, "Content-Type": "application/xml; charset=utf-8" };
  const response = await client.send({ method: "PROPFIND", path, headers, body: propfindBody, signal });
  if (response.statusCode !== 207) {
    response.destroy();
    throw new FinalError("notFound", "The source did not answer with a WebDAV listing.");
  }
  let count = 0;
  for await (const described of readMultistatus(bodyOf(response))) {
    if (++count > itemsMax) throw new FinalError("tooLarge", "The folder has more items than an account can hold.");
    yield described;
  }
}

/** Returns the current properties of a file or folder. Errors: see `SourceClient.send`. */
export function statOf(client: SourceClient, path: string, signal: AbortSignal): Promise<Properties> {
  return withSourceRetries(async () => {
    let found: Properties | undefined;
    for await (const { properties } of propfind(client, { path, depth: "0" }, signal)) found ??= properties;
    if (found === undefined) throw new FinalError("notFound", "The source did not describe the item.");
    return found;
  }, signal);
}

/**
 * Lists the versions of a file, oldest first. The list is empty if the server keeps no versions. Throws `denied` if this
 * account may not see them.
 */
export async function versionsOf(
  { client, account }: Source,
  { fileId }: Properties,
  signal: AbortSignal,
): Promise<readonly SourceVersion[]> {
  if (account === undefined || !/^\w/.test(fileId)) return [];
  const folderPath =
    account.product === "nextcloud"
      ? `${account.basePath}/remote.php/dav/versions/${account.userSegment}/versions/${segmentOf(fileId)}`
      : `${account.basePath}/remote.php/dav/meta/${segmentOf(fileId)}/v`;
  const list = async (): Promise<SourceVersion[]> => {
    const versions: SourceVersion[] = [];
    for await (const { href, properties } of propfind(client, { path: folderPath, depth: "1" }, signal)) {
      const position = positionOf(href, folderPath);
      if (position.kind !== "child" || properties === undefined || properties.isFolder) continue;
      if (versions.length === versionsListedMax) throw new FinalError("tooLarge", "The file has too many versions.");
      versions.push({ ...properties, path: `${folderPath}/${position.segment}` });
    }
    return versions;
  };
  const versions = (await withSourceRetries(list, signal).catch(ignoringKinds("notFound"))) ?? [];
  return versions.toSorted(
    (a, b) => decodeFileTime(a.modifiedAtMs ?? 0) - decodeFileTime(b.modifiedAtMs ?? 0) || (a.path < b.path ? -1 : 1),
  );
}
