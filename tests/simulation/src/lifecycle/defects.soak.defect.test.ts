import { withPlanted } from "@holdfast/tests-defects";
import { expect, it } from "vitest";
import { lifecycleDefects } from "./defects.ts";
import { playLifecycle } from "./scenario.ts";

it.each(lifecycleDefects)("the scenario of lifecycle rules detects $name", async ({ name, violation }) => {
  const [first] = await withPlanted(name, () => playLifecycle(1));
  expect(first).toMatch(violation);
});
