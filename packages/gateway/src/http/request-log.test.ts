import { EventEmitter } from "node:events";
import type { ServerResponse } from "node:http";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { neverRests } from "@holdfast/runtime";
import { expect, test, vi } from "vitest";
import { RequestLog } from "./request-log.ts";

test.each([
  { method: "PROPFIND", route: "SyncFiles", statusCode: 207, isBusy: false, isLogged: false },
  { method: "GET", route: "SyncStatus", statusCode: 200, isBusy: false, isLogged: false },
  { method: "PROPFIND", route: "SyncFiles", statusCode: 401, isBusy: false, isLogged: true },
  { method: "GET", route: "SyncFiles", statusCode: 200, isBusy: false, isLogged: true },
  { method: "PROPFIND", route: "SyncFiles", statusCode: 207, isBusy: true, isLogged: true },
])("only an idle gateway leaves polls out of its log: %j", ({ method, route, statusCode, isBusy, isLogged }) => {
  const info = vi.fn<typeof silentLogger.info>();
  const log = new RequestLog({
    logger: { ...silentLogger, info },
    metrics: createMetrics(),
    clock: { monotonicMs: () => 0, wallMs: () => 0 },
    rest: { ...neverRests, isBusy },
    onFailure: () => undefined,
  });
  const response = Object.assign(new EventEmitter(), { statusCode, writableFinished: true });
  log.follow(response as ServerResponse, { method, route, requestId: "1" });
  response.emit("close");
  expect(info).toHaveBeenCalledTimes(isLogged ? 1 : 0);
});
