import { asAccount, dayMs, hourMs, minuteMs } from "@holdfast/base";
import { expect, test } from "vitest";
import { checkDeadline } from "../../testing/check-deadline.ts";
import { DomainWorld } from "../../testing/domain-world.ts";
import { decideNotice } from "./device-reports.ts";

const syncing = { isUpToDate: false, stuckCount: 0, conflictCount: 0, heldFileCount: 0 };

function start() {
  const world = new DomainWorld();
  const [{ userId }, tokenSha256] = [world.user(), world.token()];
  const limits = { isReadOnly: true, folderId: 0, lifetimeMs: 0 };
  world.must({ kind: "createAppPassword", tokenSha256, userId, name: "Laptop", ...limits });
  return {
    world,
    report: (change: Partial<typeof syncing>) =>
      world.run({ kind: "reportDevice", tokenSha256, report: { ...syncing, ...change } }),
    use: () => world.must({ kind: "recordUse", tokenSha256, address: "" }),
    revoke: () => world.must({ kind: "endAppPassword", tokenSha256, userId }),
    status: () =>
      world.ask({ kind: "cluster" }, "listAppPasswords", { userId: BigInt(userId) }).appPasswords[0]?.device,
    notifications: () => world.ask(asAccount(userId), "listNotifications", {}).notifications,
    /** Lets time pass, and returns the number of events that the controller writes. */
    wait(durationMs: number): number {
      world.atMs += durationMs;
      checkDeadline("stuck-devices", world.tables);
      return world.apply(decideNotice(world.tables, world.context));
    },
  };
}

test("only a changed report is stored, and only one a minute after a burst", () => {
  const { world, report, wait } = start();
  const countBefore = world.history.length;
  for (let count = 0; count < 50; count++) expect(report({})).toEqual({});
  expect(world.history.length - countBefore).toBe(1);
  for (let stuckCount = 1; stuckCount < 50; stuckCount++) report({ stuckCount });
  expect(world.history.length - countBefore).toBe(10);
  wait(minuteMs);
  expect([report({}), report({ stuckCount: 1 })]).toEqual([{}, "precondition"]);
});

test("a computer that was switched off is unknown, and switching it on does not make it up to date", () => {
  const { world, report, use, status, wait } = start();
  expect(status()).toBeUndefined();
  report({ isUpToDate: true });
  wait(hourMs);
  use();
  const upToDateAtMs = BigInt(world.atMs);
  wait(dayMs);
  expect(status()).toMatchObject({ state: "upToDate", upToDateAtMs });
  wait(3 * dayMs);
  expect(status()).toMatchObject({ state: "unknown", upToDateAtMs });
  use();
  expect(status()).toMatchObject({ upToDateAtMs });
  report({});
  wait(hourMs);
  expect(status()).toMatchObject({ state: "syncing", upToDateAtMs });
});

test("the owner is notified once, after the device has been stuck for a day without a break", () => {
  const { report, wait, notifications, revoke } = start();
  report({ stuckCount: 1 });
  wait(20 * hourMs);
  report({ conflictCount: 1 });
  report({ heldFileCount: 30 });
  expect(wait(20 * hourMs)).toBe(0);
  report({ stuckCount: 2 });
  expect(wait(4 * hourMs)).toBe(1);
  expect(notifications()).toMatchObject([{ kind: "deviceStuck", text: expect.stringContaining("Laptop") }]);
  report({ stuckCount: 3 });
  expect(wait(2 * dayMs)).toBe(0);
  report({});
  report({ stuckCount: 1 });
  revoke();
  expect(wait(2 * dayMs)).toBe(0);
});
