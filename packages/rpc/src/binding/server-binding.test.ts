import { HoldfastError } from "@holdfast/base";
import { createMetrics, createRecordingLogger } from "@holdfast/observability";
import { ChunkControlService } from "@holdfast/proto/chunk/v1/chunk";
import { createSeededRandom } from "@holdfast/runtime/sim";
import { expect, test, vi } from "vitest";
import { wireCodec } from "./message-codec.ts";
import { ServedMethod } from "./server-binding.ts";

const signal = AbortSignal.abort(new Error("The caller has left."));

test.each([
  { what: "a bug", thrown: new TypeError("oops"), kind: "internal", logCount: 1 },
  { what: "the signal's reason", thrown: signal.reason as Error, kind: "cancelled", logCount: 0 },
  { what: "an AbortError", thrown: new DOMException("aborted", "AbortError"), kind: "cancelled", logCount: 0 },
  { what: "a refusal", thrown: new HoldfastError("notFound", "No such chunk."), kind: "notFound", logCount: 0 },
])("after the caller has left, a handler that throws $what ends as $kind", async ({ thrown, kind, logCount }) => {
  const logger = createRecordingLogger();
  const clock = { wallMs: () => 0, monotonicMs: () => 0 };
  const ports = { clock, logger, random: createSeededRandom(1), metrics: createMetrics() };
  const limit = { callsMax: 1, callCount: 0 };
  const method = new ServedMethod(ChunkControlService.method.statChunk, () => Promise.reject(thrown), ports, limit);
  const end = vi.fn<(error: HoldfastError) => void>();

  await method.answerUnary(new Uint8Array(), { signal, requestId: "r", peer: "", respond: vi.fn(), end }, wireCodec);

  expect(end).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ kind }));
  expect(logger.records).toHaveLength(logCount);
});
