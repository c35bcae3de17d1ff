import { expect, test } from "vitest";
import { summarizeRefusals } from "./refusals.ts";

const taken = (name: string) => ({ name, reason: "The name is taken." });

test("a single failure is shown with its reason", () => {
  expect(summarizeRefusals([taken("a.txt")])).toEqual({
    detail: "The name is taken.",
    isShortened: false,
  });
});

test("many failures with the same reason list the first names and count the rest", () => {
  const refusals = ["a", "b", "c", "d", "e"].map(taken);
  expect(summarizeRefusals(refusals)).toEqual({
    detail: "a, b, c and 2 more: The name is taken.",
    isShortened: true,
  });
});

test("the summary omits the reasons if they differ", () => {
  const refusals = [taken("a"), { name: "b", reason: "It is gone." }];
  expect(summarizeRefusals(refusals)).toMatchObject({
    detail: "a and b",
    isShortened: true,
  });
});
