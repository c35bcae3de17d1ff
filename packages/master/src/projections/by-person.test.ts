import { DomainWorld } from "@holdfast/domain/testing/domain-world";
import { expect, test } from "vitest";
import { byPerson } from "./timeline.ts";

test("an event names the user who acted, even if another e-mail address contains theirs or their name looks like one", () => {
  const world = new DomainWorld();
  const { userId } = world.user("ann@example.org");
  const by = (email: string) => byPerson(world.tables, `user:${userId}`, `Password of ${email} changed`);
  const rename = (name: string) =>
    world.fold([{ kind: "userChanged", userId, name, isAdmin: false, isDisabled: false, quotaBytes: 0 }]);
  rename("Ann");
  expect([by("ann@example.org"), by("joann@example.org")]).toEqual(["", "by Ann (ann@example.org)"]);
  rename("bob@example.org");
  expect(by("cy@example.org")).toBe("by ann@example.org");
});
