import { expect, it } from "vitest";
import { parseConfigFile } from "./config-file.ts";

it.each([
  ["a=1", "1"],
  ["\uFEFF  a = two words \r", "two words"],
  ["a = 1 # a comment", "1"],
  ["a = # a comment", ""],
  ["a = https://example.org/#top?b=c", "https://example.org/#top?b=c"],
  ['a = " # " # a comment', " # "],
  [`a = '{"to":"{to}"}'`, '{"to":"{to}"}'],
  ['a = {"to":"{to}"}', '{"to":"{to}"}'],
])("reads %j", (line, text) => {
  const { entries, problems } = parseConfigFile("f", `${line}\n\n# b = 2\n`);
  expect([[...entries], problems]).toEqual([[["a", { text, place: "f, line 1" }]], []]);
});

it("reports every malformed line by its number, without quoting it", () => {
  expect(parseConfigFile("f", 'a = 1\nsecret\nb = "secret\na = 2').problems).toEqual([
    'f, line 2: expected a line of the form "name = value"',
    "f, line 3: b: the quotes must enclose the whole value",
    "f, line 4: a is already set (f, line 1)",
  ]);
});
