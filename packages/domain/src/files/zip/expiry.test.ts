import { expect, test } from "vitest";
import { checkDeadline } from "../../testing/check-deadline.ts";
import { DomainWorld } from "../../testing/domain-world.ts";

test("the controller is due when the first archive expires", () => {
  const world = new DomainWorld();
  const ownerId = world.user().userId;
  expect(checkDeadline("archive-expiry", world.tables)).toBe(Infinity);
  for (const [digit, expiresAtMs] of [9000, 7000].entries())
    world.fold([
      { kind: "archiveKept", archiveId: `${digit}`.repeat(32), ownerId, manifest: Uint8Array.of(1), expiresAtMs },
    ]);
  expect(checkDeadline("archive-expiry", world.tables)).toBe(7000);
});
