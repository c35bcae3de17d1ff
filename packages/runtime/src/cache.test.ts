import { expect, test } from "vitest";
import { createCache } from "./cache.ts";

test("an entry expires by the given clock, even if it was set at time 0 and has just been read", () => {
  let nowMs = 0;
  const cache = createCache<string, number>({
    sizeMax: 2,
    expiry: { clock: { monotonicMs: () => nowMs }, afterMs: 10 },
  });
  cache.set("a", 1);
  nowMs = 10;
  expect(cache.get("a")).toBe(1);
  nowMs = 11;
  expect(cache.get("a")).toBeUndefined();
});

test("a full cache evicts the least recently used entry, and an empty value counts as 1", () => {
  const cache = createCache<string, string>({ sizeMax: 4, sizeOf: ({ length }) => length });
  cache.set("used", "12").set("unused", "12").get("used");
  cache.set("empty", "");
  expect([...cache.keys()]).toEqual(["empty", "used"]);
});
