/**
 * Defines the properties that Nextcloud and ownCloud add to WebDAV. If a property has no value, it is reported with
 * status 404 instead of as an empty element.
 */
import { decodeFileTime, HoldfastError, phrase, sharedWithMeId, teamFoldersId } from "@holdfast/base";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { clusterPartOf } from "../http/headers/conditional.ts";
import { contentTypeOf } from "../http/headers/content-type.ts";
import { httpDateOf } from "../http/headers/date-text.ts";
import { escapeXml } from "../http/xml-text.ts";
import type { LiveProperty, Resource } from "../webdav/dialect.ts";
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

/**
 * Returns the URL of a folder in the web app. For a file, it returns the URL of the folder that contains the file.
 * `address` is the web app's URL with a trailing slash.
 */
export function pageAddressOf(entry: Entry, address: string): string {
  const folderId = isFolder(entry) ? entry.entryId : entry.parentId;
  if (folderId === BigInt(teamFoldersId)) return `${address}teams`;
  return folderId === BigInt(sharedWithMeId) ? `${address}shared` : `${address}f/${folderId}`;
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

/** The live properties that all sync clients use. */
export const fileProperties: readonly LiveProperty<Resource>[] = [
  inAllprop(ofEntry("oc:id", ({ entryId }) => globalIdOf(entryId))),
  inAllprop(ofEntry("oc:fileid", ({ entryId }) => String(entryId))),
  inAllprop(ofEntry("oc:size", (entry) => String(isFolder(entry) ? entry.treeBytes : entry.sizeBytes))),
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
  {
    name: "oc:owner-display-name",
    async prepare({ caller }) {
      const email = escapeXml(caller.email);
      return ({ entry }) => (entry.ownerId === caller.userId ? email : undefined);
    },
  },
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
