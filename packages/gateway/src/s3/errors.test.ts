import { HoldfastError } from "@holdfast/base";
import { expect, test } from "vitest";
import { s3ErrorOf } from "./errors.ts";

test.each([
  ["InvalidBucketState", "InvalidBucketState"],
  ["PieceReplaced", "InvalidRequest"],
  ["NoSuchLock", "InvalidRequest"],
] as const)("a failed precondition with the reason %s has the S3 error code %s", (reason, code) => {
  expect(s3ErrorOf(new HoldfastError("precondition", "Refused.", { reason })).code).toBe(code);
});
