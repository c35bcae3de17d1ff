import { expect, test } from "vitest";
import { cellLayout, listLayout, rowsInBox } from "./grid-layout.ts";

test.each([
  [1034, "wide", 5],
  [390, "phone", 2],
  [0, "wide", 2],
  [2400, "wide", 13],
] as const)("an area of %d px (%s) has %d columns", (widthPx, size, columns) => {
  expect(cellLayout(widthPx, size).columns).toBe(columns);
});

test("line heights are whole pixels, so that rounding errors do not add up in long lists", () => {
  for (let widthPx = 300; widthPx < 2000; widthPx += 7)
    expect(Number.isInteger(cellLayout(widthPx, "wide").lineHeightPx)).toBe(true);
  expect(listLayout(true)).toEqual({ columns: 1, lineHeightPx: 60 });
});

test("a box covers the cells that it touches, and whole rows of a list", () => {
  const grid = { columns: 4, lineHeightPx: 100 };
  const size = { widthPx: 400, count: 10 };
  expect(rowsInBox(grid, size, { left: 150, top: 90, width: 100, height: 500 })).toEqual([1, 2, 5, 6, 9]);
  expect(rowsInBox(grid, size, { left: -10, top: -4, width: 900, height: 20 })).toEqual([0, 1, 2, 3]);
  expect(rowsInBox(grid, size, { left: -10, top: 0, width: 5, height: 200 })).toEqual([]);
  expect(rowsInBox(listLayout(false), size, { left: -10, top: 50, width: 5, height: 40 })).toEqual([1, 2]);
});
