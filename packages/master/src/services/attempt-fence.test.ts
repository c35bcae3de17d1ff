import { create } from "@bufbuild/protobuf";
import { CallAttemptSchema } from "@holdfast/proto/master/v1/commands";
import { expect, test } from "vitest";
import { AttemptFence } from "./attempt-fence.ts";

const term = 3n;
const newFence = () => new AttemptFence(() => Number(term));
const attempt = (isRepeated: boolean, callNumber = 1n) => create(CallAttemptSchema, { term, callNumber, isRepeated });

test("the fence stores the whole of a valid request id, but no more than that of a longer one", () => {
  const fence = newFence();
  const longestId = "a".repeat(64);
  expect(fence.check(`${longestId}x`, attempt(true))).toBeUndefined();
  expect(fence.check(`${longestId}y`, attempt(false))).toBe(term);
  expect(fence.check(`${longestId.slice(0, -1)}b`, attempt(false))).toBeUndefined();
});

test("the fence remembers the last 10,000 repeated calls, and no calls that needed only one attempt", () => {
  const fence = newFence();
  for (let callNumber = 1n; callNumber <= 10_001n; callNumber++) {
    fence.check("repeated", attempt(true, callNumber));
    fence.check("single", attempt(false, callNumber));
  }
  expect(fence.check("repeated", attempt(false, 1n))).toBeUndefined();
  expect(fence.check("repeated", attempt(false, 2n))).toBe(term);
});
