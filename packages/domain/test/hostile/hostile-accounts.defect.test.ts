import { withPlanted } from "@holdfast/tests-defects";
import { expect, test } from "vitest";
import { runHostileCommands } from "./hostile-run.ts";

test.each([
  { defect: "moveIgnoresSubtreeHeight", violation: /nested too deeply/ },
  { defect: "moveDropsOldSource", violation: /was destroyed/ },
])("hostile accounts find the planted defect $defect", async ({ defect, violation }) => {
  const hunt = () => {
    for (let seed = 0; seed < 200; seed++) runHostileCommands(seed, 300);
  };
  await expect(withPlanted(defect, hunt)).rejects.toThrow(violation);
});
