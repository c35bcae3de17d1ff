import { expect, it } from "vitest";
import { internalErrorsInLog, withoutErrorsOfEarlierBuild } from "./internal-errors.ts";

const errorsIn = (...lines: readonly object[]): readonly string[] =>
  internalErrorsInLog("master-1", lines.map((line) => JSON.stringify(line)).join("\n"));

it("finds internal errors in a log, but not the errors that faults cause", () => {
  const found = errorsIn({ event: "raft.disk_stalled" }, { event: "rpc.handler_failed", stack: "TypeError: no row" });
  expect(found).toEqual([expect.stringContaining("TypeError: no row")]);
});

it("excuses only the errors that started in the earlier build", () => {
  const earlier = errorsIn({ event: "rpc.handler_failed", incidentId: "0a0a0a", requestId: "1b1b1b" });
  const passedOn = errorsIn({ event: "gateway.request_failed", reason: "quote incident 0a0a0a to the operator" });
  const failedRetry = errorsIn({ event: "rpc.handler_failed", incidentId: "2c2c2c", requestId: "1b1b1b" });
  expect(withoutErrorsOfEarlierBuild([...earlier, ...passedOn, ...failedRetry], earlier)).toEqual(failedRetry);
});
