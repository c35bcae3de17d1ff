import type { DescMethod, DescService, Message } from "@bufbuild/protobuf";
import { HoldfastError, toHex } from "@holdfast/base";
import type { Random } from "@holdfast/runtime";
import type { CallOptions, ServiceClient } from "../service.ts";
import type { ClientCall, Codec, EncodedMessage, OpenCall } from "./call.ts";

/** A request or a stream of them, as the method's kind says. */
export type CallInput = Message | AsyncIterable<Message>;
export type CallOutput = Promise<Message> | AsyncIterable<Message>;

/** A way to a server. */
export interface Transport<Sent, Received> {
  readonly codec: Codec<Sent, Received>;
  /** Starts a call. Errors of the call come from its `receive`. */
  open(call: OpenCall): ClientCall<Sent, Received>;
  /** A cheaper way for unary calls, if there is one. */
  unary?(request: Sent, call: OpenCall): Promise<Received>;
}

/** A way to another process. */
export type WireTransport = Transport<EncodedMessage, Uint8Array>;

/** Chooses the transport of one call; what it throws, the call throws. `dataBytes`: see `CallOptions`. */
export type ChooseTransport = (dataBytes: number | undefined) => Transport<unknown, unknown>;

/** "/package.Service/Method". */
export function pathOf(method: DescMethod): string {
  return `/${method.parent.typeName}/${method.name}`;
}

/** Creates a typed client for a service. `chooserOf` is asked once for each method. */
export function bindClient<S extends DescService>(
  service: S,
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
      const open = { path, requestId, timeoutMs: options?.timeoutMs, signal: options?.signal };
      return callBy({ method, choose, dataBytes: options?.dataBytes, open }, input as never);
    };
  }
  // There is one entry per method, with the type for its kind (`ClientMethod`).
  return methods as unknown as ServiceClient<S>;
}

interface WantedCall {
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
  async unary({ method, choose, dataBytes, open }: WantedCall, request: Message): Promise<Message> {
    const transport = choose(dataBytes);
    const { codec } = transport;
    const message = codec.encode(method.input, request);
    if (transport.unary !== undefined) return decodeAnswer(method, codec, await transport.unary(message, open));
    return receiveOnly({ method, codec, call: sendLast(transport.open(open), message) });
  },
  async client_streaming(
    { method, choose, dataBytes, open }: WantedCall,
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
  server_streaming({ method, choose, dataBytes, open }: WantedCall, request: Message): AsyncIterable<Message> {
    const transport = choose(dataBytes);
    const { codec } = transport;
    const message = codec.encode(method.input, request);
    return responses({ method, codec, call: sendLast(transport.open(open), message) }, undefined);
  },
  bidi_streaming(
    { method, choose, dataBytes, open }: WantedCall,
    requests: AsyncIterable<Message>,
  ): AsyncIterable<Message> {
    const transport = choose(dataBytes);
    const running = { method, codec: transport.codec, call: transport.open(open) };
    return responses(running, pump(running, requests));
  },
};

/** If sending fails, `receive` reports the error of the call. */
const toldByReceive = (_error: unknown): void => undefined;

function sendLast(call: RunningCall["call"], message: unknown): RunningCall["call"] {
  call.send(message).catch(toldByReceive);
  call.finish();
  return call;
}

async function receiveOnly({ method, codec, call }: RunningCall): Promise<Message> {
  const first = await call.receive();
  if (first === undefined) throw new HoldfastError("unavailable", `${method.name} ended without an answer; try again`);
  if ((await call.receive()) !== undefined) {
    const error = new HoldfastError(
      "unavailable",
      `${method.name} gave more than one answer; is the other side of another version?`,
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
    const message = `the answer to ${method.name} cannot be read; is the other side of another version?`;
    throw new HoldfastError("unavailable", message, { cause });
  }
}

/** If the consumer leaves the loop early, or an answer can't be read, the call is cancelled. */
async function* responses(
  { method, codec, call }: RunningCall,
  stop: (() => void) | undefined,
): AsyncGenerator<Message> {
  let isOver = false;
  try {
    for (;;) {
      // A `receive` that returns nothing or throws has seen the end of the call.
      isOver = true;
      const received = await call.receive();
      if (received === undefined) return;
      isOver = false;
      yield decodeAnswer(method, codec, received);
    }
  } finally {
    if (!isOver) call.cancel(new HoldfastError("cancelled", `the caller of ${method.name} wanted no more answers`));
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
    // Do not await this: the source may itself be waiting for its next item.
    void iterator.return?.(undefined).catch(toldByReceive);
  };
  const run = async (): Promise<void> => {
    try {
      for (;;) {
        const next = await iterator.next();
        if (next.done === true) return call.finish();
        // The call has ended, so this request is not needed any more.
        if (isStopped) return;
        await call.send(codec.encode(method.input, next.value)).catch(stop);
      }
    } catch (cause) {
      const sentence = `the requests of ${method.name} ended with an error`;
      call.cancel(cause instanceof HoldfastError ? cause : new HoldfastError("cancelled", sentence, { cause }));
    }
  };
  void run().catch(toldByReceive);
  return stop;
}
