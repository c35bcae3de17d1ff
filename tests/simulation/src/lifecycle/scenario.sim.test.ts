import { expect, inject, it } from "vitest";
import { playLifecycle } from "./scenario.ts";

const seedCount = inject("isSoak") ? 20 : 1;

it("a lifecycle rule deletes nothing when the clocks jump, and finishes its work through changes of leader", async () => {
  for (let seed = inject("seed"); seed < inject("seed") + seedCount; seed++)
    expect(await playLifecycle(seed), `seed ${seed}`).toEqual([]);
});
