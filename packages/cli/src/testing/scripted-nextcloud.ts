import { hash } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";

/** The credentials that the server accepts. As with LDAP, the login name is not the user id. */
export const sourceAccount = { login: "ada", password: "pässword 1", id: "4f2a b" } as const;

/** A file, or a folder if it has no content. */
export interface ScriptedItem {
  readonly content?: string | Buffer;
  /** In seconds since 1970. */
  readonly second?: number;
  /** Additional properties as XML, such as `<oc:favorite>1</oc:favorite>`. */
  readonly properties?: string;
  readonly versions?: readonly ScriptedItem[];
}

/** Sees a request before the server does, and returns true if it has answered the request. */
export type Interceptor = (request: IncomingMessage, response: ServerResponse) => boolean | Promise<boolean>;

const statuses = {
  nextcloud: { installed: true, version: "24.0.5.1", productname: "Nextcloud" },
  infiniteScale: { installed: true, version: "10.11.0.0", productname: "Infinite Scale" },
};

const encoded = (path: string): string => path.split("/").map(encodeURIComponent).join("/");
const etagOf = ({ content = "", second }: ScriptedItem): string => `"${hash("md5", content)}${second ?? ""}"`;
const fileIdOf = (path: string): string => String(parseInt(hash("md5", path).slice(0, 8), 16));

/** Describes one item of a listing in the form that Nextcloud uses. */
export function responseXml(href: string, item: ScriptedItem, fileId = ""): string {
  const { content, second = 1_500_000_000, properties = "" } = item;
  const kind =
    content === undefined
      ? "<d:resourcetype><d:collection/></d:resourcetype>"
      : `<d:resourcetype/><d:getcontentlength>${Buffer.byteLength(content)}</d:getcontentlength>`;
  const found = `${kind}<d:getlastmodified>${new Date(second * 1000).toUTCString()}</d:getlastmodified><d:getetag>${etagOf(item).replaceAll('"', "&quot;")}</d:getetag><oc:fileid>${fileId}</oc:fileid>${properties}`;
  const missing =
    "<d:propstat><d:prop><oc:checksums/><nc:system-tags/></d:prop><d:status>HTTP/1.1 404 Not Found</d:status></d:propstat>";
  return `<d:response><d:href>${href}</d:href><d:propstat><d:prop>${found}</d:prop><d:status>HTTP/1.1 200 OK</d:status></d:propstat>${missing}</d:response>`;
}

/** Wraps the items of a listing in a document. */
export function listingXml(responses: readonly string[]): string {
  return `<?xml version="1.0"?>\n<d:multistatus xmlns:d="DAV:" xmlns:s="http://sabredav.org/ns" xmlns:oc="http://owncloud.org/ns" xmlns:nc="http://nextcloud.org/ns">${responses.join("")}</d:multistatus>\n`;
}

/**
 * A read-only server for the tests of imports, installed below "/cloud". Its answers have the form of those of
 * Nextcloud 24. As Infinite Scale, it has the paths that the source code of that server defines.
 */
export class ScriptedNextcloud {
  /** The URL path of the account's files. */
  readonly root = encoded(`/cloud/remote.php/dav/files/${sourceAccount.id}`);
  /** The items by their paths, such as "/Photos/a.jpg". Every folder needs its own item. */
  readonly items: Map<string, ScriptedItem>;
  /** The method and the URL of every request so far. */
  readonly requests: string[] = [];
  intercept: Interceptor = () => false;
  readonly #product: keyof typeof statuses;
  readonly #server = createServer((request, response) => void this.#serve(request, response));

  constructor(items: Readonly<Record<string, ScriptedItem>>, product: keyof typeof statuses = "nextcloud") {
    this.items = new Map([["", {}], ...Object.entries(items)]);
    this.#product = product;
  }

  /** The URL that a user would open in a browser. */
  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/cloud`;
  }

  async start(): Promise<this> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return this;
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = "", headers } = request.resume();
    this.requests.push(`${method} ${url}`);
    if (await this.intercept(request, response)) return;
    const json = (value: unknown): void => void response.end(JSON.stringify(value));
    if (url === "/cloud/status.php") return json(statuses[this.#product]);
    const pair = Buffer.from(`${sourceAccount.login}:${sourceAccount.password}`).toString("base64");
    if (headers.authorization !== `Basic ${pair}`) return void response.writeHead(401).end();
    if (url === "/cloud/ocs/v1.php/cloud/user?format=json") return json({ ocs: { data: { id: sourceAccount.id } } });
    const path = url.replace(/\/$/, "");
    const listed = this.#listing(path);
    const [, item] = listed[0] ?? [];
    if (item === undefined) return void response.writeHead(404).end();
    if (method === "PROPFIND") {
      const responses = listed.slice(0, headers["depth"] === "0" ? 1 : undefined).map((one) => responseXml(...one));
      return void response.writeHead(207).end(listingXml(responses));
    }
    const content = Buffer.from(item.content ?? "");
    const start = Number(/\d+/.exec(headers.range ?? "")?.[0] ?? 0);
    const range = start === 0 ? {} : { "Content-Range": `bytes ${start}-${content.length - 1}/${content.length}` };
    response.writeHead(start === 0 ? 200 : 206, { ETag: etagOf(item), ...range }).end(content.subarray(start));
  }

  /** Returns the item at a URL path, followed by its children. */
  #listing(urlPath: string): readonly Parameters<typeof responseXml>[] {
    const all = [...this.items].flatMap(([path, item]): Parameters<typeof responseXml>[] => {
      const versionsPath =
        this.#product === "nextcloud"
          ? encoded(`/cloud/remote.php/dav/versions/${sourceAccount.id}/versions/${fileIdOf(path)}`)
          : `/cloud/remote.php/dav/meta/${fileIdOf(path)}/v`;
      return [
        [this.root + encoded(path), item, fileIdOf(path)],
        [versionsPath, {}],
        ...(item.versions ?? []).map((version): [string, ScriptedItem] => [
          `${versionsPath}/${version.second}`,
          version,
        ]),
      ];
    });
    const children = all.filter(([href]) => href.slice(0, href.lastIndexOf("/")) === urlPath);
    return [...all.filter(([href]) => href === urlPath), ...children];
  }
}
