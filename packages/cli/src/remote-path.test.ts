import { describe, expect, it } from "vitest";
import { formatDuration, formatTable } from "./output.ts";
import { joinPath, remotePath, splitPath } from "./remote-path.ts";

describe("remote paths", () => {
  it("are absolute, without dots, in NFC, without a trailing slash", () => {
    expect(remotePath("/")).toBe("/");
    expect(remotePath("//a//b/")).toBe("/a/b");
    expect(remotePath("/U\u0308ber")).toBe("/\u00dcber");
    expect(remotePath("a/b")).toBe("/a/b");
    for (const bad of ["", ".", "/a/../b", "/./a"]) expect(() => remotePath(bad)).toThrow("remote path");
  });
  it("split and join", () => {
    for (const path of ["/a", "/a/b", "/a b/ü.txt"]) {
      const { folder, name } = splitPath(path);
      expect(joinPath(folder, name)).toBe(path);
    }
  });
});

describe("output formatting", () => {
  it("formats sizes, times and tables", () => {
    expect([0, 42, 3_723].map(formatDuration)).toEqual(["0:00", "0:42", "1:02:03"]);
    expect(
      formatTable(
        ["N", "WHO"],
        [
          [5, "a"],
          [12, "bc"],
        ],
      ),
    ).toBe(" N  WHO\n 5  a\n12  bc");
  });
});
