import { expect, test } from "vitest";
import { dayAfter, endOfDayMs, lastDayOf } from "./end-date.ts";

test("a link expires at the end of the chosen day in the browser's time zone", () => {
  const endMs = endOfDayMs("2027-10-31") ?? 0;
  expect(new Date(endMs - 1).toLocaleString("sv")).toBe("2027-10-31 23:59:59");
  expect(lastDayOf(endMs)).toBe("2027-10-31");
  expect(dayAfter(endMs - 1, 62)).toBe("2028-01-01");
});

test("an invalid date has no expiry time", () => {
  for (const text of ["", "2027-02-30", "27-01-17", "0002-01-17"]) expect(endOfDayMs(text)).toBeUndefined();
});
