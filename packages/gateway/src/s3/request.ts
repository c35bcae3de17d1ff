import type { Gateway } from "../gateway.ts";
import type { FileSystem } from "../fs/file-system.ts";
import type { Caller } from "../fs/caller.ts";
import type { BareExchange } from "../http/exchange.ts";
import type { Address } from "./address.ts";
import type { S3Headers } from "./headers.ts";
import type { Route } from "./routing.ts";
import type { Payload } from "./signature.ts";

/** A request whose sender is not known yet. */
export interface S3Exchange extends BareExchange {
  readonly gateway: Gateway;
  readonly address: Address;
  /** Read these, not the request's own: a presigned address carries some in its query. */
  readonly headers: S3Headers;
  /** Of the client; undefined if a proxy hides it. */
  readonly ip: string | undefined;
}

/** A request with a valid signature, whose key may do what the method says. Its body is read through `body.ts`. */
export interface S3Request extends S3Exchange {
  readonly caller: Caller;
  /** For one change; see `FileSystem.next`. */
  readonly files: FileSystem;
  readonly payload: Payload;
  /** For a request that takes long. Errors: InvalidAccessKeyId, unavailable. */
  readonly checkCallerAgain: () => Promise<unknown>;
}

/** A line of the table of operations. Handlers throw what `sendS3Error` answers. */
export type Operation = Route & {
  /** As in S3's reference; logs and metrics show it. */
  readonly name: string;
  /** Of a write: the headers that it obeys beyond those of `requireObeyed`, such as conditions. */
  readonly obeys?: readonly string[];
} & (
    | { readonly serve: (request: S3Request) => Promise<void> }
    /** Its signature is not in the head, or it has none. */
    | { readonly serveUnsigned: (exchange: S3Exchange) => Promise<void> }
  );
