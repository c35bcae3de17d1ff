import { withPlanted } from "@holdfast/tests-defects";
import { expect, test } from "vitest";
import { compareWithModel } from "./random-commands.ts";

test("the model detects a revoked share that still gives access", async () => {
  const comparing = withPlanted("revokedShareHolds", () => compareWithModel({ numRuns: 200, endOnFailure: true }));
  await expect(comparing).rejects.toHaveProperty("cause.message", expect.stringMatching(/unshare \S+ \w+ -> done/));
});
