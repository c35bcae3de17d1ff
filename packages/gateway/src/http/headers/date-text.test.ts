import fc from "fast-check";
import { expect, test } from "vitest";
import { httpDateOf, isoDateTimeOf } from "./date-text.ts";

test("times are formatted exactly as Date formats them", () => {
  const ofOurDays = fc.integer({ min: 0, max: 2 ** 42 });
  const ofAnyYear = fc.date({ noInvalidDate: true }).map(Number);
  fc.assert(
    fc.property(fc.oneof(ofOurDays, ofAnyYear), (atMs) => {
      expect(httpDateOf(atMs)).toBe(new Date(atMs).toUTCString());
      expect(isoDateTimeOf(BigInt(atMs))).toBe(new Date(atMs).toISOString().replace(/\.\d+Z$/, ""));
    }),
  );
});
