/**
 * Serves the trash below `/remote.php/dav/trashbin/ID/trash`. Items in the trash can have the same name, so each name
 * in a URL ends with ".d" and the entry id.
 */
import { escapeXml, HoldfastError, phrase } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { pathOf } from "../fs/listed-entry.ts";
import { hrefOf, namesOf } from "../webdav/addresses.ts";
import type { DavRequest, LiveProperty, Resource } from "../webdav/dialect.ts";
import { collectionProperties, readPropfind, responderFor, sendMultistatus } from "../webdav/multistatus.ts";
import { isFolder, resourceResponderFor } from "../webdav/properties.ts";
import { depthOf } from "../webdav/propfind.ts";
import { requireRestoreDestination } from "./restore-destination.ts";
import { requireOwnId } from "./user-id.ts";

const trashProperties: readonly LiveProperty<Resource>[] = [
  { name: "oc:permissions", read: () => "GD" },
  { name: "nc:trashbin-filename", read: ({ entry }) => escapeXml(entry.name) },
  { name: "nc:trashbin-deletion-time", read: ({ entry }) => String(entry.trashedAtMs / 1000n) },
  {
    name: "nc:trashbin-original-location",
    read: ({ entry, folderPath = "" }) => escapeXml(pathOf({ entry, folderPath }).slice(1)),
  },
];

/** Serves PROPFIND for the trash or for an item in the trash. Errors: notFound. */
export async function listTrash(request: DavRequest, groups: readonly string[]): Promise<void> {
  const { exchange, files, dialect } = request;
  const asked = await readPropfind(request);
  const top = await trashedEntryAt(request, groups);
  const properties = [...(dialect.properties ?? []), ...trashProperties];
  const respond = await resourceResponderFor({ ...request, dialect: { ...dialect, properties } }, asked);
  const own = hrefOf(exchange, namesOf(exchange.sentPath));
  const describe = (entry: Entry, { at, folderPath }: { readonly at: string; readonly folderPath: string }) => {
    const href = isFolder(entry) ? `${at}/` : at;
    return respond(href, { entry, href, folderPath, ancestors: [] });
  };
  const first =
    top === undefined
      ? (await responderFor(request, asked, collectionProperties))(`${own}/`, undefined)
      : describe(top, { at: own, folderPath: "" });
  async function* pages(): AsyncGenerator<readonly string[]> {
    yield [first];
    if (depthOf(exchange) === 0 || (top !== undefined && !isFolder(top))) return;
    for await (const page of files.trashed.list(top?.entryId))
      yield page.map(({ entry, folderPath }) =>
        describe(entry, { at: `${own}/${encodeURIComponent(entry.name)}.d${entry.entryId}`, folderPath }),
      );
  }
  await sendMultistatus(request, pages());
}

/**
 * Serves a MOVE to the `restore` collection. The item returns to its original location, and the name in the destination
 * is ignored. Errors: notFound, 400.
 */
export async function restoreFromTrash(request: DavRequest, groups: readonly string[]): Promise<void> {
  requireRestoreDestination(request, "trashbin");
  const entry = await trashedEntryAt(request, groups);
  if (entry === undefined) throw new HoldfastError("denied", phrase("Restore one file or folder at a time."));
  await request.files.trashed.restore(entry.entryId);
  request.exchange.response.writeHead(201, { "Content-Length": 0 }).end();
}

/** Serves DELETE, which deletes one item permanently or empties the trash. Errors: notFound, denied. */
export async function deleteFromTrash(request: DavRequest, groups: readonly string[]): Promise<void> {
  const { files, exchange } = request;
  const entry = await trashedEntryAt(request, groups);
  if (entry === undefined) await files.trashed.empty();
  else await files.remove({ id: entry.entryId }, { isPermanent: true, onlyIfTrashed: true });
  exchange.response.writeHead(204).end();
}

/**
 * Returns the trashed entry that the URL refers to, or undefined if the URL refers to the trash itself. Errors:
 * notFound, denied (the URL belongs to another account).
 */
async function trashedEntryAt(
  { files, caller }: DavRequest,
  [user = "", below = ""]: readonly string[],
): Promise<Entry | undefined> {
  requireOwnId(user, caller);
  if (below === "") return undefined;
  const absent = new HoldfastError("notFound", phrase("There is no such file or folder in the trash."));
  const digits = /\.d([1-9][0-9]{0,14})$/.exec(below)?.[1];
  if (digits === undefined) throw absent;
  const { entry, ancestors } = await files.stat({ id: BigInt(digits) });
  const trashedAtMs = [entry, ...ancestors].find((item) => item.trashedAtMs !== 0n)?.trashedAtMs;
  if (trashedAtMs === undefined || !`/${below.normalize("NFC")}`.endsWith(`/${entry.name}.d${digits}`)) throw absent;
  return { ...entry, trashedAtMs };
}
