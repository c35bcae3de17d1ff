import { expect, test } from "vitest";
import { decodePieces } from "./text-pieces.ts";

test("a CRLF that is split after a piece without a line feed is one line break", () => {
  const pieces = ["a\r", "\nb"].map((text) => new TextEncoder().encode(text));
  expect(decodePieces(pieces, "utf-8", true).join("")).toBe("a\nb");
});

test("a character or a line that is split between pieces is shown only when it is complete", () => {
  const bytes = new TextEncoder().encode("a\r\ngrün\rb");
  const pieces = [bytes.subarray(0, 6), bytes.subarray(6)];
  expect(decodePieces(pieces.slice(0, 1), "utf-8", false)).toEqual(["a\n"]);
  expect(decodePieces(pieces, "utf-8", true)).toEqual(["a\n", "grün\nb"]);
});
