import { expect, test } from "vitest";
import { autoFormatOf } from "./auto-format.ts";

test.each([
  ["-", { list: "bullet" }],
  ["1.", { list: "ordered" }],
  ["a -", undefined],
  ["See (https://example.org/a?b=1).", { url: "https://example.org/a?b=1", start: 5 }],
  ["https://example.org and", undefined],
])("a space after %j creates %j", (typed, expected) => {
  expect(autoFormatOf(typed)).toEqual(expected);
});
