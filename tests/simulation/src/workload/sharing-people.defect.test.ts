import { withPlanted } from "@holdfast/tests-defects";
import { expect, it } from "vitest";
import { runSeed } from "../run/run-seed.ts";

it("a revoked share that still grants access makes the history non-linearizable", async () => {
  let violation: string | undefined;
  for (let seed = 1; seed <= 20 && violation === undefined; seed++) {
    const { violations } = await withPlanted("revokedShareHolds", () => runSeed(seed, { shape: { hasSharing: true } }));
    violation = violations.find((one) => one.includes("not linearizable"));
  }
  expect(violation).toMatch(/key sharing.*unshare \w+ \w+ -> done/s);
});
