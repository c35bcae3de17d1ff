import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { Readable } from "node:stream";
import type { Worker } from "node:worker_threads";
import { create } from "@bufbuild/protobuf";
import { AsyncQueue, must } from "@holdfast/base";
import { createRecordingLogger } from "@holdfast/observability";
import { ChunkControlService, ChunkDataService, ReadChunkResponseSchema } from "@holdfast/proto/chunk/v1/chunk";
import { WriteChunkResponseSchema, type WriteChunkRequest } from "@holdfast/proto/chunk/v1/chunk";
import { isAligned, type Timers } from "@holdfast/runtime";
import { createNodeTimers } from "@holdfast/runtime/node";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { collect, dataFrame, failure, read, served, stat, type DataHandlers } from "../../contract/network-harness.ts";
import { networkContract } from "../../contract/network.contract.ts";
import { createTestNetwork, type TestNetwork } from "../../../test/test-network.ts";
import { runningWorkers } from "./connection-threads.ts";

const mib = 1024 * 1024;
const hasThreads = process.platform === "linux" && availableParallelism() > 1;

/** Starts calls that are cancelled at once, until one of them has used a thread. */
async function untilThreaded({ network, callCount }: TestNetwork, address: string): Promise<void> {
  const before = callCount("http2Thread");
  const options = { dataBytes: 16 * mib, signal: AbortSignal.abort() };
  const call = async (): Promise<number> => {
    await failure(collect(network.client(ChunkDataService, address).readChunk(read(0), options)));
    return callCount("http2Thread");
  };
  await expect.poll(call, { timeout: 20_000, interval: 2 }).toBeGreaterThan(before);
}

/** Real timers, except that those of at least 5 seconds can also be fired early. */
function hurriedTimers() {
  const real = createNodeTimers();
  const pending = new Map<() => void, number>();
  const track = (kind: "after" | "every") => (delayMs: number, callback: () => void) => {
    const timer = real[kind](delayMs, callback);
    if (delayMs >= 5_000) pending.set(callback, delayMs);
    const cancel = (): void => {
      pending.delete(callback);
      timer.cancel();
    };
    return { cancel };
  };
  const timers: Timers = { ...real, after: track("after"), every: track("every") };
  const fire = (delayMs: number): void => {
    for (const [callback, each] of [...pending]) if (each === delayMs) callback();
  };
  return { timers, fire };
}

async function start(handlers: Partial<DataHandlers> = {}) {
  const { timers, fire } = hurriedTimers();
  const logger = createRecordingLogger();
  const both = createTestNetwork({ timers, logger });
  const listener = await both.network.listen("127.0.0.1:0", served(handlers));
  onTestFinished(() => both.network.close().then(() => listener.close()));
  const data = both.network.client(ChunkDataService, listener.address);
  return { ...both, listener, data, fire, logger, heatUp: () => untilThreaded(both, listener.address) };
}

/** Starts a write that stays open, and waits until the handler has answered its first frame. */
async function openWrite({ data }: Awaited<ReturnType<typeof start>>) {
  const requests = new AsyncQueue<WriteChunkRequest>();
  const answers = data.writeChunk(requests, { dataBytes: mib })[Symbol.asyncIterator]();
  requests.push(dataFrame(new Uint8Array(1)));
  await answers.next();
  return { requests, answers };
}

