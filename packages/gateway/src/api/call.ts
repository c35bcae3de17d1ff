import type { DescMethod, DescService, MessageInitShape, MessageShape } from "@bufbuild/protobuf";
import { createContextKey, type HandlerContext } from "@connectrpc/connect";
import { must } from "@holdfast/base";
import type { Permission } from "../auth/policy.ts";
import type { Gateway } from "../build-gateway.ts";
import type { FileSystem } from "../fs/file-system.ts";
import type { Caller, RequestScope } from "../fs/ports.ts";
import { Requester } from "../fs/requester.ts";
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

/** Passes what the headers say from the HTTP layer to Connect. */
export const requestInfoKey = createContextKey<RequestInfo | undefined>(undefined);

/** Passes the caller, whose permission was checked. */
export const callerKey = createContextKey<Caller | undefined>(undefined);

/** What a handler works with. Each part is made when the handler takes it. */
export class Call {
  readonly gateway: Gateway;
  /** Its id is the request's `request_id` if the client has sent one. */
  readonly scope: RequestScope;
  readonly #caller: Caller | undefined;
  readonly #context: HandlerContext | undefined;

  /** Tests and the simulator have no `context`. */
  constructor(gateway: Gateway, caller: Caller | undefined, scope: RequestScope, context?: HandlerContext) {
    this.gateway = gateway;
    this.scope = scope;
    this.#caller = caller;
    this.#context = context;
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
    return must(this.#context?.values.get(requestInfoKey), "the HTTP layer sets the info of every call");
  }

  /** Replaces the cookies of the response; the check of the caller may have renewed one. */
  setCookies(cookies: readonly string[]): void {
    this.#responseHeader.delete("Set-Cookie");
    for (const cookie of cookies) this.addCookie(cookie);
  }

  addCookie(cookie: string): void {
    this.#responseHeader.append("Set-Cookie", cookie);
  }

  get #responseHeader(): Headers {
    return must(this.#context, "cookies are only set over HTTP").responseHeader;
  }
}
