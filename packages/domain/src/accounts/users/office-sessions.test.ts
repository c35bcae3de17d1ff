import { dayMs } from "@holdfast/base";
import { expect, test } from "vitest";
import { sessionTable } from "../../kernel/sessions.ts";
import { DomainWorld } from "../../testing/domain-world.ts";
import { sessionsOfUserMax } from "./decide-sessions.ts";

function signedIn() {
  const world = new DomainWorld();
  const { userId } = world.user();
  const session = { userId, lifetimeMs: dayMs };
  const openerSha256 = world.token();
  const origin = { channel: "browser", client: "", address: "", successfulAttempts: [] };
  world.must({ kind: "startSession", ...session, ...origin, tokenSha256: openerSha256 });
  const open = () => {
    const tokenSha256 = world.token();
    world.run({ kind: "startOfficeSession", ...session, tokenSha256, openerSha256 });
    return tokenSha256;
  };
  const exists = (hash: Uint8Array) => world.tables.get(sessionTable, [hash]) !== undefined;
  return { world, userId, openerSha256, open, exists };
}

test("opening many documents ends the oldest office session, and signs out no device", () => {
  const { openerSha256, open, exists } = signedIn();
  const opened = Array.from({ length: sessionsOfUserMax }, open);
  expect([openerSha256, ...opened.slice(0, 2)].map(exists)).toEqual([true, false, true]);
});

test.for(["disableUser", "endUserSessions"] as const)("%s ends office sessions, and no new one can start", (kind) => {
  const { world, userId, open, exists } = signedIn();
  const before = open();
  expect(exists(before)).toBe(true);
  world.must({ kind, userId });
  expect([before, open()].map(exists)).toEqual([false, false]);
});
