import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { keptModifiedAtMs, checkModifiedAt } from "./modification-time.ts";

describe("modification times", () => {
  it.each([-1, 0.5, Number.NaN, Infinity, 253_402_300_800_000])("explains why %d is refused", (atMs) => {
    expect(checkModifiedAt(atMs)).toMatch(/year 9999/);
  });

  it("converts any time on a disk to an accepted one, never to 0", () => {
    fc.assert(
      fc.property(fc.double({ noNaN: true }), (atMs) => {
        const kept = keptModifiedAtMs(atMs);
        expect(checkModifiedAt(kept)).toBeUndefined();
        expect(kept).toBeGreaterThan(0);
      }),
    );
    expect(keptModifiedAtMs(1_700_000_000_123.9)).toBe(1_700_000_000_123);
  });
});
