/**
 * Imitates the requests and the strict parsers of the Nextcloud and ownCloud apps. It is based on their source code;
 * the apps themselves were not run.
 */
import { assert, encodeUtf8, must } from "@holdfast/base";
import { parseXml, type XmlElement } from "../http/xml-parser.ts";
import { childOf, childrenOf, textOf } from "../webdav/xml.ts";
import type { SyncAccount } from "./sync-account.ts";

/** The user agent that each app sends when it starts the login flow. */
export const userAgents = {
  android: "Mozilla/5.0 (Android) Nextcloud-android/3.34.1",
  ios: "Mozilla/5.0 (iOS) Nextcloud-iOS/7.2.0",
  desktop: "adas-laptop (Desktop Client - Linux)",
  ownCloudAndroid: "Mozilla/5.0 (Android) ownCloud-android/4.8.3",
} as const;

/** The namespace declarations for the root element of a request body. */
export const namespaces = 'xmlns:d="DAV:" xmlns:oc="http://owncloud.org/ns" xmlns:nc="http://nextcloud.org/ns"';

/** The file properties that both phone apps request, including some that Holdfast does not support. */
export const phoneProperties = `<d:prop>${(
  "d:displayname d:getcontenttype d:resourcetype d:getcontentlength d:getlastmodified d:creationdate d:getetag " +
  "d:quota-used-bytes d:quota-available-bytes oc:permissions oc:fileid oc:id oc:size oc:favorite oc:share-types oc:owner-id " +
  "oc:owner-display-name oc:comments-unread nc:is-encrypted nc:mount-type nc:has-preview nc:note nc:sharees nc:lock " +
  "nc:rich-workspace nc:creation_time nc:upload_time nc:system-tags nc:metadata-photos-size nc:hidden " +
  "nc:trashbin-filename nc:trashbin-original-location nc:trashbin-deletion-time"
).replaceAll(/\S+/g, "<$&/>")}<share-permissions xmlns="http://open-collaboration-services.org/ns"/></d:prop>`;

/** A `response` element, with its URL and the text of each property by its prefixed name. */
export type Listed = { readonly href: string } & Readonly<Record<string, string | undefined>>;

/** The Android app parses these properties as numbers, and fails to load the whole folder if one is not a number. */
const numbers = /^(d:getcontentlength|d:quota.*|oc:fileid|oc:size|oc:favorite|nc:.*_time|nc:trashbin-deletion-time)$/;

/** Parses a multistatus response, and throws if either of the two phone apps could not handle it. */
export async function readAsPhone(response: Response): Promise<readonly Listed[]> {
  const text = await response.text();
  assert(response.status === 207, `a listing is 207, not ${response.status} ${text}`);
  const root = must(parseXml(encodeUtf8(text)), "it has a body");
  assert(root.prefix === "d", "iOS reads only the prefix d");
  return childrenOf(root).map((element) => {
    const first = childOf(element, "propstat");
    assert(textOf(childOf(first, "status")).includes(" 200 "), "iOS reads only the first propstat");
    const href = textOf(childOf(element, "href"));
    assert(href.startsWith("/remote.php/dav/") && !href.includes("%40"), "Android finds its own address in href");
    return { ...Object.fromEntries(childrenOf(childOf(first, "prop")).map(propertyOf)), href };
  });
}

function propertyOf(element: XmlElement): readonly [string, string] {
  const name = `${element.prefix}:${element.name}`;
  const parts = childrenOf(element).map((child) => `${child.prefix === "" ? "" : ":"}${child.name}=${textOf(child)}`);
  const value = parts.length > 0 ? parts.join(" ") : textOf(element);
  assert(value !== "" || name === "d:resourcetype", `Android takes no empty ${name}`);
  assert(!numbers.test(name) || /^[0-9]+$/.test(value), `${name} is a whole number`);
  return [name, value];
}

/** Sends PROPFIND as the phone apps do. */
export async function listAsPhone(account: SyncAccount, path: string, depth = 1): Promise<readonly Listed[]> {
  const body = `<?xml version="1.0" encoding="UTF-8"?><d:propfind ${namespaces}>${phoneProperties}</d:propfind>`;
  return readAsPhone(await account.send("PROPFIND", path, { body, headers: { Depth: String(depth) } }));
}

/** The `ocs` object of a JSON response. */
export interface OcsAnswer<Data> {
  readonly meta: { readonly status: string; readonly statuscode: number; readonly message: string };
  readonly data: Data;
}

/**
 * Calls a path below `/ocs/v2.php` as the iOS app does, requesting JSON with `Accept` and sending parameters as a form.
 */
export async function callOcs<Data = Record<string, unknown>>(
  account: SyncAccount,
  line: string,
  form?: Readonly<Record<string, string>>,
): Promise<OcsAnswer<Data>> {
  const [method = "", path] = line.split(" ");
  const headers = { Accept: "application/json", "OCS-APIRequest": "true" };
  const body = form === undefined ? {} : { body: String(new URLSearchParams(form)) };
  const response = await account.send(method, `/ocs/v2.php/${path}`, { headers, ...body });
  return ((await response.json()) as { ocs: OcsAnswer<Data> }).ocs;
}
