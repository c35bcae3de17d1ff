import { expect, test } from "vitest";
import { createLimit } from "./concurrency.ts";

test("work that waits for its turn fails when it is interrupted, instead of being skipped", async () => {
  const [limit, stop, first] = [createLimit(1), new AbortController(), Promise.withResolvers<string>()];
  const results = Promise.allSettled([limit(() => first.promise, stop.signal), limit(async () => "late", stop.signal)]);
  stop.abort();
  first.resolve("done");
  expect(await results).toMatchObject([{ value: "done" }, { reason: { kind: "cancelled" } }]);
});
