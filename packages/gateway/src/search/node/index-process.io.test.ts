import { mebibyte, systemClient } from "@holdfast/base";
import { createMetrics, createRecordingLogger } from "@holdfast/observability";
import { MemoryGuard } from "@holdfast/previews/node";
import { createNodeTimers } from "@holdfast/runtime/node";
import { expect, onTestFinished, test, vi } from "vitest";
import { IndexProcess, type IndexCall } from "./index-process.ts";

test("a call fails with `unavailable` if the system refuses to create the process", async () => {
  const logger = createRecordingLogger();
  const index = new IndexProcess(createNodeTimers(), logger, new MemoryGuard({ logger, metrics: createMetrics() }));
  // The environment is too large for a new process.
  vi.stubEnv("LD_LIBRARY_PATH", "x".repeat(4 * mebibyte));
  onTestFinished(() => void vi.unstubAllEnvs());

  await expect(index.call(systemClient, { file: "unused" } as IndexCall)).rejects.toMatchObject({
    kind: "unavailable",
  });

  expect(logger.records.map(({ event }) => event)).toEqual(["search.index_process_failed"]);
});
