import type { DescMethod, DescService, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import type { Permission } from "../auth/policy.ts";
import type { Gateway } from "../gateway.ts";
import type { FileSystem } from "../fs/file-system.ts";
import type { Caller } from "../fs/caller.ts";
import type { RequestScope } from "../fs/ports.ts";
import { Requester } from "../fs/requester.ts";
import type { Exchange } from "../http/exchange.ts";
import type { RequestInfo } from "../http/request-info.ts";

/** A handler for each method of a service. A method or a permission that is missing is a type error. */
export type Handlers<S extends DescService> = { readonly [Name in keyof S["method"]]: Handler<S["method"][Name]> };

interface Handler<M extends DescMethod> {
  /** Checked before `handle` is called. For a stream it can't depend on the request. */
  readonly requires: Permission | ((request: MessageShape<M["input"]>) => Permission);
  readonly handle: (
    request: MessageShape<M["input"]>,
    call: Call,
  ) => M extends { methodKind: "server_streaming" } ? AsyncIterable<Answer<M>> : Answer<M> | Promise<Answer<M>>;
}

/** Only the response's own fields are sent, so an answer of the masters with the same names will do. */
type Answer<M extends DescMethod> = keyof ResponseFields<M> extends never ? object | void : ResponseFields<M>;
type ResponseFields<M extends DescMethod> = Omit<MessageInitShape<M["output"]>, "$typeName" | "$unknown">;

/** What a handler works with. Each part is made when the handler takes it. */
export class Call {
  readonly gateway: Gateway;
  /** Its id is the request's `request_id` if the client has sent one. */
  readonly scope: RequestScope;
  readonly #caller: Caller | undefined;
  readonly #exchange: Exchange | undefined;

  /** Tests and the simulator have no `exchange`. */
  constructor(gateway: Gateway, caller: Caller | undefined, scope: RequestScope, exchange?: Exchange) {
    this.gateway = gateway;
    this.scope = scope;
    this.#caller = caller;
    this.#exchange = exchange;
  }

  /** Not for methods that require nobody. */
  get caller(): Caller {
    return must(this.#caller, "a method with a caller requires somebody");
  }

  get files(): FileSystem {
    return this.gateway.files(this.caller, this.scope);
  }

  get requester(): Requester {
    return new Requester(this.gateway.masters, this.caller, this.scope);
  }

  get execute(): Requester["execute"] {
    return this.requester.execute;
  }

  get query(): Requester["query"] {
    return this.requester.query;
  }

  get info(): RequestInfo {
    return this.#http.info;
  }

  /** Replaces the cookies of the response; the check of the caller may have renewed one. */
  setCookies(cookies: readonly string[]): void {
    this.#http.response.setHeader("Set-Cookie", [...cookies]);
  }

  addCookie(cookie: string): void {
    this.#http.response.appendHeader("Set-Cookie", cookie);
  }

  get #http(): Exchange {
    return must(this.#exchange, "headers and cookies only exist over HTTP");
  }
}
