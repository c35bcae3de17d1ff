import fc from "fast-check";
import { expect, test } from "vitest";
import { findConflicts, mergeText } from "./merge-text.ts";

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

test.each([
  ["lines added at the end", "a\n", "a\nmine\n", "a\ntheirs\n", "a\ntheirs\nmine\n"],
  ["lines added after a line without a line end", "a", "a\nmine", "a\ntheirs", "a\ntheirs\nmine"],
  ["lines added to an empty file", "", "mine", "theirs", "theirs\nmine"],
  ["changes to the same line", "a\nb\n", "mine\nb\n", "theirs\nb\n", "theirs\nmine\nb\n"],
  ["changes to neighbouring lines", "a\nb\n", "A\nb\n", "a\nB\n", "A\nB\n"],
  ["a deletion and a change", "a\nb\n", "b\n", "A\nb\n", "A\nb\n"],
])("keeping both of two %s", (_, base, mine, theirs, expected) => {
  expect(mergeText(base, mine, theirs, ["both"])?.text).toBe(expected);
});

test("each conflict needs its own resolution", () => {
  const texts = ["a\n-\nb\n", "a1\n-\nb1\n", "a2\n-\nb2\n"] as const;
  expect(findConflicts(...texts).map(({ theirs }) => theirs)).toEqual([["a2\n"], ["b2\n"]]);
  expect(mergeText(...texts, ["mine"])).toBeUndefined();
  expect(mergeText(...texts, ["mine", "theirs"])?.text).toBe("a1\n-\nb2\n");
});
