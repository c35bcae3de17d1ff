import { must } from "@holdfast/base";
import { expect, test } from "vitest";
import { decodeRecord, encodeRecord, outcomeOfRecord, recordOf } from "./cache-record.ts";

test.each([
  ["processBytesMax", "notEnoughMemory", false],
  ["processBytesMax", "tookTooLong", true],
  ["processBytesMax", "damaged", true],
  ["cpuMsMax", "tookTooLong", false],
  ["cpuMsMax", "notEnoughMemory", true],
] as const)("after %s is raised, the failure %s is still cached: %s", (limit, reason, isKept) => {
  const failure = { kind: "failed", reason } as const;
  const before = { extension: "jpg", nowMs: 0, processBytesMax: 1000, cpuMsMax: 1000 };
  const written = encodeRecord(must(recordOf(failure, undefined, before), "failures are cached"));
  const record = must(decodeRecord(written), "the record is intact");
  expect(outcomeOfRecord(record, before)).toEqual(failure);
  expect(outcomeOfRecord(record, { ...before, [limit]: 2000 })).toEqual(isKept ? failure : undefined);
});
