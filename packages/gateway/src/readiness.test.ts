import { create } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { GetClusterStatusResponseSchema } from "@holdfast/proto/master/v1/status";
import { Intent, Liveness } from "@holdfast/proto/model/v1/model";
import type { Clock, Timers } from "@holdfast/runtime";
import { expect, it } from "vitest";
import type { Masters } from "./fs/ports.ts";
import { Readiness, type ReadinessAnswer } from "./readiness.ts";

const { LIVE: live, DEAD: dead, UNSPECIFIED: unknown } = Liveness;

/**
 * Runs one readiness check per second, each with the given node states, and returns the last result. Uploads need two
 * nodes.
 */
async function answerAfter(...checks: (Liveness[] | "no leader")[]): Promise<ReadinessAnswer> {
  const getClusterStatus: Masters["queries"]["getClusterStatus"] = async () => {
    const found = checks.shift();
    if (!Array.isArray(found)) throw new HoldfastError("unavailable", "No master leads.");
    const nodes = found.map((liveness) => ({ liveness, intent: Intent.ACTIVE }));
    return create(GetClusterStatusResponseSchema, { writeCopiesMin: 2, nodes });
  };
  let nowMs = 0;
  const clock = { monotonicMs: () => (nowMs += 1000) } as Clock;
  const readiness = new Readiness({ queries: { getClusterStatus } } as Masters, clock, {} as Timers);
  readiness.accountsSeeded();
  while (checks.length > 1) await readiness.check();
  return readiness.check();
}

it("stays ready while the nodes have yet to report to a new leader", async () => {
  expect(await answerAfter([live, live], "no leader", [live, unknown])).toEqual({ isReady: true, reason: "ready" });
});

it("does not count nodes that have not reported yet, and gives no advice about them", async () => {
  const waiting = { isReady: false, reason: "The nodes have not reported to the new leader yet." };
  expect(await answerAfter([live, unknown])).toEqual(waiting);
  expect(await answerAfter([live, live], [live, dead], [live, unknown])).toEqual(waiting);
});

it("is not ready if too few nodes could still report", async () => {
  expect(await answerAfter([live, live], [dead, unknown])).toMatchObject({ isReady: false });
});
