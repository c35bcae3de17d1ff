import { expect, test } from "vitest";
import { checkEmail, checkPersonName } from "./checks.ts";

test("names and addresses may use right-to-left scripts, but no bidirectional overrides", () => {
  expect([checkEmail("דנה@example.org"), checkPersonName("דנה\u200f")]).toEqual([undefined, undefined]);
  expect([checkEmail("ann\u202e@example.org"), checkPersonName("Ann\u202e")]).not.toContain(undefined);
});
