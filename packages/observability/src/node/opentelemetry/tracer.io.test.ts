import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { must } from "@holdfast/base";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { expect, it, onTestFinished } from "vitest";
import { createMetrics } from "../../memory-metrics.ts";
import { createRecordingLogger } from "../../recording-logger.ts";
import { readTracingConfig } from "../../tracing-config.ts";
import { startSharedSpan } from "../../tracing.ts";
import { startTracing } from "./tracer.ts";

interface SentSpan {
  readonly name: string;
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly links: readonly { readonly spanId: string }[];
  readonly status: { readonly code?: number };
}

/** Starts a tracer that traces every request, and a collector that responds by calling `answer`. */
async function setUp(answer: (response: ServerResponse) => void, variables: Readonly<Record<string, string>> = {}) {
  const spans: SentSpan[] = [];
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const batch = JSON.parse(body) as { resourceSpans: [{ scopeSpans: [{ spans: SentSpan[] }] }] };
      spans.push(...batch.resourceSpans[0].scopeSpans[0].spans);
      answer(response);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const config = readTracingConfig({
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    OTEL_EXPORTER_OTLP_PROTOCOL: "http/json",
    OTEL_TRACES_SAMPLER: "always_on",
    ...variables,
  });
  const [metrics, logger] = [createMetrics(), createRecordingLogger()];
  // The time limit for stopping passes only when a test says so.
  const limits: (() => void)[] = [];
  const after = (_ms: number, onDue: () => void) => (limits.push(onDue), { cancel: () => undefined });
  const timers = { ...createNodeTimers(), after };
  const ports = { clock: createNodeClock(), random: createNodeRandom(), timers, metrics, logger };
  const tracing = startTracing(must(config, "tracing is on"), { ...ports, role: "gateway", name: "one" });
  const request = (name: string, traceparent?: string) => must(tracing.startRequest(name, traceparent), "it is traced");
  const named = (name: string) =>
    must(
      spans.find((span) => span.name === name),
      `${name} was sent`,
    );
  const events = () => logger.records.map(({ event }) => event);
  return { tracing, request, spans, named, metrics, events, limits };
}

const accept = (response: ServerResponse): void => void response.end("{}");
const smallQueue = { OTEL_BSP_MAX_QUEUE_SIZE: "5", OTEL_BSP_MAX_EXPORT_BATCH_SIZE: "2" };

it("joins the trace of a client, and marks only faults as errors", async () => {
  const { tracing, request, named } = await setUp(accept);
  request("joined", `00-${"a".repeat(32)}-${"b".repeat(16)}-01`).end("notFound");
  request("malformed", "00-abc-def-01").end("unavailable");
  await tracing.stop();
  expect(named("joined")).toMatchObject({ traceId: "a".repeat(32), parentSpanId: "b".repeat(16) });
  expect(named("joined").status).toEqual({});
  expect(named("malformed")).toMatchObject({ traceId: expect.stringMatching(/^\w{32}$/), status: { code: 2 } });
});

it("links shared work with every request that it serves", async () => {
  const { tracing, request, named } = await setUp(accept);
  const [first, second] = [request("first"), request("second")];
  for (const span of [startSharedSpan("pack", [undefined, first, second, first, second]), first, second]) span?.end();
  await tracing.stop();
  expect(named("pack")).toMatchObject({
    parentSpanId: named("first").spanId,
    links: [{ spanId: named("second").spanId }],
  });
  expect(named("second").links).toMatchObject([{ spanId: named("pack").spanId }]);
  expect(startSharedSpan("pack", [undefined, undefined])).toBeUndefined();
});

it("omits the later chunks of a huge transfer, but not its commit", async () => {
  const { tracing, request, spans } = await setUp(accept);
  const upload = request("upload");
  for (let count = 0; count < 300; count++) upload.child("write chunk")?.end();
  upload.child("commit")?.end();
  await tracing.stop();
  expect(spans.map(({ name }) => name)).toEqual([...Array<string>(250).fill("write chunk"), "commit"]);
});

it("counts the spans that a collector refuses, and logs the outage once", async () => {
  let status = 401;
  const { tracing, request, metrics, events } = await setUp((response) => response.writeHead(status).end(), smallQueue);
  for (let count = 0; count < 4; count++) request("refused").end();
  await expect.poll(() => metrics.render()).toContain('dropped_total{reason="export_failed"} 4\n');
  status = 200;
  request("accepted").end();
  await tracing.stop();
  expect(metrics.render()).toContain("holdfast_trace_spans_exported_total 1\n");
  expect(events()).toEqual(["tracing.started", "tracing.export_failed", "tracing.export_resumed"]);
});

it("drops and counts spans while a collector hangs, and stops without its answer", async () => {
  const { tracing, request, metrics, events, limits } = await setUp(() => undefined, smallQueue);
  for (let count = 0; count < 100; count++) request("waiting").end();
  // Two spans are being sent, and five are in the queue.
  expect(metrics.render()).toContain('holdfast_trace_spans_dropped_total{reason="queue_full"} 93\n');
  const stopped = tracing.stop();
  for (const onDue of limits) onDue();
  await stopped;
  expect(events()).toContain("tracing.last_spans_dropped");
});
