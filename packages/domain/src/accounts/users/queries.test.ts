import { expect, it } from "vitest";
import { DomainWorld } from "../../testing/domain-world.ts";

it("accounts are listed with their usage, and can be found by a link while the link is valid", () => {
  const world = new DomainWorld();
  const { userId, rootId } = world.user("ann@example.org");
  world.file(userId, rootId, "a", new Uint8Array(30));
  const tokenSha256 = world.token();
  const person = { email: "zoe@example.org", name: "Zoe", isAdmin: false, quotaBytes: 9 };
  world.must({ kind: "inviteUser", ...person, tokenSha256, lifetimeMs: 1000 });
  const { users, activities } = world.ask({ kind: "cluster" }, "listUsers", { withActivity: true });
  expect(users).toMatchObject([{ email: "ann@example.org" }, { name: "Zoe", quotaBytes: 9n, isInvited: true }]);
  expect(activities).toMatchObject([{ usedBytes: 30n, invitationExpiresAtMs: 0n }, { usedBytes: 0n }]);
  const nowMs = Number(activities[1]?.invitationExpiresAtMs);
  const byLinkAt = (atMs: number) => {
    world.atMs = atMs;
    return world.ask({ kind: "cluster" }, "getUser", { linkTokenSha256: tokenSha256 });
  };
  expect(byLinkAt(nowMs - 1).user?.email).toBe(person.email);
  expect(() => byLinkAt(nowMs)).toThrowError(/does not exist/);
});
