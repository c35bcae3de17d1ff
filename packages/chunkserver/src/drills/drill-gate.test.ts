import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, test } from "vitest";
import { DrillGate } from "./drill-gate.ts";

test("a call whose caller has already given up is cancelled", async () => {
  const { timers } = createSimWorld(1).machine("node").startProcess();
  const call = new DrillGate().begin({ signal: AbortSignal.abort() }, timers);
  await expect(call.race(Promise.resolve())).rejects.toMatchObject({ kind: "cancelled" });
});
