import { create } from "@bufbuild/protobuf";
import { TreeEntrySchema, type TreeEntry } from "@holdfast/proto/master/v1/archives";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { expect, it } from "vitest";
import { archiveEntries } from "./archive-entries.ts";

function item(depth: number, name: string, isFolder = false): TreeEntry {
  return create(TreeEntrySchema, { depth, name, kind: isFolder ? EntryKind.FOLDER : EntryKind.FILE, crc32: 1 });
}

it("creates unique paths that every tool can unpack", () => {
  const tree = [
    item(0, "a.txt"),
    item(0, "a.txt"),
    item(0, "trip", true),
    item(1, "a.txt"),
    item(1, "c:d"),
    item(1, "c_d"),
    item(1, "empty", true),
    item(1, "x\\y"),
    item(0, "trip", true),
    item(1, ".profile"),
  ];
  expect(archiveEntries(tree).map(({ path }) => path)).toEqual([
    "a.txt",
    "a (2).txt",
    "trip/",
    "trip/a.txt",
    "trip/c_d",
    "trip/c_d (2)",
    "trip/empty/",
    "trip/x_y",
    "trip (2)/",
    "trip (2)/.profile",
  ]);
});

it("puts the content of a root folder at the top level", () => {
  const tree = [item(0, "", true), item(1, "docs", true), item(2, "a"), item(1, "b")];
  expect(archiveEntries(tree).map(({ path }) => path)).toEqual(["docs/", "docs/a", "b"]);
});

it.each([
  [
    ["PICT0008.JPG", "pict0008.jpg", "Pict0008 (2).jpg"],
    ["PICT0008.JPG", "pict0008 (2).jpg", "Pict0008 (2) (2).jpg"],
  ],
  [
    ["Straße", "STRASSE", "STRAẞE", "ΟΔΟΣ", "οδοσ"],
    ["Straße", "STRASSE (2)", "STRAẞE (3)", "ΟΔΟΣ", "οδοσ (2)"],
  ],
  [
    ["é", "e\u0301", "a\u200cb", "ab"],
    ["é", "e\u0301 (2)", "a\u200cb", "ab (2)"],
  ],
  [
    ["what?.txt", "what*.txt", '<"|>'],
    ["what_.txt", "what_ (2).txt", "____"],
  ],
  [
    ["end", "end.", "end ", "..."],
    ["end", "end_", "end_ (2)", ".._"],
  ],
  [
    ["NUL", "con.tar.gz", "COM1 .txt", "console"],
    ["NUL_", "con_.tar.gz", "COM1_ .txt", "console"],
  ],
  [
    ["IMG~1.JPG", "Program Files", "PROGRA~1"],
    ["IMG~1.JPG", "Program Files", "PROGRA~1 (2)"],
  ],
  [
    [`${"x".repeat(251)}.txt`, `${"X".repeat(251)}.txt`],
    [`${"x".repeat(251)}.txt`, `${"X".repeat(247)} (2).txt`],
  ],
])("keeps %j apart on Windows and macOS", (names, paths) => {
  expect(archiveEntries(names.map((name) => item(0, name))).map(({ path }) => path)).toEqual(paths);
});

it("keeps a folder and a file apart if their names differ only in case", () => {
  const tree = [item(0, "Docs", true), item(1, "a"), item(0, "docs", true), item(1, "a"), item(0, "DOCS")];
  expect(archiveEntries(tree).map(({ path }) => path)).toEqual([
    "Docs/",
    "Docs/a",
    "docs (2)/",
    "docs (2)/a",
    "DOCS (3)",
  ]);
});

it("refuses a path that the zip format cannot hold", () => {
  const tree = Array.from({ length: 256 }, (_, depth) => ({ ...item(depth, "n".repeat(255)), kind: EntryKind.FOLDER }));
  expect(archiveEntries(tree.slice(0, -1))).toHaveLength(255);
  expect(() => archiveEntries(tree)).toThrow(/too long for one zip/);
});
