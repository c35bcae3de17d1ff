import { expect, test } from "vitest";
import { parseTable } from "./dialect.ts";

test.each([
  ["sep=;\nName;Preis\nBrot;3,50\n", "Name·Preis/Brot·3,50"],
  ['"sep=:"\na:b,c\n1:2,3\n', "a·b,c/1·2,3"],
  ["1,5;2,5\n3,5;4,5\n", "1,5·2,5/3,5·4,5"],
  ['a,b\n"x;y\nz",2\n', "a·b/x;y\nz·2"],
  ["Report, May\na|b\n1|2\n", "Report, May/a·b/1·2"],
  ['a\tb\n"Heat" (1995)\t2\nc\td\n', 'a·b/"Heat" (1995)·2/c·d'],
  ["one\ntwo\n", "one/two"],
])("%j", (text, expected) => {
  const rows = parseTable(text).map((row) => row.join("·"));
  expect(rows.join("/")).toBe(expected);
});
