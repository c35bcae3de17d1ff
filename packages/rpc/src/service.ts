import type { DescMethod, DescService, MessageShape } from "@bufbuild/protobuf";
import type { Span } from "@holdfast/observability";
import type { PeerIdentity } from "./peer-identity.ts";

export interface CallContext {
  /** Aborts when the client cancels, the deadline passes or the connection breaks. */
  readonly signal: AbortSignal;
  /** The request's id, which is the same in every process that handles the request and in their logs. */
  readonly requestId: string;
  /** host:port of the client; empty if unknown. */
  readonly peer: string;
  /** The client's identity from its certificate. Undefined without TLS and for calls that need no certificate. */
  readonly caller?: PeerIdentity | undefined;
  /**
   * True if the client runs in this process, so the messages have not crossed the network. This does not make the data
   * trustworthy: a node may be forwarding bytes that it has not verified yet.
   */
  readonly isSameProcess?: boolean;
  /** The server's span for this call, if the call is traced. */
  readonly span?: Span | undefined;
}

export interface CallOptions {
  /** Cancels the call when it aborts. */
  readonly signal?: AbortSignal;
  /** The timeout for the whole call. It should be omitted only for streaming calls. */
  readonly timeoutMs?: number;
  /** The request id, which retries must reuse. The default is a random id. */
  readonly requestId?: string;
  /**
   * How much file data the call will carry, if known. Calls with little data use the shared stream, which is cheaper.
   */
  readonly dataBytes?: number;
  /** The span that the call belongs to. Without it, the call is not traced. */
  readonly span?: Span | undefined;
}

type Input<M extends DescMethod> = MessageShape<M["input"]>;
type Output<M extends DescMethod> = MessageShape<M["output"]>;

/** The type of a method's handler. Streams are async iterables; refusals are thrown as `HoldfastError`. */
export type MethodHandler<M extends DescMethod> = M["methodKind"] extends "unary"
  ? (request: Input<M>, context: CallContext) => Promise<Output<M>>
  : M["methodKind"] extends "server_streaming"
    ? (request: Input<M>, context: CallContext) => AsyncIterable<Output<M>>
    : M["methodKind"] extends "client_streaming"
      ? (requests: AsyncIterable<Input<M>>, context: CallContext) => Promise<Output<M>>
      : (requests: AsyncIterable<Input<M>>, context: CallContext) => AsyncIterable<Output<M>>;

/** The handlers of a service, one for each method. The same handlers work over gRPC and in the simulator. */
export type ServiceHandlers<S extends DescService> = {
  readonly [K in keyof S["method"]]: MethodHandler<S["method"][K]>;
};

/** The type of a method in a client. Calls reject only with `HoldfastError`. */
export type ClientMethod<M extends DescMethod> = M["methodKind"] extends "unary"
  ? (request: Input<M>, options?: CallOptions) => Promise<Output<M>>
  : M["methodKind"] extends "server_streaming"
    ? (request: Input<M>, options?: CallOptions) => AsyncIterable<Output<M>>
    : M["methodKind"] extends "client_streaming"
      ? (requests: AsyncIterable<Input<M>>, options?: CallOptions) => Promise<Output<M>>
      : (requests: AsyncIterable<Input<M>>, options?: CallOptions) => AsyncIterable<Output<M>>;

export type ServiceClient<S extends DescService> = {
  readonly [K in keyof S["method"]]: ClientMethod<S["method"][K]>;
};

/** A service together with its handlers, as returned by `serve`. */
export interface ServedService {
  readonly service: DescService;
  /** The handlers, keyed by method name. `serve` has already checked their types. */
  readonly handlers: Readonly<Record<string, unknown>>;
}

/** Combines a service with its handlers. A handler with the wrong type causes a compile error. */
export function serve<S extends DescService>(service: S, handlers: ServiceHandlers<S>): ServedService {
  return { service, handlers: handlers as unknown as Readonly<Record<string, unknown>> };
}
