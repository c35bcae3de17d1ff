import type { DescMethod } from "@bufbuild/protobuf";
import { splitAddress } from "@holdfast/base";
import { endSpanAfter, failureOf, type Span, type Tracer } from "@holdfast/observability";
import type { CallContext } from "../service.ts";
import type { IncomingCall } from "./call.ts";

/** The name of the header that identifies the client's span. */
export const traceparentHeader = "traceparent";

/** Starts the client's span for a call to the server at host:port. */
export function startClientSpan(parent: Span, method: DescMethod, address: string): Span | undefined {
  const { host, port } = splitAddress(address);
  return parent.child(
    nameOf(method),
    { ...attributesOf(method), "server.address": host, "server.port": port },
    "client",
  );
}

/** Starts a call, and ends its span when the response has arrived or the stream of responses has ended. */
export function traceCall<T>(span: Span, call: () => Promise<T> | AsyncIterable<T>): Promise<T> | AsyncIterable<T> {
  try {
    const output = call();
    return output instanceof Promise ? endSpanAfter(span, output) : endSpanAfterStream(span, output);
  } catch (thrown) {
    span.end(failureOf(thrown));
    throw thrown;
  }
}

/** Starts the server's span for a call, and returns the handler's context with that span. */
export function tracedContextOf(tracer: Tracer, method: DescMethod, call: IncomingCall): CallContext {
  const span = tracer.continueTrace(nameOf(method), call.traceparent ?? "");
  span?.annotate(attributesOf(method));
  const { requestId, peer, caller, isSameProcess = false } = call;
  return {
    requestId,
    peer,
    caller,
    isSameProcess,
    span,
    get signal() {
      return call.signal;
    },
  };
}

async function* endSpanAfterStream<T>(span: Span, stream: AsyncIterable<T>): AsyncGenerator<T> {
  let failure: ReturnType<typeof failureOf> | undefined;
  try {
    yield* stream;
  } catch (thrown) {
    failure = failureOf(thrown);
    throw thrown;
  } finally {
    span.end(failure);
  }
}

function nameOf({ parent, name }: DescMethod): string {
  return `${parent.name}/${name}`;
}

function attributesOf({ parent, name }: DescMethod): Readonly<Record<string, string>> {
  return { "rpc.system.name": "grpc", "rpc.method": `${parent.typeName}/${name}` };
}
