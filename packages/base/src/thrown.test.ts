import { expect, it } from "vitest";
import { ignoringCodes, stackOf } from "./thrown.ts";

const systemError = (code: string): Error => Object.assign(new Error(code), { code });

it("includes each cause in a stack trace once, even if the causes form a cycle", () => {
  const inner = new TypeError("inner");
  const outer = new Error("outer", { cause: inner });
  inner.cause = outer;
  expect(stackOf(outer).match(/^\S.*/gm)).toEqual(["Error: outer", "Caused by: TypeError: inner"]);
});

it("ignores only the listed error codes", () => {
  expect(ignoringCodes("ENOENT")(systemError("ENOENT"))).toBeUndefined();
  expect(() => ignoringCodes("ENOENT")(systemError("EIO"))).toThrow("EIO");
});
