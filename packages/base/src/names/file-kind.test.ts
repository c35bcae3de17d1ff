import { expect, test } from "vitest";
import { extensionOf, kindOf } from "./file-kind.ts";

const file = (name: string) => ({ kind: "file", name }) as const;

test.each([
  ["IMG_2231.JPG", "picture"],
  ["download.jfif", "picture"],
  ["MOV001.MOD", "video"],
  ["go.mod", "other"],
  ["scan.pdf", "pdf"],
  ["Makefile", "code"],
  [".gitignore", "code"],
  ["archive.tar.gz", "archive"],
  ["pdf", "pdf"],
  ["constructor", "other"],
  ["no extension", "other"],
])("%s is a %s", (name, kind) => expect(kindOf(file(name))).toBe(kind));

test("a folder's name does not matter", () => {
  expect(kindOf({ kind: "folder", name: "holiday.jpg" })).toBe("folder");
});

test("extensions are lower-cased, and a leading dot does not start an extension", () => {
  expect([extensionOf("a.TAR"), extensionOf(".env")]).toEqual(["tar", ""]);
});

test.each([
  ["00012.MTS", 9600, "video"],
  ["news.ts", 50_000_000, "video"],
  ["index.mts", 9600, "code"],
])("%s of %i bytes is %s", (name, sizeBytes, kind) => expect(kindOf({ kind: "file", name, sizeBytes })).toBe(kind));
