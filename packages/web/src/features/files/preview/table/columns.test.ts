import { expect, test } from "vitest";
import { columnsOf } from "./columns.ts";

test("columns fit their content within limits, and numeric ones are detected", () => {
  const rows = [["Item", "Price", "Note"], ["Lamp", "12.50", ""], ["Window", "1 200,00 €", "x".repeat(200)], ["Odd"]];
  expect(columnsOf(rows)).toEqual([
    { widthCh: 10, isNumeric: false },
    { widthCh: 14, isNumeric: true },
    { widthCh: 48, isNumeric: false },
  ]);
  expect(columnsOf([])).toEqual([]);
});
