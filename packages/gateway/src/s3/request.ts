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
  /** Use these instead of the request's own headers, because a presigned URL carries some in its query. */
  readonly headers: S3Headers;
  /** The client's IP address; undefined if a proxy hides it. */
  readonly ip: string | undefined;
}

/** A request with a valid signature, whose key may do what the method says. Its body is read through `body.ts`. */
export interface S3Request extends S3Exchange {
  readonly caller: Caller;
  /** The caller's files. Each object makes one change; see `FileSystem.next`. */
  readonly files: FileSystem;
  readonly payload: Payload;
  /** Checks that the key is still valid, for a request that takes long. Errors: InvalidAccessKeyId, unavailable. */
  readonly checkCallerAgain: () => Promise<unknown>;
}

/** An entry in the table of operations. `sendS3Error` answers whatever a handler throws. */
export type Operation = Route & {
  /** The name in S3's API reference, which logs and metrics show. */
  readonly name: string;
  /** The headers that a write supports beyond those that `requireObeyed` always allows, such as conditions. */
  readonly obeys?: readonly string[];
} & (
    | { readonly serve: (request: S3Request) => Promise<void> }
    /** For an operation that has no signature, or has it in the body. */
    | { readonly serveUnsigned: (exchange: S3Exchange) => Promise<void> }
  );
