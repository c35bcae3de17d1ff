import { expect, test } from "vitest";
import { convertToSrgb, namedColourSpace } from "./colour-space.ts";

function converted(value: number, transfer: number): number | undefined {
  const pixel = Uint8Array.of(value, value, value, 255);
  convertToSrgb(pixel, { primaries: 9, transfer });
  return pixel[1];
}

// Source: ITU-R BT.2408, table 1. The grey card of 26 cd/m² is 13 % of white, which is 100 in sRGB.
test.each([
  ["PQ", 16, 0.38, 0.58],
  ["HLG", 18, 0.38, 0.75],
])("%s: grey is grey, white is nearly white, and highlights are brighter still", (_, transfer, grey, white) => {
  const [shownGrey, shownWhite = 0, peak] = [grey, white, 1].map((signal) =>
    converted(Math.round(signal * 255), transfer),
  );
  expect(shownGrey).toBeCloseTo(100, -0.8);
  expect(shownWhite).toBeGreaterThan(235);
  expect(peak).toBeGreaterThan(shownWhite + 8);
});

test("AVIF and PNG name their colours", () => {
  expect(namedColourSpace("\0\0\0\x13colrnclx\0\x09\0\x10\0\x09")).toEqual({ primaries: 9, transfer: 16 });
  expect(namedColourSpace("\x89PNG\0\0\0\x04cICP\x09\x12\0\x01")).toEqual({ primaries: 9, transfer: 18 });
});
