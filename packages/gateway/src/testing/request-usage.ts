import type { ServerResponse } from "node:http";
import { accountClient } from "@holdfast/base";
import { createMetrics } from "@holdfast/observability";
import { createNodeClock } from "@holdfast/runtime/node";
import { defaultHttpConfig } from "../http/http-config.ts";
import { HttpMemory, RequestUsage } from "../http/request-usage.ts";

/** Returns the usage of a request that is served without a gateway. `onPause` is called when its download pauses. */
export function usageOf(response: ServerResponse, pauseMsMin: number, onPause: () => void): RequestUsage {
  const deps = { clock: createNodeClock(), metrics: createMetrics() };
  const memory = new HttpMemory({ ...defaultHttpConfig.memory, pauseMsMin }, deps);
  memory.countPaused = (change) => void (change === 1 && onPause());
  return new RequestUsage(memory, response, { chargeTo: () => undefined }, accountClient(1));
}
