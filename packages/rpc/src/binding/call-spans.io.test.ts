import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { createMetrics, silentLogger, type Span, type Tracer } from "@holdfast/observability";
import {
  ChunkControlService,
  ChunkDataService,
  GetNodeStatusRequestSchema,
  ReadChunkRequestSchema,
  StatChunkRequestSchema,
} from "@holdfast/proto/chunk/v1/chunk";
import { createNodeClock, createNodeRandom } from "@holdfast/runtime/node";
import { expect, it, onTestFinished } from "vitest";
import { createTestNetwork, untilMultiplexed } from "../../test/test-network.ts";
import { collect, served } from "../contract/network-harness.ts";
import type { GrpcNetworkOptions } from "../node/grpc-network.ts";
import { bindServices } from "./server-binding.ts";

/** Creates spans whose `traceparent` lists their ancestors. `ended` gets that list and the outcome of each span. */
function createRecorder(): { readonly root: Span; readonly tracer: Tracer; readonly ended: readonly string[] } {
  const ended: string[] = [];
  const spanOf = (traceparent: string): Span => ({
    traceparent,
    child: (name) => spanOf(`${traceparent} > ${name}`),
    annotate: () => undefined,
    link: () => undefined,
    end: (failure) => void ended.push(`${traceparent}: ${failure ?? "ok"}`),
  });
  const tracer: Tracer = { startRequest: spanOf, continueTrace: (_name, parent) => spanOf(`${parent} > server`) };
  return { root: spanOf("root"), tracer, ended };
}

it.each<[string, Partial<GrpcNetworkOptions>]>([
  ["direct", { hasDirectCalls: true }],
  ["http2", { route: { connection: "http2", isMultiplexed: false } }],
  ["multiplexed", { route: { connection: "http2", isMultiplexed: true } }],
  ["grpcJs", { route: { connection: "grpcJs", isMultiplexed: false } }],
])("carries a trace to the handler over the %s transport", async (transport, options) => {
  const { root: span, tracer, ended } = createRecorder();
  const tested = createTestNetwork({ ...options, tracer });
  const { network } = tested;
  const statChunk = async (_request: unknown, context: { readonly span?: Span | undefined }): Promise<never> => {
    context.span?.child("step")?.end();
    throw new HoldfastError("notFound", "There is no such chunk.");
  };
  const listener = await network.listen("127.0.0.1:0", served({}, { statChunk }));
  onTestFinished(() => network.close().then(() => listener.close()));
  if (transport === "multiplexed") await untilMultiplexed(tested, listener.address);
  const control = network.client(ChunkControlService, listener.address);

  await control.getNodeStatus(create(GetNodeStatusRequestSchema));
  await expect(control.statChunk(create(StatChunkRequestSchema), { span })).rejects.toThrow("no such chunk");
  const read = create(ReadChunkRequestSchema, { lengthBytes: 2 });
  await collect(network.client(ChunkDataService, listener.address).readChunk(read, { span }));

  expect(tested.callCount(transport)).toBeGreaterThanOrEqual(3);
  await expect
    .poll(() => ended.toSorted())
    .toEqual([
      "root > ChunkControlService/StatChunk > server > step: ok",
      "root > ChunkControlService/StatChunk > server: notFound",
      "root > ChunkControlService/StatChunk: notFound",
      "root > ChunkDataService/ReadChunk > server: ok",
      "root > ChunkDataService/ReadChunk: ok",
    ]);
});

it("records no span for a caller without a certificate if the cluster uses certificates", async () => {
  const { tracer, ended } = createRecorder();
  const ports = {
    clock: createNodeClock(),
    random: createNodeRandom(),
    logger: silentLogger,
    metrics: createMetrics(),
  };
  const methods = bindServices(served(), { ...ports, tracer, security: {} }, 10);
  const method = methods.get(`/${ChunkControlService.typeName}/GetNodeStatus`);
  const request = create(GetNodeStatusRequestSchema);
  const codec = { encode: () => undefined, decode: () => request };
  const call = { signal: AbortSignal.any([]), requestId: "", peer: "", respond: () => undefined, end: () => undefined };

  await method?.answerUnary(request, { ...call, traceparent: "stranger" }, codec);
  await method?.answerUnary(
    request,
    { ...call, traceparent: "member", caller: { clusterId: "c", role: "gateway", id: "one" } },
    codec,
  );

  expect(ended).toEqual(["member > server: ok"]);
});
