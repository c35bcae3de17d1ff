import { expect, it } from "vitest";
import { stackOf } from "./thrown.ts";

it("includes each cause in a stack trace once, even if the causes form a cycle", () => {
  const inner = new TypeError("inner");
  const outer = new Error("outer", { cause: inner });
  inner.cause = outer;
  expect(stackOf(outer).match(/^\S.*/gm)).toEqual(["Error: outer", "Caused by: TypeError: inner"]);
});
