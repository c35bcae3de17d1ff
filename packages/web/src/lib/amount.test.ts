import { expect, test } from "vitest";
import { formatAmount, parseAmount } from "./amount.ts";

test("a typed amount is a positive number or nothing, and is never guessed", () => {
  expect(["", " 1.5 ", "0,25"].map((text) => parseAmount(text, 1000))).toEqual([0, 1500, 250]);
  for (const text of ["0", "-1", "1e3", "1,000", "ten", "0.0001", "9".repeat(20)])
    expect(parseAmount(text, 1000)).toBeUndefined();
  expect([0, 1500].map((amount) => formatAmount(amount, 1000))).toEqual(["", "1.5"]);
});

test("with a decimal comma, a thousands separator is not taken for a decimal point", () => {
  expect(["1.000", "1.5", "1,125"].map((text) => parseAmount(text, 1000, ","))).toEqual([undefined, 1500, 1125]);
});

test("a number below 1 is accepted with either separator, because it cannot mean thousands", () => {
  expect([parseAmount("0,002", 1000, "."), parseAmount("0.002", 1000, ",")]).toEqual([2, 2]);
});
