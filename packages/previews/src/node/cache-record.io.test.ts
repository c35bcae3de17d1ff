import { must } from "@holdfast/base";
import { expect, test } from "vitest";
import { decodeRecord, encodeRecord, outcomeOfRecord, recordOf } from "./cache-record.ts";

test.each([
  ["notEnoughMemory", false],
  ["damaged", true],
] as const)("after workers get more memory, the failure %s is still cached: %s", (reason, isKept) => {
  const failure = { kind: "failed", reason } as const;
  const before = { extension: "jpg", nowMs: 0, processBytesMax: 1000 };
  const written = encodeRecord(must(recordOf(failure, undefined, before), "failures are cached"));
  const record = must(decodeRecord(written), "the record is intact");
  expect(outcomeOfRecord(record, before)).toEqual(failure);
  expect(outcomeOfRecord(record, { ...before, processBytesMax: 2000 })).toEqual(isKept ? failure : undefined);
});
