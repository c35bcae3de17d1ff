import { must } from "@holdfast/base";
import { encodeText, type Encoding } from "@holdfast/text";
import { expect, test } from "vitest";
import { formatText, parseText } from "./text-format.ts";

const bytesOf = (text: string, encoding: Encoding) => must(encodeText(text, encoding), "the encoding has the text");

test.for<[Encoding, string]>([
  ["utf-8", "a\nb \ufffd"],
  ["utf-8", "\ufeffa\r\nb\r\n"],
  ["utf-16be", "\ufeffa\rb"],
  ["windows-1251", "да\r\nнет"],
  ["utf-8", ""],
])("a file in %s is written back as it was: %j", ([encoding, content]) => {
  const bytes = bytesOf(content, encoding);
  const { text, format } = must(parseText(bytes, encoding), "it is valid");
  expect(text).not.toMatch(/[\r\ufeff]/);
  expect(format.hasMixedLineEnds).toBe(false);
  expect(formatText(text, format)).toEqual(bytes);
});

test("mixed line endings are detected, and the most frequent one is used", () => {
  const { format } = parseText(bytesOf("a\nb\r\nc\r\n", "utf-8"), "utf-8") ?? {};
  expect(format).toMatchObject({ lineEnd: "\r\n", hasMixedLineEnds: true });
});

test("a file with invalid bytes is not opened, because a save would replace them", () => {
  expect(parseText(Uint8Array.of(0x61, 0xff, 0x62), "utf-8")).toBeUndefined();
  expect(parseText(Uint8Array.of(0x61, 0, 0x62), "utf-16le")).toBeUndefined();
});
