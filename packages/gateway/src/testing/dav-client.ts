import { once } from "node:events";
import { request as httpRequest, type ClientRequest, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import { text as readText } from "node:stream/consumers";
import type { AppPasswordRequest } from "../auth/app-passwords.ts";
import type { Caller } from "../fs/caller.ts";
import { parseXml } from "../http/xml-parser.ts";
import { childOf, childrenOf, contentXmlOf, isNamed, textOf } from "../webdav/xml.ts";
import { newName, newPerson } from "./access-table/scene.ts";
import type { HttpGateway } from "./http-gateway.ts";

export interface DavAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

type Headers = Readonly<Record<string, string>>;

/** A `response` element of a multistatus response. Properties are keyed by their names without a namespace. */
export interface Listed {
  readonly href: string;
  /** The content of each property with status 200, as XML. */
  readonly values: Readonly<Record<string, string>>;
  readonly statuses: Readonly<Record<string, number>>;
}

/** Sends WebDAV requests with an app password. Paths are sent exactly as given. */
export class DavClient {
  readonly edge: HttpGateway;
  readonly caller: Caller;
  readonly password: string;
  /** The headers that are sent with every request. */
  readonly headers: Record<string, string>;

  /** Creates a client for `owner`, or for a new account by default. */
  static async create(edge: HttpGateway, owner?: Caller, limits: Partial<AppPasswordRequest> = {}): Promise<DavClient> {
    const caller = owner ?? (await newPerson(edge)).caller;
    const request = { name: newName(), isReadOnly: false, folderId: 0n, lifetimeMs: 0n, ...limits };
    return new DavClient(edge, caller, await edge.gateway.appPasswords.create(caller, request, edge.scope()));
  }

  private constructor(edge: HttpGateway, caller: Caller, password: string) {
    [this.edge, this.caller, this.password] = [edge, caller, password];
    this.headers = { Authorization: basic(caller.email, password) };
  }

  /** Returns the account's files, as their owner sees them in the web app. */
  files() {
    return this.edge.gateway.files(this.caller, this.edge.scope());
  }

  /** Begins a request. */
  open(method: string, path: string, headers: Headers = {}): ClientRequest {
    return httpRequest({
      port: this.edge.port,
      host: "127.0.0.1",
      method,
      path,
      headers: { ...this.headers, ...headers },
    });
  }

  async send(method: string, path: string, headers: Headers = {}, body?: string | Uint8Array): Promise<DavAnswer> {
    const isChunked = "Transfer-Encoding" in headers;
    const length = isChunked ? {} : { "Content-Length": String(Buffer.byteLength(body ?? "")) };
    return answerTo(this.open(method, path, { ...length, ...headers }).end(body));
  }

  async status(method: string, path: string, headers: Headers = {}, body?: string | Uint8Array): Promise<number> {
    return (await this.send(method, path, headers, body)).status;
  }

  async read(path: string): Promise<string | undefined> {
    const { status, text } = await this.send("GET", path);
    return status === 404 ? undefined : text;
  }

  /**
   * Sends PROPFIND with Depth 1. `inner` is the content of the `propfind` element. Without it, the request has no body.
   */
  async list(path: string, inner?: string, headers: Headers = {}): Promise<Listed[]> {
    const body = inner && `<propfind xmlns="DAV:">${inner}</propfind>`;
    return listedIn(await this.send("PROPFIND", path, { Depth: "1", ...headers }, body));
  }

  /** Acquires an exclusive lock. The result's `If` header presents the lock token. */
  async lock(
    path: string,
    headers: Headers = {},
  ): Promise<DavAnswer & { readonly token: string; readonly If: string }> {
    const body = '<lockinfo xmlns="DAV:"><lockscope><exclusive/></lockscope><locktype><write/></locktype></lockinfo>';
    const answer = await this.send("LOCK", path, headers, body);
    const token = String(answer.headers["lock-token"]);
    return { ...answer, token, If: `(${token})` };
  }
}

/** The value of an `Authorization` header. */
export function basic(name: string, password: string): string {
  return `Basic ${Buffer.from(`${name}:${password}`).toString("base64")}`;
}

/** Waits for the whole answer to a request. */
export async function answerTo(request: ClientRequest): Promise<DavAnswer> {
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return { status: response.statusCode ?? 0, headers: response.headers, text: await readText(response) };
}

/** Parses a short multistatus response. Throws if the response has another status or is not well-formed. */
export function listedIn({ status, text }: DavAnswer): Listed[] {
  if (status !== 207) throw new Error(`${status} instead of 207: ${text}`);
  return childrenOf(parseXml(Buffer.from(text))).map((response) => {
    const [values, statuses]: [Record<string, string>, Record<string, number>] = [{}, {}];
    for (const part of childrenOf(response).filter((child) => isNamed(child, "propstat")))
      for (const property of childrenOf(childOf(part, "prop"))) {
        statuses[property.name] = Number(textOf(childOf(part, "status")).split(" ")[1]);
        if (statuses[property.name] === 200) values[property.name] = contentXmlOf(property).replaceAll("&quot;", '"');
      }
    return { href: textOf(childOf(response, "href")), values, statuses };
  });
}
