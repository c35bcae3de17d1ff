import { describe, expect, it } from "vitest";
import { chooseLocal, isUnchanged, type LocalInfo } from "./plan.ts";

const none: LocalInfo = { isFolder: false, isFile: false, isLink: false, isPipe: false, isSocket: false };

describe("which local files are uploaded", () => {
  it.each([
    [{ isFolder: true }, "report", { kind: "folder" }],
    [{ isFile: true }, "report", { kind: "file" }],
    [{ isLink: true }, "follow", { kind: "follow" }],
    [{ isLink: true }, "skip", { kind: "ignore" }],
    [{ isLink: true }, "report", { kind: "leaveOut", reason: expect.stringContaining("--links follow") as string }],
    [{ isPipe: true }, "follow", { kind: "leaveOut", reason: "a pipe" }],
    [{ isSocket: true }, "follow", { kind: "leaveOut", reason: "a socket" }],
    [{}, "follow", { kind: "leaveOut", reason: "a device" }],
  ] as const)("%j with links %s", (info, links, choice) => {
    expect(chooseLocal({ ...none, ...info }, links)).toEqual(choice);
  });

  it.each([
    ["the same", [5, 1_000_123], true],
    ["another size", [6, 1_000_123], false],
    ["another time", [5, 1_000_124], false],
    ["a disk that keeps whole seconds", [5, 1_000_000], true],
    ["another second there", [5, 1_001_000], false],
  ] as const)("%s", (_what, [sizeBytes, modifiedAtMs], isSame) => {
    const here = { sizeBytes: 5, modifiedAtMs: 1_000_123 };
    expect(isUnchanged(here, { sizeBytes, modifiedAtMs })).toBe(isSame);
    expect(isUnchanged({ sizeBytes, modifiedAtMs }, here)).toBe(isSame);
  });

  it("uploads missing files", () => {
    expect(isUnchanged({ sizeBytes: 0, modifiedAtMs: 1 }, undefined)).toBe(false);
  });
});
