import { create, toBinary } from "@bufbuild/protobuf";
import { createRecordingLogger } from "@holdfast/observability";
import { MultiplexRequestSchema } from "@holdfast/proto/rpc/v1/rpc";
import { createNodeTimers } from "@holdfast/runtime/node";
import { createSeededRandom } from "@holdfast/runtime/sim";
import { expect, test, vi } from "vitest";
import type { RemoteCall } from "../../binding/call.ts";
import { MultiplexServer } from "./multiplex-server.ts";

test("a bug in the server is logged, and ends the shared stream with an internal error", async () => {
  const request = create(MultiplexRequestSchema, { frames: [{ callId: 1, path: "/Service/Method" }] });
  const end = vi.fn<RemoteCall["end"]>();
  const carrier: RemoteCall = {
    signal: new AbortController().signal,
    requestId: "r",
    peer: "",
    receive: async () => toBinary(MultiplexRequestSchema, request),
    send: async () => undefined,
    end,
    abort: end,
  };
  const logger = createRecordingLogger();
  const ports = { logger, random: createSeededRandom(1), timers: createNodeTimers() };

  await new MultiplexServer(carrier, ports, () => {
    throw new TypeError("oops");
  }).run();

  expect(end).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ kind: "internal" }));
  expect(logger.records).toHaveLength(1);
});
