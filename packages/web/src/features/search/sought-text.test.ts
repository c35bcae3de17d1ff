import { expect, test } from "vitest";
import { soughtIn } from "./sought-text.ts";

test.each([
  ["…all |invoices| are due…", { text: "invoices", context: "all invoices are due" }],
  ["|Harbour| |Cafe| has a |letterpress|", { text: "Harbour Cafe", context: "Harbour Cafe has a letterpre" }],
  ["|The| new |letterpress|", { text: "letterpress", context: "The new letterpress" }],
  ["No highlight", undefined],
])("the result %j opens at %j", (marked, expected) => {
  expect(soughtIn(marked.split("|").map((text, at) => ({ text, isMatch: at % 2 === 1 })))).toEqual(expected);
});
