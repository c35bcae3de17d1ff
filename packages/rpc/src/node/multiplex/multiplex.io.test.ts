import { createServer, type ServerHttp2Stream } from "node:http2";
import type { AddressInfo } from "node:net";
import { create, toBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { AsyncQueue, concatBytes } from "@holdfast/base";
import { ChunkControlService, StatChunkResponseSchema, WriteChunkRequestSchema } from "@holdfast/proto/chunk/v1/chunk";
import {
  MultiplexRequestSchema,
  MultiplexService,
  type Frame,
  type FrameSchema,
  type MultiplexRequest,
} from "@holdfast/proto/rpc/v1/rpc";
import { createNodeClock } from "@holdfast/runtime/node";
import { describe, expect, onTestFinished, test } from "vitest";
import { createTestNetwork, untilMultiplexed } from "../../../test/test-network.ts";
import { dataFrame, failure, served, stat, type DataHandlers } from "../../contract/network-harness.ts";
import { fromWireError } from "../../errors/wire-error.ts";
import { versionedPath } from "../../protocol-version.ts";
import { frameMessage } from "../http2/message-frames.ts";

const statPath = "/holdfast.chunk.v1.ChunkControlService/StatChunk";
const writePath = "/holdfast.chunk.v1.ChunkDataService/WriteChunk";
const message = new Uint8Array(0);

describe("the server of a shared stream", () => {
  /** Opens a stream on which the test writes the frames. The handler of `writeChunk` only waits for its signal. */
  async function start() {
    const signals: AbortSignal[] = [];
    const writeChunk: DataHandlers["writeChunk"] = (_requests, { signal }) => {
      signals.push(signal);
      const answers = new AsyncQueue<never>();
      signal.addEventListener("abort", () => answers.end());
      return answers;
    };
    const { network } = createTestNetwork({ route: { connection: "http2", isMultiplexed: false } });
    const listener = await network.listen("127.0.0.1:0", served({ writeChunk }));
    onTestFinished(() => network.close().then(() => listener.close()));
    const requests = new AsyncQueue<MultiplexRequest>();
    const answers = network.client(MultiplexService, listener.address).multiplex(requests)[Symbol.asyncIterator]();
    await answers.next();
    /** Returns the frames of the next answer. */
    const exchange = async (...frames: MessageInitShape<typeof FrameSchema>[]): Promise<Frame[]> => {
      requests.push(create(MultiplexRequestSchema, { frames }));
      const next = await answers.next();
      return next.done === true ? [] : next.value.frames;
    };
    return { exchange, signals };
  }
  const kindOf = (frame: Frame | undefined) => frame && fromWireError(0, "", frame.error).kind;

  test("answers the calls of one turn in one message", async () => {
    const { exchange } = await start();
    const frames = await exchange(...[1, 2, 3].map((callId) => ({ callId, path: statPath, message, isLast: true })));
    expect(new Set(frames.filter(({ isLast }) => isLast).map(({ callId }) => callId))).toEqual(new Set([1, 2, 3]));
  });

  test("refuses an invalid call without affecting others, and ignores frames of unknown calls", async () => {
    const { exchange } = await start();
    const bad = [
      [{ path: "/x.Y/Z" }, "precondition"],
      [{ path: "/holdfast.rpc.v1.MultiplexService/Multiplex" }, "precondition"],
      [{ path: statPath, isLast: true }, "invalidArgument"],
      [{ path: statPath, message: new Uint8Array([255]), timeoutMs: 2 ** 32 - 1 }, "invalidArgument"],
    ] as const;
    for (const [frame, kind] of bad)
      expect((await exchange({ callId: 9, message }, { callId: 1, ...frame })).map(kindOf)).toEqual([kind]);
  });

  test("enforces a deadline without the client's help", async () => {
    const { exchange, signals } = await start();
    expect((await exchange({ callId: 1, path: writePath, timeoutMs: 5 })).map(kindOf)).toEqual(["deadline"]);
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  });

  const large = { callId: 1, message: toBinary(WriteChunkRequestSchema, dataFrame(new Uint8Array(600 * 1024))) };
  test.each([
    ["sends without credit", [large, large, large]],
    ["uses an id twice", [{ callId: 1, path: statPath }]],
  ])("ends the stream and its calls if the client %s", async (_name, frames) => {
    const { exchange, signals } = await start();
    expect((await failure(exchange({ callId: 1, path: writePath }, ...frames))).kind).toBe("invalidArgument");
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  });
});

describe("the client of a shared stream", () => {
  test("uses separate streams if the shared stream is refused, and retries it only after a delay", async () => {
    const answer = concatBytes(frameMessage([toBinary(StatChunkResponseSchema, create(StatChunkResponseSchema))]));
    const headers = { ":status": 200, "content-type": "application/grpc" };
    let askedCount = 0;
    const server = createServer();
    server.on("stream", (stream: ServerHttp2Stream, { ":path": path }) => {
      stream.on("error", () => undefined).resume();
      if (path !== versionedPath(statPath)) {
        askedCount++;
        return stream.respond({ ...headers, "grpc-status": "8" }, { endStream: true });
      }
      stream.respond(headers, { waitForTrailers: true });
      stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" })).end(answer);
    });
    await new Promise<void>((resolve) => void server.listen(0, "127.0.0.1", resolve));
    let nowMs = 0;
    const { network } = createTestNetwork({ clock: { ...createNodeClock(), monotonicMs: () => nowMs } });
    onTestFinished(() => network.close().then(() => void server.close()));
    const client = network.client(ChunkControlService, `127.0.0.1:${(server.address() as AddressInfo).port}`);
    for (const expectedCount of [1, 2]) {
      for (let count = 0; count < 5; count++) await client.statChunk(stat);
      expect(askedCount).toBe(expectedCount);
      nowMs += 10_000;
    }
  });

  test("ends its calls with unavailable when the stream breaks, and opens another", async () => {
    const both = createTestNetwork();
    const { network } = both;
    const first = await network.listen("127.0.0.1:0", served({}, { statChunk: () => new Promise(() => undefined) }));
    await untilMultiplexed(both, first.address);
    const lost = failure(network.client(ChunkControlService, first.address).statChunk(stat));
    await first.close();
    expect((await lost).kind).toBe("unavailable");
    const second = await network.listen(first.address, served());
    onTestFinished(() => network.close().then(() => second.close()));
    await untilMultiplexed(both, second.address);
  });
});
