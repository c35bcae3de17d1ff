/** The live properties of files and folders. Sources: RFC 4918 section 15, RFC 4331. */
import { escapeXml } from "@holdfast/base";
import { EntryKind, type Entry } from "@holdfast/proto/model/v1/model";
import { contentTypeOf } from "../http/headers/content-type.ts";
import { httpDateOf, isoDateTimeOf } from "../http/headers/date-text.ts";
import { parentPathOf } from "./addresses.ts";
import type { DavRequest, Dialect, LiveProperty, Place, Resource } from "./dialect.ts";
import { isExplorer } from "./explorer.ts";
import { lockDiscovery, supportedLock } from "./lock-discovery.ts";
import { responderFor, tagsOf, type Asked, type Responder } from "./multistatus.ts";

/** Whether an entry is a folder, which WebDAV calls a collection. */
export function isFolder({ kind }: Entry): boolean {
  return kind === EntryKind.FOLDER;
}

/** Combines an entry with its place to form a WebDAV resource. */
export function resourceAt(
  { href, path }: Pick<Place, "href" | "path">,
  { entry, ancestors }: Pick<Resource, "entry" | "ancestors">,
): Resource {
  const folderPath = path === "/" ? undefined : parentPathOf(path);
  return { entry, ancestors, href: isFolder(entry) ? `${href}/` : href, folderPath };
}

/** Returns the quoted ETag, which is the same in headers and listings. */
export function etagOf({ tag }: Pick<Entry, "tag">): string {
  return `"${tag}"`;
}

const inAllprop = (name: string, read: (entry: Entry) => string | undefined): LiveProperty<Resource> => ({
  name,
  isInAllprop: true,
  read: ({ entry }) => read(entry),
});

const essential = [
  inAllprop("d:resourcetype", (entry) => (isFolder(entry) ? "<d:collection/>" : "")),
  inAllprop("d:getcontentlength", (entry) => (isFolder(entry) ? undefined : String(entry.sizeBytes))),
  inAllprop("d:getlastmodified", ({ modifiedAtMs }) => httpDateOf(modifiedAtMs)),
  inAllprop("d:creationdate", ({ birthAtMs, createdAtMs }) => `${isoDateTimeOf(birthAtMs ?? createdAtMs)}Z`),
  inAllprop("d:getetag", (entry) => (entry.tag === "" ? undefined : etagOf(entry))),
];

const standard: readonly LiveProperty<Resource>[] = [
  ...essential,
  inAllprop("d:getcontenttype", (entry) => (isFolder(entry) ? undefined : contentTypeOf(entry.name))),
  inAllprop("d:displayname", ({ name }) => (name === "" ? undefined : escapeXml(name))),
  lockDiscovery,
  supportedLock,
  { name: "w:Win32LastModifiedTime", read: ({ entry }) => httpDateOf(entry.modifiedAtMs) },
  { name: "w:Win32CreationTime", read: ({ entry }) => httpDateOf(entry.birthAtMs ?? entry.createdAtMs) },
  {
    name: "d:quota-used-bytes",
    async prepare({ usage }) {
      const { usedBytes } = await usage();
      return ({ entry, folderPath }) =>
        isFolder(entry) ? String(folderPath === undefined ? usedBytes : entry.treeBytes) : undefined;
    },
  },
  {
    name: "d:quota-available-bytes",
    async prepare({ usage, caller }) {
      const free = String((await usage()).freeBytes);
      // Report the free space only for the caller's own folders, so that collaborators do not learn the owner's quota.
      return ({ entry }) => (isFolder(entry) && entry.ownerId === caller.userId ? free : undefined);
    },
  },
];

/** Returns the live properties of WebDAV, followed by those of a dialect. */
export function livePropertiesOf({ properties = [] }: Dialect): readonly LiveProperty<Resource>[] {
  return [...standard, ...properties];
}

/**
 * Whether to send only the essential properties. This applies to Windows Explorer, which accepts at most 1,000,000
 * bytes for a listing.
 */
function wantsFew({ exchange }: DavRequest, { kind }: Asked): boolean {
  return kind === "default" && isExplorer(exchange);
}

/** Whether an answer needs `Resource.deadProperties`. */
export function wantsDeadProperties(request: DavRequest, asked: Asked): boolean {
  if (asked.kind !== "prop") return !wantsFew(request, asked);
  const { dialect } = request;
  const live = new Set(livePropertiesOf(dialect).map(({ name }) => name));
  return asked.names.some((name) => !live.has(tagsOf(name, dialect.namespaces).head));
}

/** Returns the responder that writes the `response` element of a file or folder. */
export function resourceResponderFor(request: DavRequest, asked: Asked): Promise<Responder<Resource>> {
  if (wantsFew(request, asked)) return responderFor(request, asked, essential);
  // If a request has no body, omit `supportedlock`. It is the same for every entry, and is longer than all the other
  // properties together.
  const live = livePropertiesOf(request.dialect).filter(
    (property) => property !== supportedLock || asked.kind !== "default",
  );
  return responderFor(request, asked, live, ({ deadProperties }) => deadProperties);
}
