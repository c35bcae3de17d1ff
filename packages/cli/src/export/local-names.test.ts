import { nameCollisionKey, portableName } from "@holdfast/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { LocalNames, type NameRules } from "./local-names.ts";

const linux: NameRules = { foldsNames: false, isForWindows: false, canStore: (name) => name.length <= 255 };
const exFat: NameRules = { ...linux, foldsNames: true, isForWindows: true };
const shortAscii: NameRules = { ...linux, canStore: (name) => name.length <= 143 && name.every((byte) => byte < 0x80) };

function localNames(rules: NameRules, names: readonly string[], { isChild = true } = {}) {
  const local = new LocalNames(rules, (name) => isChild && names.includes(name));
  return names.map((name, entryId) => local.claim({ name, entryId, isFolder: false }, { isChild }));
}

const namesOn = (...parameters: Parameters<typeof localNames>) =>
  localNames(...parameters).map(({ name }) => name.toString());

test("names that the file system can store stay as they are", () => {
  const names = ["a.txt", "A.txt", "12:30?.txt", "con", "end.", "é".repeat(127), "REPORT~1.TXT"];
  expect(namesOn(linux, names)).toEqual(names);
  expect(localNames(linux, names).filter(({ isChanged }) => isChanged)).toEqual([]);
});

test("names that exFAT refuses or treats as equal are changed, and never take the name of another file", () => {
  expect(namesOn(exFat, ["a.txt", "A.txt", "a:b", "a_b", "con.txt", "end.", "REPORT~1.TXT"])).toEqual([
    "a.txt",
    "A (1).txt",
    "a_b (2)",
    "a_b",
    "con_.txt",
    "end_",
    "REPORT_1.TXT",
  ]);
});

test("a long name is shortened and keeps its extension", () => {
  const long = "x".repeat(200);
  expect(namesOn(shortAscii, [`${long}1.jpg`, `${long}2.jpg`, "é.txt"])).toEqual([
    `${"x".repeat(126)}.jpg`,
    `${"x".repeat(122)} (1).jpg`,
    "_.txt",
  ]);
});

test("escaped bytes are restored as in a download, unless another file has that name", () => {
  const [invalid, whole, composed] = localNames(linux, ["a\u201bFF", "\u201bC3\u201bA9", "é"]);
  expect(invalid).toEqual({ name: Buffer.from([0x61, 0xff]), isChanged: false });
  expect([whole?.name.toString(), composed?.name.toString()]).toEqual(["\u201bC3\u201bA9", "é"]);
});

test("any names become distinct names that can be stored and stay inside their folder", () => {
  const pieces = ["a", "A", ".", "..", "/", "\0", "\\", ":", " ", "é", "e\u0301", "ß", "SS", "~1", " (1)", "nul", "_"];
  const name = fc.array(fc.constantFrom(...pieces, "x".repeat(120)), { maxLength: 3 }).map((parts) => parts.join(""));
  fc.assert(
    fc.property(fc.constantFrom(linux, exFat, shortAscii), fc.array(name), fc.boolean(), (rules, given, isChild) => {
      // The items of a trash can have the same name, whereas the children of a folder cannot.
      const names = namesOn(rules, isChild ? [...new Set(given)] : given, { isChild });
      expect(new Set(rules.foldsNames ? names.map(nameCollisionKey) : names).size).toBe(names.length);
      for (const local of names) {
        expect(local).not.toMatch(/^\.{0,2}$|[/\0]/);
        expect(rules.canStore(Buffer.from(local))).toBe(true);
        if (rules.isForWindows) expect(portableName(local)).toBe(local);
      }
    }),
  );
});
