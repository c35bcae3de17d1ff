import { Code, ConnectError } from "@connectrpc/connect";
import { HoldfastError } from "@holdfast/base";
import { ErrorKind, ErrorDetailSchema } from "@holdfast/proto/errors/v1/errors";
import { describe, expect, it } from "vitest";
import { toHoldfastError } from "./call-errors.ts";
import { exitCodeOf, ExitSignal, UsageError } from "./exit-code.ts";

describe("exit codes", () => {
  it.each([
    ["notFound", 3],
    ["nameTaken", 4],
    ["notEmpty", 4],
    ["unauthenticated", 5],
    ["denied", 5],
    ["noSpace", 6],
    ["quotaExceeded", 6],
    ["unavailable", 7],
    ["deadline", 7],
    ["checksumMismatch", 9],
    ["cancelled", 130],
    ["internal", 1],
  ] as const)("%s ends with %i", (kind, code) => {
    expect(exitCodeOf(new HoldfastError(kind, ""))).toBe(code);
  });
  it("usage errors give 2, an ExitSignal its own code, bugs 1", () => {
    expect(exitCodeOf(new UsageError("x"))).toBe(2);
    expect(exitCodeOf(new ExitSignal(12, "x"))).toBe(12);
    expect(exitCodeOf(new TypeError("x"))).toBe(1);
  });
  it("reports local errors as local, not as the server's", () => {
    const error = Object.assign(new Error("EACCES"), { code: "EACCES", syscall: "scandir", path: "/home/x/y" });
    const told = toHoldfastError(error);
    expect(told.message).toBe("/home/x/y cannot be read: permission denied.");
    expect(exitCodeOf(told)).toBe(5);
  });
  it.each(["EPIPE", "EHOSTUNREACH"])("reports %s as unavailable, although Connect calls it Internal", (code) => {
    const cause = Object.assign(new Error(code), { code });
    expect(toHoldfastError(ConnectError.from(cause, Code.Internal)).kind).toBe("unavailable");
  });
  it("names the address that it could not connect to, which may be one that was saved long ago", () => {
    const cause = Object.assign(new Error("x"), { code: "ECONNREFUSED", address: "127.0.0.1", port: 8080 });
    expect(toHoldfastError(ConnectError.from(cause)).message).toContain("(ECONNREFUSED at 127.0.0.1:8080)");
  });
  it("does not report a programming error as a connection error", () => {
    const bug = Object.assign(new TypeError("x"), { code: "ERR_INVALID_ARG_TYPE" });
    expect(toHoldfastError(bug).kind).toBe("internal");
  });
  it("prefers the gateway's error detail to the transport's code", () => {
    const detail = {
      kind: ErrorKind.NOT_EMPTY,
      message: "The folder has entries.",
      requestId: "r1",
      leaderAddress: "",
    };
    const wire = new ConnectError("x", Code.FailedPrecondition, undefined, [
      { desc: ErrorDetailSchema, value: detail },
    ]);
    expect(toHoldfastError(wire)).toMatchObject({
      kind: "notEmpty",
      message: "The folder has entries.",
      requestId: "r1",
    });
    expect(toHoldfastError(new ConnectError("gone", Code.NotFound))).toMatchObject({ kind: "notFound" });
  });
});
