import type { DescMethod, DescService, Message } from "@bufbuild/protobuf";
import { handledElsewhere, HoldfastError, toHex } from "@holdfast/base";
import type { Span } from "@holdfast/observability";
import type { Random } from "@holdfast/runtime";
import type { CallOptions, ServiceClient } from "../service.ts";
import { startClientSpan, traceCall } from "./call-spans.ts";
import type { ClientCall, Codec, EncodedMessage, OpenCall } from "./call.ts";

/** One request or a stream of requests, depending on the kind of method. */
export type CallInput = Message | AsyncIterable<Message>;
export type CallOutput = Promise<Message> | AsyncIterable<Message>;

/** Carries calls to one server: over gRPC, directly within the process, or over the simulated network. */
export interface Transport<Sent, Received> {
  readonly codec: Codec<Sent, Received>;
  /** Starts a call. This does not throw; `receive` reports the errors of the call. */
  open(call: OpenCall): ClientCall<Sent, Received>;
  /** An optional fast path for unary calls. */
  unary?(request: Sent, call: OpenCall): Promise<Received>;
}

/** A transport to another process, which carries encoded messages. */
export type WireTransport = Transport<EncodedMessage, Uint8Array>;

/**
 * Chooses the transport for one call, based on `CallOptions.dataBytes`. If this function throws, the call fails with
 * the same error.
 */
export type ChooseTransport = (dataBytes: number | undefined) => Transport<unknown, unknown>;

/** Returns a method's gRPC path, in the form "/package.Service/Method". */
export function pathOf(method: DescMethod): string {
  return `/${method.parent.typeName}/${method.name}`;
}

/**
 * Creates a typed client for a service at host:port. `chooserOf` is called once for each method. The function that it returns
 * chooses the transport for each call of that method.
 */
export function bindClient<S extends DescService>(
  service: S,
  address: string,
  chooserOf: (method: DescMethod) => ChooseTransport,
  random: Random,
): ServiceClient<S> {
  const methods: Record<string, unknown> = {};
  for (const method of service.methods) {
    const path = pathOf(method);
    const choose = chooserOf(method);
    const callBy = callsByKind[method.methodKind];
    methods[method.localName] = (input: CallInput, options?: CallOptions): CallOutput => {
      const requestId = options?.requestId ?? toHex(random.bytes(8));
      const span = options?.span && startClientSpan(options.span, method, address);
      const traceparent = span?.traceparent;
      const open = { path, requestId, timeoutMs: options?.timeoutMs, signal: options?.signal, traceparent };
      const call = { method, choose, dataBytes: options?.dataBytes, open };
      return span === undefined ? callBy(call, input as never) : tracedCall(span, call, input);
    };
  }
  // The cast is safe because `methods` has one entry for each method, and each entry has the `ClientMethod` type for
  // that method's kind.
  return methods as unknown as ServiceClient<S>;
}

function tracedCall(span: Span, call: PendingCall, input: CallInput): CallOutput {
  return traceCall(span, () => callsByKind[call.method.methodKind](call, input as never));
}

interface PendingCall {
  readonly method: DescMethod;
  readonly choose: ChooseTransport;
  readonly dataBytes: number | undefined;
  readonly open: OpenCall;
}

/** A call that has been started. */
interface RunningCall {
  readonly method: DescMethod;
  readonly codec: Codec<unknown, unknown>;
  readonly call: ClientCall<unknown, unknown>;
}

const callsByKind = {
  async unary({ method, choose, dataBytes, open }: PendingCall, request: Message): Promise<Message> {
    const transport = choose(dataBytes);
    const { codec } = transport;
    const message = codec.encode(method.input, request);
    if (transport.unary !== undefined) return decodeAnswer(method, codec, await transport.unary(message, open));
    return receiveOnly({ method, codec, call: sendLast(transport.open(open), message) });
  },
  async client_streaming(
    { method, choose, dataBytes, open }: PendingCall,
    requests: AsyncIterable<Message>,
  ): Promise<Message> {
    const transport = choose(dataBytes);
    const running = { method, codec: transport.codec, call: transport.open(open) };
    const stop = pump(running, requests);
    try {
      return await receiveOnly(running);
    } finally {
      stop();
    }
  },
  server_streaming({ method, choose, dataBytes, open }: PendingCall, request: Message): AsyncIterable<Message> {
    const transport = choose(dataBytes);
    const { codec } = transport;
    const message = codec.encode(method.input, request);
    return responses({ method, codec, call: sendLast(transport.open(open), message) }, undefined);
  },
  bidi_streaming(
    { method, choose, dataBytes, open }: PendingCall,
    requests: AsyncIterable<Message>,
  ): AsyncIterable<Message> {
    const transport = choose(dataBytes);
    const running = { method, codec: transport.codec, call: transport.open(open) };
    return responses(running, pump(running, requests));
  },
};

/** Sends the only request of a call. If that fails, `receive` reports the error. */
function sendLast(call: RunningCall["call"], message: unknown): RunningCall["call"] {
  call.send(message).catch(handledElsewhere);
  call.finish();
  return call;
}

async function receiveOnly({ method, codec, call }: RunningCall): Promise<Message> {
  const first = await call.receive();
  if (first === undefined)
    throw new HoldfastError("unavailable", `${method.name} ended without a response. Try again.`);
  if ((await call.receive()) !== undefined) {
    const error = new HoldfastError(
      "unavailable",
      `${method.name} returned more than one response. The server may be running a different version.`,
    );
    call.cancel(error);
    throw error;
  }
  return decodeAnswer(method, codec, first);
}

function decodeAnswer(method: DescMethod, codec: RunningCall["codec"], received: unknown): Message {
  try {
    return codec.decode(method.output, received);
  } catch (cause) {
    const message = `The response to ${method.name} cannot be decoded. The server may be running a different version.`;
    throw new HoldfastError("unavailable", message, { cause });
  }
}

/** Yields the responses of a call. Cancels the call if the consumer stops early or a response cannot be decoded. */
async function* responses(
  { method, codec, call }: RunningCall,
  stop: (() => void) | undefined,
): AsyncGenerator<Message> {
  let isOver = false;
  try {
    for (;;) {
      // If `receive` returns nothing or throws, the call has ended and does not need to be cancelled.
      isOver = true;
      const received = await call.receive();
      if (received === undefined) return;
      isOver = false;
      yield decodeAnswer(method, codec, received);
    }
  } finally {
    if (!isOver) call.cancel(new HoldfastError("cancelled", `The caller of ${method.name} stopped reading.`));
    stop?.();
  }
}

/** Sends the requests of an iterable as fast as the transport accepts them. Call the returned function to stop. */
function pump({ method, codec, call }: RunningCall, requests: AsyncIterable<Message>): () => void {
  const iterator = requests[Symbol.asyncIterator]();
  let isStopped = false;
  const stop = (): void => {
    if (isStopped) return;
    isStopped = true;
    // Do not wait for the iterator to close, because the source may itself be waiting for its next item.
    void iterator.return?.(undefined).catch(handledElsewhere);
  };
  const run = async (): Promise<void> => {
    try {
      for (;;) {
        const next = await iterator.next();
        if (next.done === true) return call.finish();
        // The call has ended, so this request is no longer needed.
        if (isStopped) return;
        await call.send(codec.encode(method.input, next.value)).catch(stop);
      }
    } catch (cause) {
      const sentence = `The request stream of ${method.name} ended with an error.`;
      call.cancel(cause instanceof HoldfastError ? cause : new HoldfastError("cancelled", sentence, { cause }));
    }
  };
  void run().catch(handledElsewhere);
  return stop;
}