describe.runIf(hasThreads)("connections on threads", () => {
  const workers = new Set<Worker>();
  const noteWorker = (worker: Worker): void => {
    if (worker.threadName === "connections") workers.add(worker.once("exit", () => workers.delete(worker)));
  };
  beforeAll(() => {
    // An idle thread outlives the test file that started it by a few seconds, and these tests would then reuse it.
    for (const worker of runningWorkers()) noteWorker(worker);
    process.on("worker", noteWorker);
  });
  afterAll(() => void process.off("worker", noteWorker));

  networkContract("a thread", async () => {
    const route = { connection: "http2Bulk", isMultiplexed: false } as const;
    const [server, client] = [createTestNetwork(), createTestNetwork({ route })];
    return {
      server: server.network,
      client: client.network,
      listenAddress: "127.0.0.1:0",
      prepare: (address) => untilThreaded(client, address),
      settle: (promise) => promise,
      eventually: (condition) => vi.waitFor(() => expect(condition()).toBe(true), { timeout: 10_000, interval: 2 }),
      stop: async () => void (await Promise.all([client.network.close(), server.network.close()])),
    };
  });

  test("messages of all sizes arrive intact, and large ones can be written to disk without a copy", async () => {
    const sent = [0, 1, 4095, 4096, 70_000, 256 * 1024, 512 * 1024, mib + 1].map((length) => randomBytes(length));
    const received: Uint8Array[] = [];
    const { data, heatUp } = await start({
      async *writeChunk(requests) {
        for await (const { frame } of requests) if (frame.case === "data") received.push(frame.value);
        yield create(WriteChunkResponseSchema);
      },
      async *readChunk() {
        for (const bytes of received) yield create(ReadChunkResponseSchema, { data: bytes });
      },
    });
    await heatUp();
    await collect(data.writeChunk(Readable.from(sent.map(dataFrame))));
    const returned = await collect(data.readChunk(read(1)));
    expect(returned.map((each, index) => sent[index]?.equals(each.data))).toEqual(sent.map(() => true));
    expect(isAligned(must(received[6], "all frames arrived"))).toBe(true);
  });

  test("a handler can free its large requests", async () => {
    const received: Uint8Array[] = [];
    const { data, heatUp } = await start({
      async *writeChunk(requests, { freeRequests }) {
        for await (const { frame } of requests) if (frame.case === "data") received.push(frame.value);
        freeRequests?.();
        yield create(WriteChunkResponseSchema);
      },
    });
    await heatUp();
    await collect(data.writeChunk(Readable.from([32, mib].map((length) => dataFrame(new Uint8Array(length))))));
    expect(received.map(({ length }) => length)).toEqual([32, 0]);
  });

  test("only the announced connection moves to a thread, and small calls do not use it", async () => {
    const { network, listener, data, callCount, threadedAcceptCount, heatUp } = await start();
    await heatUp();
    const before = callCount("http2Thread");
    await network.client(ChunkControlService, listener.address).statChunk(stat);
    await collect(data.readChunk(read(1), { dataBytes: 256 * 1024 }));
    expect(callCount("http2Thread")).toBe(before);
    expect(threadedAcceptCount()).toBe(1);
  });

  test("a closing listener lets a call on a thread finish", async () => {
    const setup = await start();
    await setup.heatUp();
    const { requests, answers } = await openWrite(setup);
    const closed = setup.listener.close(600_000);
    requests.push(dataFrame(new Uint8Array(2)));
    requests.end();
    expect((await collect({ [Symbol.asyncIterator]: () => answers })).map(({ nodeId }) => nodeId)).toEqual([2]);
    await closed;
  });

  test("a thread that dies fails its calls on both sides, and is replaced", async () => {
    const aborted = Promise.withResolvers<unknown>();
    const setup = await start({
      async *writeChunk(requests, { signal }) {
        aborted.resolve(once(signal, "abort"));
        for await (const _ of requests) yield create(WriteChunkResponseSchema);
      },
    });
    await setup.heatUp();
    const { answers } = await openWrite(setup);
    const failed = failure(answers.next());
    await must([...workers][0], "a thread is running").terminate();
    expect((await failed).kind).toBe("unavailable");
    await aborted.promise;
    expect(setup.logger.records.map(({ event }) => event)).toContain("rpc.thread_failed");
    expect(await collect(setup.data.readChunk(read(3), { dataBytes: mib }))).toHaveLength(3);
    await setup.heatUp();
    expect(await collect(setup.data.readChunk(read(3)))).toHaveLength(3);
  });

  test("the threads end when the load has stopped, but only after the last call", async () => {
    const setup = await start();
    await setup.heatUp();
    const { requests, answers } = await openWrite(setup);
    setup.fire(12_000);
    setup.fire(12_000);
    const before = setup.callCount("http2Thread");
    expect(await collect(setup.data.readChunk(read(3), { dataBytes: mib }))).toHaveLength(3);
    expect(setup.callCount("http2Thread")).toBe(before);
    requests.push(dataFrame(new Uint8Array(2)));
    requests.end();
    expect(await collect({ [Symbol.asyncIterator]: () => answers })).toHaveLength(1);
    expect(workers.size).toBeGreaterThan(0);
    await expect.poll(() => (setup.fire(5_000), workers.size), { timeout: 20_000 }).toBe(0);
    expect(setup.logger.records.filter(({ level }) => level === "error")).toEqual([]);
  });
});
