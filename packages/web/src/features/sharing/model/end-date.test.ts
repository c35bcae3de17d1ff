import { expect, test } from "vitest";
import { dayAfter, endOfDayMs, lastDayOf } from "./end-date.ts";

test("line 16: a link ends when the chosen day ends where it was chosen", () => {
  const endMs = endOfDayMs("2027-10-31") ?? 0;
  expect(new Date(endMs - 1).toLocaleString("sv")).toBe("2027-10-31 23:59:59");
  expect(lastDayOf(endMs)).toBe("2027-10-31");
  expect(dayAfter(endMs - 1, 62)).toBe("2028-01-01");
});

test("what is no day has no end", () => {
  for (const text of ["", "2027-02-30", "27-01-17", "0002-01-17"]) expect(endOfDayMs(text)).toBeUndefined();
});
