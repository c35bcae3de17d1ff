import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { GetHistoryRequestSchema } from "@holdfast/proto/fleet/v1/fleet";
import { expect, test } from "vitest";
import { startSimulatedGateway } from "./testing/simulated-gateway.ts";

test("failed requests are counted once in the history, even if the response to their report is lost", async () => {
  const simulated = await startSimulatedGateway();
  const { gateway, masters, world } = simulated;
  const { history } = masters;
  let reportCount = 0;
  masters.history = {
    ...history,
    async reportFailedRequests(request, options) {
      const answer = await history.reportFailedRequests(request, options);
      if (++reportCount > 1) return answer;
      gateway.failures.noteFailure();
      throw new HoldfastError("unavailable", "The answer is lost.");
    },
  };
  gateway.failures.noteFailure();
  gateway.failures.noteFailure();
  await world.runFor(12_000);
  const { samples } = await simulated.settle(masters.fleet.getHistory(create(GetHistoryRequestSchema)));
  expect(samples.reduce((sum, { failedRequests = 0n }) => sum + failedRequests, 0n)).toBe(3n);
  expect(reportCount).toBe(3);
  // Real nodes report their load, so the sample includes it.
  expect(samples.at(-1)?.busyPermille).toBeDefined();
});
