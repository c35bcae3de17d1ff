import fc from "fast-check";
import { expect, test } from "vitest";
import { KeyMatcher } from "./key-matcher.ts";

const text = fc.string({ unit: fc.constantFrom("a", "a", "/", "😀", "*", "*", "?"), maxLength: 5 });
const matchesNaively = (pattern: string, key: string): boolean =>
  new RegExp(`^${pattern.replaceAll("?", ".").replaceAll("*", ".*")}$`, "u").test(key);

test("the matcher agrees with a regular expression, and what it says about a folder holds for every key in it", () => {
  const agrees = fc.property(fc.array(text, { maxLength: 3 }), text, text, (patterns, start, rest) => {
    const folder = KeyMatcher.of(patterns).after(start);
    const isMatch = patterns.some((pattern) => matchesNaively(pattern, start + rest));
    return folder.after(rest).isMatch === isMatch && (isMatch ? folder.mayMatch : !folder.matchesAll);
  });
  expect(fc.check(agrees, { numRuns: 5000 }).counterexample).toBeNull();
});

test("a pattern that would make a regular expression backtrack forever is matched", () => {
  const matcher = KeyMatcher.of([`${"*a".repeat(999)}b`]).after("a".repeat(1023));
  expect([matcher.isMatch, matcher.after("b").isMatch]).toEqual([false, true]);
});
