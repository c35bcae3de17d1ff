/**
 * Defines the properties that Nextcloud and ownCloud add to WebDAV. If a property has no value, it is reported with
 * status 404 instead of as an empty element.
 */
import {
  decodeFileTime,
  escapeXml,
  HoldfastError,
  itemPath,
  phrase,
  sharedWithMeId,
  sharedWithMeName,
  teamFoldersId,
  teamFoldersName,
} from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { isLimitedToFolder } from "../fs/caller.ts";
import { Requester } from "../fs/requester.ts";
import { clusterPartOf } from "../http/headers/conditional.ts";
import { contentTypeOf } from "../http/headers/content-type.ts";
import { httpDateOf } from "../http/headers/date-text.ts";
import { namesOf } from "../webdav/addresses.ts";
import type { DavRequest, LiveProperty, Resource, ValueOf } from "../webdav/dialect.ts";
import { isFolder } from "../webdav/properties.ts";
import { checksumsProperty } from "./checksums.ts";
import { modifiedAtMsFor } from "./clients.ts";
import { preparePermissionLetters } from "./permissions.ts";
import { appUserIdOf } from "./user-id.ts";

/**
 * Returns the id that an app uses to track a file across renames. It consists of the entry id, "oc" and a server name.
 */
export function globalIdOf(entryId: bigint): string {
  return `${String(entryId).padStart(8, "0")}ocholdfast`;
}

/** Parses the entry id in a value of `oc:fileid` or `oc:id`. Errors: notFound. */
export function entryIdOf(text: string): bigint {
  const digits = /^0*([1-9][0-9]{0,14})(?:oc\w*)?$/.exec(text)?.[1];
  if (digits === undefined) throw new HoldfastError("notFound", phrase("There is no file with this id."));
  return BigInt(digits);
}

/** Returns the URL that opens an item in the web app. `address` is the web app's URL with a trailing slash. */
export function pageAddressOf({ entryId }: Pick<Entry, "entryId">, address: string): string {
  if (entryId === BigInt(teamFoldersId)) return `${address}teams`;
  return address + (entryId === BigInt(sharedWithMeId) ? "shared" : itemPath(entryId));
}

/** Returns how many bytes an app downloads to sync an item. For the root folder, this includes the shared items. */
function syncedBytesOf(entry: Entry): bigint {
  return isFolder(entry) ? entry.treeBytes + (entry.receivedBytes ?? 0n) : entry.sizeBytes;
}

/** Returns an entry's media type as apps expect it. The type has no parameters, and folders have a special type. */
export function appContentTypeOf(entry: Entry): string {
  return isFolder(entry) ? "httpd/unix-directory" : contentTypeOf(entry.name).replace(/;.*/, "");
}

const secondsOf = (atMs: bigint): string => String(Math.floor(decodeFileTime(atMs) / 1000));

function ofEntry(name: string, read: (entry: Entry) => string | undefined): LiveProperty<Resource> {
  return { name, read: ({ entry }) => read(entry) };
}

/** Includes a property in `allprop`, because the Android app asks for all properties of a file without naming them. */
function inAllprop(property: LiveProperty<Resource>): LiveProperty<Resource> {
  return { ...property, isInAllprop: true };
}

/** The names of other owners need a query, so they are only reported for paths in the virtual folders. */
async function prepareOwnerNames({ caller, masters, exchange }: DavRequest): Promise<ValueOf<Resource>> {
  const nameById = new Map([[caller.userId, caller.email]]);
  const isInShares = namesOf(exchange.sentPath).some((name) => name === sharedWithMeName || name === teamFoldersName);
  if (isInShares && !isLimitedToFolder(caller.access) && caller.access.atMs === undefined) {
    const { shares } = await new Requester(masters, caller, exchange.scope).query("listSharedWithMe", {});
    for (const { owner } of shares) if (owner !== undefined) nameById.set(owner.id, owner.name || owner.email);
  }
  return ({ entry }) => escapeXml(nameById.get(entry.ownerId) ?? "") || undefined;
}

/** The live properties that all sync clients use. */
export const fileProperties: readonly LiveProperty<Resource>[] = [
  inAllprop(ofEntry("oc:id", ({ entryId }) => globalIdOf(entryId))),
  inAllprop(ofEntry("oc:fileid", ({ entryId }) => String(entryId))),
  inAllprop(ofEntry("oc:size", (entry) => String(syncedBytesOf(entry)))),
  inAllprop({ name: "oc:permissions", prepare: preparePermissionLetters }),
  inAllprop({
    name: "d:getlastmodified",
    async prepare({ exchange }) {
      const shown = modifiedAtMsFor(exchange.request);
      return ({ entry }) => httpDateOf(shown(entry.modifiedAtMs));
    },
  }),
  {
    // When the data fingerprint changes, desktop clients upload any files that are missing from the server, instead of
    // deleting the local copies. A client can detect the change only if it has saved an earlier fingerprint.
    name: "oc:data-fingerprint",
    async prepare({ usage }) {
      const { idFloor = 0n } = await usage();
      return ({ entry }) => (isFolder(entry) ? `${idFloor}${clusterPartOf(entry.tag)}` : undefined);
    },
  },
  checksumsProperty,
  ofEntry("oc:owner-id", ({ ownerId }) => appUserIdOf({ userId: ownerId })),
  { name: "oc:owner-display-name", prepare: prepareOwnerNames },
  {
    name: "oc:privatelink",
    async prepare({ exchange }) {
      const address = escapeXml(exchange.info.webAppUrl);
      return ({ entry }) => pageAddressOf(entry, address);
    },
  },
  ofEntry("nc:creation_time", ({ birthAtMs, createdAtMs }) => secondsOf(birthAtMs ?? createdAtMs)),
  ofEntry("nc:upload_time", ({ arrivedAtMs }) => secondsOf(arrivedAtMs)),
  ofEntry("nc:is-encrypted", () => "0"),
];
