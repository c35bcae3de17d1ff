import { expect, test } from "vitest";
import { scrubOf } from "./scrub.ts";

const scrub = { periodMs: 1000, verifiedPerMille: 1000, oldestVerifiedAtMs: 5, requestedAtMs: 0, requestedPerMille: 0 };
const node = (change: Partial<typeof scrub>, isSilent = false) => ({
  isSilent,
  usedBytes: 99,
  scrub: { ...scrub, isOverdue: false, ...change },
});

test("the last report of an offline node is ignored", () => {
  expect(scrubOf([node({}, true)])).toBeUndefined();
  expect(scrubOf([node({}, true), node({ verifiedPerMille: 500 })])).toMatchObject({ share: 0.5, unknownCount: 1 });
});

test("a requested pass counts the nodes that have finished it, but not earlier passes", () => {
  const done = node({ requestedAtMs: 900_000, requestedPerMille: 1000 });
  const earlier = node({ requestedAtMs: 1000, requestedPerMille: 1000 });
  const running = node({ requestedAtMs: 900_010, requestedPerMille: 500 });
  expect(scrubOf([done, earlier, running, node({})])?.requestedShare).toBe(0.75);
  expect(scrubOf([done, earlier])?.requestedShare).toBeUndefined();
});
