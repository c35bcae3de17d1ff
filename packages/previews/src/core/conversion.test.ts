import { expect, test } from "vitest";
import { isWorthConverting } from "./conversion.ts";

test.each([
  ["letter.doc", "small", "none", true],
  ["budget.xlsb", "large", "none", true],
  ["stress.docx", "small", "unknown", true],
  ["logo.eps", "small", "none", true],
  ["plan.vsdx", "text", "none", true],
  ["talk.key", "text", "none", true],
  ["locked.docx", "small", "locked", false],
  ["prices.csv", "small", "none", false],
  ["photo.jpg", "small", "unknown", false],
  ["letter.doc", "text", "none", false],
  ["plan.vsdx", "tags", "none", false],
] as const)("%s is converted for the job %s after the result %s: %s", (name, wanted, result, isConverted) => {
  expect(isWorthConverting(name, wanted, result)).toBe(isConverted);
});
