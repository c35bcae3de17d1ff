import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

/** A span in the JSON form of OTLP, together with the service that sent it. */
export interface CollectedSpan {
  readonly service: string;
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly links: readonly { readonly spanId: string }[];
}

interface Batch {
  readonly resourceSpans: readonly {
    readonly resource: { readonly attributes: readonly { key: string; value: { stringValue?: string } }[] };
    readonly scopeSpans: readonly { readonly spans: readonly Omit<CollectedSpan, "service">[] }[];
  }[];
}

/** A stand-in for an OpenTelemetry collector. */
export interface TraceCollector extends Disposable {
  readonly endpoint: string;
  /** The spans that have arrived as JSON. Spans that arrive as protobuf are accepted and discarded. */
  readonly spans: readonly CollectedSpan[];
  /** The body and the `Authorization` header of each JSON request. */
  readonly requests: readonly { readonly body: string; readonly authorization: string | undefined }[];
}

/** Starts a collector on a free port of the loopback interface. */
export async function startTraceCollector(): Promise<TraceCollector> {
  const spans: CollectedSpan[] = [];
  const requests: TraceCollector["requests"][number][] = [];
  const server = createServer((request, response) => {
    if (request.url !== "/v1/traces") return void response.writeHead(404).end();
    if (request.headers["content-type"] !== "application/json")
      return void request.resume().on("end", () => response.end());
    void text(request).then((body) => {
      requests.push({ body, authorization: request.headers.authorization });
      spans.push(...spansOf(JSON.parse(body) as Batch));
      response.end("{}");
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { endpoint, spans, requests, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

function spansOf({ resourceSpans }: Batch): readonly CollectedSpan[] {
  return resourceSpans.flatMap(({ resource, scopeSpans }) => {
    const service = resource.attributes.find(({ key }) => key === "service.name")?.value.stringValue ?? "";
    return scopeSpans.flatMap(({ spans }) => spans.map((span) => ({ ...span, service })));
  });
}
