import path from "node:path";
import { expect, test } from "vitest";
import { filePatternsOf, tiers } from "./test-tiers.ts";

function isSelected(file: string, tierName: string | undefined): boolean {
  const { include, exclude } = filePatternsOf("browser", tierName);
  const matches = (pattern: string): boolean => path.matchesGlob(file, pattern);
  return include.some(matches) && !exclude.some(matches);
}

test.each([
  ["tests/e2e/files.smoke.browser.test.ts", "first"],
  ["tests/e2e/comments.browser.test.ts", "system"],
])("%s is only in the %s tier, and can be run without naming its tier", (file, tierName) => {
  expect(Object.keys(tiers).filter((name) => isSelected(file, name))).toEqual([tierName]);
  expect(isSelected(file, undefined)).toBe(true);
});
