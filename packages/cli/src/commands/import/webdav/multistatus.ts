/** Builds the body of a PROPFIND request, and parses its response while it arrives (RFC 4918, section 9.1). */
import { keptModifiedAtMs } from "@holdfast/base";
import { SaxesParser } from "saxes";
import { FinalError } from "../../../transfer/retry.ts";
import { TemporaryError } from "./source-client.ts";

const prefixes = new Map([
  ["DAV:", "d"],
  ["http://owncloud.org/ns", "oc"],
  ["http://nextcloud.org/ns", "nc"],
]);

const propertyNames = [
  "d:resourcetype",
  "d:getcontentlength",
  "d:getlastmodified",
  "d:getetag",
  "oc:fileid",
  "oc:permissions",
  "oc:checksums",
  "oc:favorite",
  "oc:share-types",
  "oc:comments-count",
  "oc:tags",
  "nc:system-tags",
  "nc:is-encrypted",
  "nc:mount-type",
  "nc:version-label",
] as const;

const namespaces = [...prefixes].map(([uri, prefix]) => `xmlns:${prefix}="${uri}"`).join(" ");

/** Asks for everything that `Properties` contains. A server reports the properties that it lacks as missing. */
export const propfindBody = `<?xml version="1.0" encoding="utf-8"?><d:propfind ${namespaces}><d:prop>${propertyNames.map((name) => `<${name}/>`).join("")}</d:prop></d:propfind>`;

/** These limits apply to the description of a single item, and bound the memory that a server can make us use. */
const responseBytesMax = 1024 * 1024;
const depthMax = 32;

/** Infinite Scale describes a file with the status 425 while it is still processing the upload. */
const usableStatus = /\s(200|425)\b/;

/** What the source says about a file, a folder or an older version. Texts are empty if the source has no value. */
export interface Properties {
  readonly isFolder: boolean;
  readonly sizeBytes: number;
  readonly modifiedAtMs: number | undefined;
  readonly etag: string;
  readonly fileId: string;
  /** Letters such as "S" (shared with the account) and "M" (on a mounted storage). */
  readonly permissions: string;
  readonly mountType: string;
  /** Such as "SHA1:2fd4e1c6... MD5:9e107d9d...". */
  readonly checksums: string;
  readonly isFavourite: boolean;
  readonly isEncrypted: boolean;
  readonly shareTypes: readonly string[];
  readonly commentCount: number;
  readonly tags: readonly string[];
  readonly versionLabel: string;
}

/** One item of a listing. `properties` is undefined if the server named the item but could not describe it. */
export interface Described {
  readonly href: string;
  readonly properties: Properties | undefined;
}

interface Element {
  readonly name: string;
  readonly children: Element[];
  text: string;
}

/**
 * Yields the items of a `multistatus` document. Throws `TemporaryError` if the document ends early, so that part of a
 * folder is never mistaken for all of it. Throws `FinalError` if it is invalid or exceeds a limit.
 */
export async function* readMultistatus(body: AsyncIterable<Uint8Array>): AsyncGenerator<Described> {
  const parser = new SaxesParser({ xmlns: true });
  const open: Element[] = [];
  const finished: Element[] = [];
  let isComplete = false;
  parser.on("error", ({ message }) => refuse(message.slice(0, 200)));
  parser.on("doctype", () => refuse("it has a DOCTYPE"));
  parser.on("opentag", ({ uri, local }) => {
    const element: Element = { name: `${prefixes.get(uri) ?? ""}:${local}`, children: [], text: "" };
    if (open.length === 0 && element.name !== "d:multistatus") refuse("it is not a WebDAV listing");
    if (open.length === depthMax) refuse("it is nested too deeply");
    // The root keeps neither children nor text, so that memory does not grow with the size of the folder.
    if (open.length > 1) open.at(-1)?.children.push(element);
    open.push(element);
  });
  const addText = (text: string): void => {
    const element = open.at(-1);
    if (element !== undefined && open.length > 1) element.text += text;
  };
  parser.on("text", addText);
  parser.on("cdata", addText);
  parser.on("closetag", () => {
    const element = open.pop();
    if (element?.name === "d:response" && open.length === 1) finished.push(element);
    isComplete = open.length === 0;
  });
  const decoder = new TextDecoder();
  let unfinishedBytes = 0;
  for await (const piece of body) {
    parser.write(decoder.decode(piece, { stream: true }));
    unfinishedBytes = finished.length > 0 ? 0 : unfinishedBytes + piece.length;
    if (unfinishedBytes > responseBytesMax) refuse("the description of one item is too long");
    yield* finished.splice(0).map(describe);
  }
  if (!isComplete) throw new TemporaryError("The source sent an incomplete listing.");
}

function refuse(reason: string): never {
  throw new FinalError("internal", `The source sent an invalid listing (${reason}).`);
}

function childrenNamed(element: Element | undefined, name: string): readonly Element[] {
  return element?.children.filter((child) => child.name === name) ?? [];
}

function describe(response: Element): Described {
  const found = childrenNamed(response, "d:propstat")
    .filter((propstat) => usableStatus.test(childrenNamed(propstat, "d:status")[0]?.text ?? ""))
    .flatMap((propstat) => childrenNamed(propstat, "d:prop"))
    .flatMap(({ children }) => children);
  const href = childrenNamed(response, "d:href")[0]?.text.trim() ?? "";
  return { href, properties: found.length === 0 ? undefined : propertiesOf(found) };
}

function propertiesOf(found: readonly Element[]): Properties | undefined {
  type Name = (typeof propertyNames)[number];
  const named = (name: Name) => found.find((element) => element.name === name);
  const text = (name: Name): string => named(name)?.text.trim() ?? "";
  const texts = (name: Name): string[] =>
    [text(name), ...(named(name)?.children ?? []).map((child) => child.text.trim())].filter((one) => one !== "");
  const isSet = (name: Name): boolean => ["1", "true"].includes(text(name));
  const isFolder = childrenNamed(named("d:resourcetype"), "d:collection").length > 0;
  const sizeBytes = isFolder ? 0 : Number(text("d:getcontentlength"));
  if (!Number.isSafeInteger(sizeBytes) || sizeBytes < 0) return undefined;
  const modifiedAtMs = Date.parse(text("d:getlastmodified"));
  return {
    isFolder,
    sizeBytes,
    modifiedAtMs: Number.isNaN(modifiedAtMs) ? undefined : keptModifiedAtMs(modifiedAtMs),
    etag: bareEtag(text("d:getetag")),
    fileId: text("oc:fileid"),
    permissions: text("oc:permissions"),
    mountType: text("nc:mount-type"),
    checksums: texts("oc:checksums").join(" "),
    isFavourite: isSet("oc:favorite"),
    isEncrypted: isSet("nc:is-encrypted"),
    shareTypes: texts("oc:share-types"),
    commentCount: Number(text("oc:comments-count")) || 0,
    tags: [...texts("oc:tags"), ...texts("nc:system-tags")],
    versionLabel: text("nc:version-label"),
  };
}

/** Removes the quotes and the weak marker of an ETag, which servers add inconsistently. */
export function bareEtag(etag: string): string {
  return etag.replace(/^W\//, "").replaceAll('"', "");
}
