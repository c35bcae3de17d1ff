import { expect, it } from "vitest";
import { HoldfastError } from "./errors.ts";
import {
  ignoreHoldfastError,
  ignoreMissingFile,
  ignoreSystemError,
  ignoringInstancesOf,
  ignoringKinds,
} from "./expected-errors.ts";

const systemError = (code: string): Error => Object.assign(new Error(code), { code, syscall: "open" });
const bug = Object.assign(new TypeError("a bug"), { code: "ERR_INVALID_ARG_TYPE" });

it.each([
  ["ignoreMissingFile", ignoreMissingFile, systemError("ENOENT"), systemError("EIO")],
  ["ignoreSystemError", ignoreSystemError, systemError("EIO"), bug],
  ["ignoreHoldfastError", ignoreHoldfastError, new HoldfastError("unavailable", "offline"), bug],
  [
    "ignoringKinds",
    ignoringKinds("notFound"),
    new HoldfastError("notFound", "gone"),
    new HoldfastError("denied", "no"),
  ],
  ["ignoringInstancesOf", ignoringInstancesOf(SyntaxError), new SyntaxError("not JSON"), bug],
])("%s ignores the expected error and rethrows another one", (_name, handler, expected, other) => {
  expect(handler(expected)).toBeUndefined();
  expect(() => handler(other)).toThrow(other);
});
