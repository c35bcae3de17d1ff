import { expect, test } from "vitest";
import { parseChecksummed, stringifyChecksummed } from "./checksummed-json.ts";

test("a changed digit is detected, and an object from before checksums were written is accepted", () => {
  const fields = { idFloor: 500, hasRows: true };
  const text = stringifyChecksummed(fields);
  const texts = [text, text.replace("500", "504"), JSON.stringify(fields)];
  expect(texts.map(parseChecksummed)).toEqual([fields, undefined, fields]);
});
