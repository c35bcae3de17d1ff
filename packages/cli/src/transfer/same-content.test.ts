import { expect, test } from "vitest";
import { hashedRange, RangeVerifier } from "./same-content.ts";

test.each([
  { pieces: ["abcdefg"], isMatch: true },
  { pieces: ["a", "", "bc", "defg"], isMatch: true },
  { pieces: ["aXcd", "efg"], isMatch: false },
  { pieces: ["abcdefX"], isMatch: false },
  { pieces: ["abcdef"], isMatch: false },
  { pieces: ["abcdefg", "h"], isMatch: false },
])("the pieces $pieces match the ranges of abcdefg: $isMatch", ({ pieces, isMatch }) => {
  const verifier = new RangeVerifier(["abc", "def", "g"].map((text) => hashedRange(Buffer.from(text))));
  for (const piece of pieces) verifier.update(Buffer.from(piece));
  expect(verifier.isMatch).toBe(isMatch);
});
