import { checkName } from "@holdfast/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { leavesFolder, storableName } from "./item-path.ts";

test("absolute paths and parent folders are outside, but the top of the archive is not", () => {
  const paths = ["/", "./", "a/./b", "..a/b..", "c:d", "../a", "a/../../b", "a/..", "/etc/hosts", "//host/a", "C:/a"];
  expect(paths.filter(leavesFolder)).toEqual(paths.slice(5));
});

test("every name becomes one that can be stored, and keeps its extension", () => {
  const units = fc.array(fc.oneof(fc.nat(0x2e), fc.integer({ min: 0x30, max: 0xffff })), {
    maxLength: 300,
    size: "max",
  });
  fc.assert(
    fc.property(units, (codes) => {
      const name = storableName(`a${String.fromCharCode(...codes)}.txt`, { isFolder: false });
      expect([checkName(name), name.slice(-4)]).toEqual([undefined, ".txt"]);
    }),
  );
});
