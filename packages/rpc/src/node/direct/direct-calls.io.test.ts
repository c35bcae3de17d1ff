import { create } from "@bufbuild/protobuf";
import { splitAddress } from "@holdfast/base";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { ChunkControlService, ChunkDataService, StatChunkResponseSchema } from "@holdfast/proto/chunk/v1/chunk";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import { expect, onTestFinished, test, vi } from "vitest";
import { failure, read, served, stat, type ControlHandlers } from "../../contract/network-harness.ts";
import { networkContract } from "../../contract/network.contract.ts";
import type { Network } from "../../network.ts";
import { createGrpcNetwork, type GrpcNetworkOptions } from "../grpc-network.ts";

const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
const createNetwork = (options: Partial<GrpcNetworkOptions> = {}): Network =>
  createGrpcNetwork({ ...ports, logger: silentLogger, metrics: createMetrics(), isTrustedNetwork: true, ...options });

networkContract("within a process", async () => {
  const [server, client] = [createNetwork(), createNetwork()];
  return {
    server,
    client,
    listenAddress: "127.0.0.1:0",
    settle: (promise) => promise,
    eventually: (condition) => vi.waitFor(() => expect(condition()).toBe(true), { timeout: 10_000, interval: 2 }),
    stop: async () => void (await Promise.all([client.close(), server.close()])),
  };
});

/** A handler that reports whether the call was direct. */
const tellsWay: ControlHandlers["statChunk"] = async (_request, { isSameProcess = false }) =>
  create(StatChunkResponseSchema, { isPresent: isSameProcess });

async function start(statChunk = tellsWay, options: Partial<GrpcNetworkOptions> = {}, address = "127.0.0.1:0") {
  const network = createNetwork(options);
  const listener = await network.listen(address, served({}, { statChunk }));
  onTestFinished(() => network.close().then(() => listener.close()));
  return { network, listener, client: network.client(ChunkControlService, listener.address) };
}

test("a call is direct exactly if a connection would reach a listener of this process", async () => {
  const { network, listener } = await start(tellsWay, {}, "0.0.0.0:0");
  const { port } = splitAddress(listener.address);
  const ask = (host: string) => network.client(ChunkControlService, `${host}:${port}`).statChunk(stat);
  expect((await ask("127.0.0.1")).isPresent).toBe(true);
  // No interface has this address, but the system still accepts connections to it.
  expect((await ask("127.0.0.2")).isPresent).toBe(false);
  await listener.close();
  await start(tellsWay, {}, `127.0.0.2:${port}`);
  expect((await ask("127.0.0.2")).isPresent).toBe(true);
  expect((await failure(ask("127.0.0.1"))).kind).toBe("unavailable");
});

test("direct calls and gRPC calls share the call limit and the metrics", async () => {
  const gate = Promise.withResolvers<void>();
  const metrics = createMetrics();
  const waits: typeof tellsWay = (request, context) => gate.promise.then(() => tellsWay(request, context));
  const { listener, client } = await start(waits, { callsMax: 1, metrics });
  const remote = createNetwork({ hasDirectCalls: false });
  onTestFinished(() => remote.close());
  const first = client.statChunk(stat);
  expect((await failure(client.statChunk(stat))).kind).toBe("tooBusy");
  expect((await failure(remote.client(ChunkControlService, listener.address).statChunk(stat))).kind).toBe("tooBusy");
  gate.resolve();
  await first;
  expect(metrics.render()).toMatch(/calls_total\{[^}]*tooBusy[^}]*\} 2\n/);
  expect(metrics.render()).toMatch(/calls_total\{[^}]*"ok"[^}]*\} 1\n/);
});

test("loops of calls and endless streams do not block the event loop", async () => {
  const { network, listener, client } = await start();
  const endless = network
    .client(ChunkDataService, listener.address)
    .readChunk(read(2 ** 31))
    [Symbol.asyncIterator]();
  for (const step of [() => client.statChunk(stat), () => endless.next()]) {
    const timer = { hasFired: false };
    setTimeout(() => (timer.hasFired = true), 1);
    for (let count = 0; count < 200_000 && !timer.hasFired; count++) await step();
    expect(timer.hasFired).toBe(true);
  }
});

test("a call that is answered immediately sets no timer", async () => {
  const after = vi.fn(ports.timers.after);
  const { client } = await start(tellsWay, { timers: { ...ports.timers, after } });
  await client.statChunk(stat, { timeoutMs: 5000 });
  await ports.timers.sleep(0);
  expect(after.mock.calls.map(([delayMs]) => delayMs)).not.toContain(5000);
});

test("a closing listener lets calls finish within the grace period, and a closing network cancels its calls", async () => {
  const gate = Promise.withResolvers<void>();
  const { listener, client } = await start((request, context) => gate.promise.then(() => tellsWay(request, context)));
  const other = createNetwork();
  const kept = client.statChunk(stat);
  const lost = failure(other.client(ChunkControlService, listener.address).statChunk(stat));
  const closed = listener.close(60_000);
  await other.close();
  expect((await lost).kind).toBe("unavailable");
  gate.resolve();
  expect((await kept).isPresent).toBe(true);
  await closed;
});
