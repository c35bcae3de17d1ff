import { expect, test } from "vitest";
import { topFolderOf } from "./zip-tree.ts";

test("folders are found whether a zip lists them or not, and with either kind of slash", () => {
  const paths = ["10.txt", "/2.txt", "b/", "b/c/d.txt", "a\\e.txt", "empty/", "/"];
  const top = topFolderOf(paths.map((path) => ({ path, isFolder: path.endsWith("/"), sizeBytes: 1, isLocked: false })));
  expect(top.files.map(({ path }) => path)).toEqual(["2.txt", "10.txt"]);
  expect(top.folders.map(({ name, entries }) => [name, ...entries.map(({ path }) => path)])).toEqual([
    ["a", "e.txt"],
    ["b", "c/d.txt"],
    ["empty"],
  ]);
});
