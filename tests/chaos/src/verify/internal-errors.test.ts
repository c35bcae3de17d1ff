import { expect, it } from "vitest";
import { internalErrorsInLog } from "./internal-errors.ts";

const errorsIn = (...lines: readonly object[]): readonly string[] =>
  internalErrorsInLog("master-1", lines.map((line) => JSON.stringify(line)).join("\n"));

it("finds internal errors in a log, but not the errors that faults cause", () => {
  const found = errorsIn({ event: "raft.disk_stalled" }, { event: "rpc.handler_failed", stack: "TypeError: no row" });
  expect(found).toEqual([expect.stringContaining("TypeError: no row")]);
});
