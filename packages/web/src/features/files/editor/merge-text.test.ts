import fc from "fast-check";
import { expect, test } from "vitest";
import { mergeText } from "./merge-text.ts";

test.each([
  ["different lines", "A\n\t b \nc", "a\n\t b \nC\n", "A\n\t b \nC\n"],
  ["a deletion and an addition", "\t b \nc", "a\n\t b \nc\nd", "\t b \nc\nd"],
  ["the same change", "A\n\t b \nc", "A\n\t b \nc", "A\n\t b \nc"],
  ["the same line", "mine\n\t b \nc", "theirs\n\t b \nc", undefined],
  ["an emptied file", "A\n\t b \nc", "", undefined],
])("merging %s", (_, mine, theirs, expected) => {
  expect(mergeText("a\n\t b \nc", mine, theirs)?.text).toBe(expected);
});

test("the edits turn my text into the merged text", () => {
  const text = fc.string({ unit: fc.constantFrom("a", "😀", "\n") });
  fc.assert(
    fc.property(text, text, (mine, theirs) => {
      const merged = mergeText(mine, mine, theirs);
      const edited = merged?.edits.reduceRight(
        (all, { from, to, insert }) => all.slice(0, from) + insert + all.slice(to),
        mine,
      );
      expect([merged?.text, edited]).toEqual([theirs, theirs]);
    }),
  );
});

test("a last line without a line end is not joined with an added line", () => {
  expect(mergeText("a\nb\n", "a\nb", "a\nb\nc\n")).toBeUndefined();
  expect(mergeText("a\nb\n", "a\nb\nc", "a\nb\nd")).toBeUndefined();
});

test("texts with very many equal lines are not merged", () => {
  const base = "0\n1\n".repeat(2000);
  expect(mergeText(base, `mine\n${base}`, `${base}theirs`)).toBeUndefined();
});
