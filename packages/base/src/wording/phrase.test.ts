import { expect, test } from "vitest";
import { decodePhrase, encodePhrase, englishOf, joinSentences, phrase } from "./phrase.ts";

test("chooses the plural form, and never treats a value as a template", () => {
  const sent = (count: number) =>
    phrase("{count, plural, one {# file is in {name}} other {# files are in {name}}}.", { count, name: "#{count}" });
  expect(englishOf(joinSentences(sent(1), sent(2)))).toBe("1 file is in #{count}. 2 files are in #{count}.");
});

test("decodes an encoded phrase, and ignores malformed input", () => {
  const nested = joinSentences(phrase("{name} exists.", { name: "a" }), "Choose another name.");
  expect(decodePhrase(encodePhrase(nested))).toEqual(nested);
  for (const json of ["", "{", "[]", '{"template":"a"}', '{"template":"a","values":{"b":null}}'])
    expect(decodePhrase(json)).toBeUndefined();
});
