import { describe, expect, it } from "vitest";
import { agreedOffsetMs, clockWarning } from "./plan.ts";

const dayMs = 86_400_000;

describe("agreedOffsetMs", () => {
  it("is 0 while a majority agrees with this machine", () => {
    expect(agreedOffsetMs([], 1)).toBe(0);
    expect(agreedOffsetMs([900, dayMs], 3)).toBe(0);
    expect(agreedOffsetMs([-1500, 1500], 3)).toBe(0);
  });

  it("follows the others when only this machine's clock differs", () => {
    expect(agreedOffsetMs([-dayMs, -dayMs + 400], 3)).toBe(-dayMs + 400);
    expect(agreedOffsetMs([5000, 5100, 5200, -dayMs], 5)).toBe(5100);
  });

  it("takes the median of a majority that includes this machine's clock at its edge", () => {
    expect(agreedOffsetMs([-3400, -1500], 5)).toBe(-1500);
  });

  it("is unknown without a majority", () => {
    expect(agreedOffsetMs([], 3)).toBeUndefined();
    expect(agreedOffsetMs([dayMs], 3)).toBeUndefined();
    expect(agreedOffsetMs([dayMs, -dayMs], 3)).toBeUndefined();
  });

  it("a warning appears only when a clock is off by more than a few seconds", () => {
    expect([0, 4999, -4000].map(clockWarning)).toEqual([undefined, undefined, undefined]);
    expect([5000, -61_000, 3_500_000, dayMs - 300, -2.2 * dayMs].map(clockWarning)).toEqual([
      "its clock is 5 seconds ahead",
      "its clock is 1 minute behind",
      "its clock is 1 hour ahead",
      "its clock is 1 day ahead",
      "its clock is 2 days behind",
    ]);
  });
});
