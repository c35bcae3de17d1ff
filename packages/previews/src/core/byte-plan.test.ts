import { expect, test } from "vitest";
import { clampRange } from "./byte-plan.ts";

test.each([
  [2, 3, { offsetBytes: 2, lengthBytes: 3 }],
  [-1, 99, { offsetBytes: 0, lengthBytes: 10 }],
  [99, 1, { offsetBytes: 10, lengthBytes: 0 }],
  [Number.NaN, 4, { offsetBytes: 0, lengthBytes: 4 }],
  [2, 0.5, { offsetBytes: 2, lengthBytes: 0 }],
])("offset %d and length %d become a valid range in a file of ten bytes", (offsetBytes, lengthBytes, expected) => {
  expect(clampRange({ offsetBytes, lengthBytes }, 10)).toEqual(expected);
});
