import { randomBytes } from "node:crypto";
import { assert } from "@holdfast/base";
import { Role } from "@holdfast/proto/model/v1/model";
import type { AppPasswordRequest } from "../auth/app-passwords.ts";
import type { FileSystem } from "../fs/file-system.ts";
import type { Caller } from "../fs/caller.ts";
import { appUserIdOf } from "../sync/user-id.ts";
import { apiOf } from "./calls.ts";
import { ada, type HttpGateway } from "./http-gateway.ts";

interface SentOptions {
  readonly headers?: Record<string, string>;
  readonly body?: string | Uint8Array<ArrayBuffer>;
  /** Default: that of the first gateway. */
  readonly origin?: string;
}

/** An account with an app password, as a sync app has it. */
export class SyncAccount {
  readonly #edge: HttpGateway;
  /** Its session. */
  readonly caller: Caller;
  readonly password: string;

  constructor(edge: HttpGateway, caller: Caller, password: string) {
    this.#edge = edge;
    this.caller = caller;
    this.password = password;
  }

  /** Makes an empty account. */
  static async create(edge: HttpGateway): Promise<SyncAccount> {
    const account = { email: `a+${randomBytes(6).toString("hex")}@example.org`, password: ada.password };
    await apiOf(edge.gateway, edge.caller, edge.scope()).createUser({ ...account, isForced: true });
    const { caller } = await edge.signIn(account);
    return new SyncAccount(edge, caller, "").withPassword({});
  }

  /** The same account with another app password. */
  async withPassword(limits: Partial<AppPasswordRequest>): Promise<SyncAccount> {
    const request = {
      isReadOnly: false,
      folderId: 0n,
      lifetimeMs: 0n,
      name: randomBytes(4).toString("hex"),
      ...limits,
    };
    const password = await this.#edge.gateway.appPasswords.create(this.caller, request, this.#edge.scope());
    return new SyncAccount(this.#edge, this.caller, password);
  }

  get id(): string {
    return appUserIdOf(this.caller);
  }

  /** The path of its files, without a slash at the end. */
  get root(): string {
    return `/remote.php/dav/files/${this.id}`;
  }

  get api(): ReturnType<typeof apiOf> {
    return apiOf(this.#edge.gateway, this.caller, this.#edge.scope());
  }

  get files(): FileSystem {
    return this.#edge.gateway.files(this.caller, this.#edge.scope());
  }

  /** Sends a request with its id and app password. */
  send(
    method: string,
    path: string,
    { headers, body, origin = this.#edge.origin }: SentOptions = {},
  ): Promise<Response> {
    const Authorization = `Basic ${btoa(`${this.id}:${this.password}`)}`;
    return fetch(origin + path, {
      method,
      body: body ?? null,
      redirect: "manual",
      headers: { Authorization, ...headers },
    });
  }

  /** The same, for its status alone. */
  async status(method: string, path: string, options: SentOptions = {}): Promise<number> {
    const response = await this.send(method, path, options);
    await response.arrayBuffer();
    return response.status;
  }

  /** Stores a file, and makes the folders above it. `path` is below `root`, as are those of the next methods. */
  async store(path: string, body: string | Uint8Array<ArrayBuffer>): Promise<void> {
    const status = await this.status("PUT", this.root + path, { body, headers: { "X-NC-WebDAV-Auto-Mkcol": "1" } });
    assert(status < 300, "a test's file is stored");
  }

  /** The content of a file; undefined if there is none. */
  async read(path: string): Promise<string | undefined> {
    const response = await this.send("GET", this.root + path);
    const text = await response.text();
    return response.status === 404 ? undefined : text;
  }

  /** The XML in one property, such as "oc:size", of a folder and all below it, by decoded path. */
  async property(
    name: string,
    path = "",
    headers: Record<string, string> = {},
  ): Promise<Record<string, string | undefined>> {
    const namespaces = 'xmlns:d="DAV:" xmlns:oc="http://owncloud.org/ns" xmlns:nc="http://nextcloud.org/ns"';
    const body = `<d:propfind ${namespaces}><d:prop><${name}/></d:prop></d:propfind>`;
    const text = await (await this.send("PROPFIND", this.root + path, { body, headers })).text();
    const found = [...text.matchAll(/<d:href>(.*?)<\/d:href>(.*)/g)].map(([, href = "", rest = ""]) => [
      decodeURIComponent(href.slice(href.indexOf(this.root) + this.root.length)),
      new RegExp(`<${name}>(.*)</${name}>`).exec(rest)?.[1],
    ]);
    return Object.fromEntries(found) as Record<string, string | undefined>;
  }

  async share(path: string, { caller }: SyncAccount, role: Role = Role.EDITOR): Promise<void> {
    const { entry } = await this.files.stat({ path });
    await this.api.setShares({ entryId: entry.entryId, granteeIds: [caller.userId], role });
  }

  async setQuota(quotaBytes: number): Promise<void> {
    const { gateway, caller } = this.#edge;
    const change = { userId: this.caller.userId, quotaBytes: BigInt(quotaBytes) };
    await apiOf(gateway, caller, this.#edge.scope()).changeUser(change);
  }
}
