import { expect, test } from "vitest";
import { decodeUtf8, encodeUtf8 } from "./utf8.ts";

test.each([0, 4, 5, 1024, 1025, 200_000])("a text of %i ASCII characters is decoded, with any ending", (length) => {
  for (const ending of ["", "\u007f", "\u0080", "€", "😀"]) {
    const text = "".padEnd(length, "photos/2026") + ending;
    const bytes = encodeUtf8(`<${text}>`);
    expect(decodeUtf8(bytes, 1, bytes.length - 1) === text).toBe(true);
  }
});

test("damaged bytes that encode a code point beyond Unicode are decoded without an error", () => {
  expect(decodeUtf8(Uint8Array.of(0x61, 0xf7, 0xbf, 0xbf, 0xbf, 0x62))).toBe("a\ufffdb");
});
