import { expect, test } from "vitest";
import { createLimit, forEachConcurrently } from "./concurrency.ts";

test("work that waits for its turn fails when it is interrupted, instead of being skipped", async () => {
  const [limit, stop] = [createLimit(1), new AbortController()];
  const interrupt = async () => {
    stop.abort();
    return "done";
  };
  const results = Promise.allSettled([limit(interrupt, stop.signal), limit(async () => "late", stop.signal)]);
  expect(await results).toMatchObject([{ value: "done" }, { reason: { kind: "cancelled" } }]);
});

const twoAtATime = { concurrencyMax: 2, signal: new AbortController().signal };

test("a failure aborts the other calls, reads no more items, and is thrown after those calls have ended", async () => {
  const steps: string[] = [];
  function* items() {
    for (const item of ["slow", "failing", "late"]) {
      steps.push(`read ${item}`);
      yield item;
    }
  }
  const run = forEachConcurrently(items(), twoAtATime, async (item, signal) => {
    if (item === "slow") await new Promise((resolve) => signal.addEventListener("abort", resolve));
    steps.push(`end ${item}`);
    throw new Error(item);
  });
  await expect(run).rejects.toThrow("failing");
  expect(steps).toEqual(["read slow", "read failing", "end failing", "end slow"]);
});
