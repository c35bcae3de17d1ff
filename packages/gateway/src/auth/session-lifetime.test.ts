import { describe, expect, test } from "vitest";
import { sessionIdleMs, sessionLifetime } from "./session-lifetime.ts";

const hourMs = 3_600_000;

describe("session lifetimes", () => {
  test("have the expected limits", () => {
    const of = (isAdmin: boolean, channel: "browser" | "cli", keepSignedIn: boolean) =>
      sessionLifetime({ isAdmin, channel, keepSignedIn });
    expect(of(false, "browser", false)).toEqual({ absoluteMs: 24 * hourMs, idleMs: hourMs });
    expect(of(false, "browser", true)).toEqual({ absoluteMs: 30 * 24 * hourMs, idleMs: 14 * 24 * hourMs });
    expect(of(true, "browser", true)).toEqual({ absoluteMs: 8 * hourMs, idleMs: hourMs / 4 });
    expect(of(true, "cli", false).absoluteMs).toBe(30 * 24 * hourMs);
  });
  test("the idle limit can be derived from the session", () => {
    for (const isAdmin of [true, false])
      for (const keepSignedIn of [true, false])
        for (const channel of ["browser", "cli"] as const) {
          const { absoluteMs, idleMs } = sessionLifetime({ isAdmin, channel, keepSignedIn });
          expect(sessionIdleMs({ isAdmin, channel, absoluteMs })).toBe(idleMs);
        }
  });
});
