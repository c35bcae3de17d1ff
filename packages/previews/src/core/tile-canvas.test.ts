import { expect, test } from "vitest";
import { TileCanvas } from "./tile-canvas.ts";

/** Draws two by two tiles of 4 by 4 pixels. Each pixel's red is ten times its column, and its green ten times its row. */
function drawn(sidePx: number): TileCanvas {
  const grid = { columnCount: 2, rowCount: 2, tileWidthPx: 4, tileHeightPx: 4 };
  const canvas = new TileCanvas({ ...grid, widthPx: 7, heightPx: 5, leftPx: 1, topPx: 0 }, sidePx);
  for (const row of [0, 1])
    for (const column of [0, 1]) {
      const pixelAt = (at: number) => [(column * 4 + (at % 4)) * 10, (row * 4 + Math.floor(at / 4)) * 10, 7, 255];
      const pixels = Uint8Array.from(Array.from({ length: 16 }, (_, at) => pixelAt(at)).flat());
      canvas.draw(column, row, { pixels, rowBytes: 16 });
    }
  return canvas;
}

test("tiles are cropped to the image", () => {
  const { widthPx, heightPx, pixels } = drawn(7);
  expect([widthPx, heightPx]).toEqual([7, 5]);
  expect([...pixels.subarray(0, 3), ...pixels.subarray(-3)]).toEqual([10, 0, 7, 70, 40, 7]);
});

test("a large image is shrunk by averaging the blocks that are wholly inside it", () => {
  const { widthPx, heightPx, pixels } = drawn(2);
  expect([widthPx, heightPx]).toEqual([3, 2]);
  expect([...pixels]).toEqual([25, 5, 7, 45, 5, 7, 65, 5, 7, 25, 25, 7, 45, 25, 7, 65, 25, 7]);
});
