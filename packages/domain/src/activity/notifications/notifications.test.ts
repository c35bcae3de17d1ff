import { asAccount, roles } from "@holdfast/base";
import { expect, it } from "vitest";
import { groupTable, membershipsTable, membersSet } from "../../kernel/groups.ts";
import { orderedInsert } from "../../store/ordered-index.ts";
import { idKey } from "../../store/time-key.ts";
import { checkDeadline } from "../../testing/check-deadline.ts";
import { DomainWorld } from "../../testing/domain-world.ts";
import { dailyEmailsMax, decideDueEmails, emailPauseMs } from "./emails.ts";
import { inboxMax } from "./inbox.ts";

function setUp() {
  const world = new DomainWorld();
  const [ann, bob] = [world.user(), world.user("bob@example.org").userId];
  const share = (name: string, granteeId = bob, { userId, rootId } = ann) => {
    const entryId = world.folder(userId, rootId, name);
    world.must({ kind: "setShares", userId, entryId, granteeIds: [granteeId], granteeNames: [], role: roles.viewer });
    return entryId;
  };
  const listDue = () => {
    checkDeadline("notification-emails", world.tables);
    while (world.apply(decideDueEmails(world.tables, world.atMs)) > 0);
    const { emails, throughNumber } = world.ask({ kind: "cluster" }, "listDueEmails", {});
    const userIds = emails.map(({ userId }) => Number(userId));
    return { kind: "claimEmails", userIds, throughNumber: Number(throughNumber) } as const;
  };
  const send = () => {
    const userIds: number[] = [];
    for (let claim = listDue(); claim.userIds.length > 0; claim = listDue())
      userIds.push(...world.must(claim).claimedUserIds);
    return userIds;
  };
  const told = (userId = bob) =>
    world
      .ask(asAccount(userId), "listNotifications", {})
      .notifications.map(({ isUnread, text }) => `${isUnread ? "*" : ""}${text}`);
  return { world, ann, bob, share, listDue, send, told };
}

it("a person is notified of a share and can mark it as read, and sees no notification after losing the share", () => {
  const { world, ann, bob, share, told, send } = setUp();
  share("Plans");
  world.must({ kind: "markNotificationsRead", userId: bob, throughNumber: 999 });
  const entryId = share("Trips");
  expect(told()).toEqual(["*shared “Trips” with you as viewer", "shared “Plans” with you as viewer"]);
  world.must({ kind: "removeShare", userId: ann.userId, entryId, granteeId: bob, granteeName: "" });
  expect(told()).toEqual(["shared “Plans” with you as viewer"]);
  expect(send()).toEqual([]);
});

it("only the first gateway claims an e-mail, and people who have turned e-mails off get none", () => {
  const { world, bob, share, listDue, send } = setUp();
  share("Plans");
  const claim = listDue();
  expect([world.must(claim), world.must(claim)]).toEqual([{ claimedUserIds: [bob] }, {}]);
  share("Trips");
  world.must({ kind: "setNotificationEmails", userId: bob, wantsEmails: false });
  world.atMs += emailPauseMs;
  expect(send()).toEqual([]);
});

it("nobody can flood another user with e-mails, or displace other people's notifications", () => {
  const { world, bob, share, send, told } = setUp();
  share("From Eve", bob, world.user("eve@example.org"));
  const sentCounts = Array.from({ length: inboxMax + 20 }, (_, number) => {
    share(`f${number}`);
    world.atMs += emailPauseMs / 4;
    return send().length;
  });
  expect(sentCounts.slice(0, 5)).toEqual([1, 0, 0, 0, 1]);
  expect(sentCounts.filter(Boolean)).toHaveLength(dailyEmailsMax);
  expect(told().at(-1)).toContain("From Eve");
  expect(told()).toHaveLength(inboxMax);
});

it("a share with a large group is one small batch, and each member gets one e-mail", () => {
  const { world, share, send, told } = setUp();
  const groupId = 9000;
  world.tables.set(groupTable, [groupId], { name: "All" });
  const userIds = Array.from({ length: 250 }, (_, number) => world.user(`u${number}@example.org`).userId);
  for (const userId of userIds) {
    orderedInsert(world.tables, membersSet(groupId), idKey(userId));
    world.tables.set(membershipsTable, [userId], { memberships: [{ groupId, sinceMs: world.atMs }] });
  }
  world.largestBatchRows = 0;
  share("Plans", groupId);
  expect(world.largestBatchRows).toBeLessThan(20);
  expect(told(userIds[0])).toEqual(["*shared “Plans” with your group All as viewer"]);
  expect(send()).toEqual(userIds);
});

it("an offer is shown while it is valid, and both owners see the transfer in their activity", () => {
  const { world, ann, bob, told } = setUp();
  const entryId = world.folder(ann.userId, ann.rootId, "Plans");
  const receiverName = "bob@example.org";
  world.must({ kind: "offerTransfer", userId: ann.userId, entryId, receiverName, keptRole: roles.viewer });
  expect(told()).toEqual(["*wants to transfer “Plans” to you"]);
  world.actor = `user:${bob}`;
  world.must({ kind: "acceptTransfer", userId: bob, entryId });
  expect([told(), told(ann.userId)]).toEqual([[], ["*accepted the transfer of “Plans” and is now its owner"]]);
  const oldestLine = (userId: number, id: number) =>
    world.ask(asAccount(userId), "listActivity", { entryId: BigInt(id) }).lines.at(-1)?.text;
  expect([oldestLine(ann.userId, ann.rootId), oldestLine(bob, entryId)]).toEqual(
    Array(2).fill("became the owner of “Plans”"),
  );
});

it("a person who has not accepted their invitation gets no e-mail about a share, but finds it later", () => {
  const { world, share, send, told } = setUp();
  const person = { email: "zoe@example.org", name: "", isAdmin: false, quotaBytes: 0 };
  const { userId } = world.must({ kind: "inviteUser", ...person, tokenSha256: world.token(), lifetimeMs: 1000 });
  share("Plans", userId);
  expect([send(), told(userId).length]).toEqual([[], 1]);
});

it("the shares of a selection cause one notification and one e-mail, with the message and the expiry date", () => {
  const { world, ann, bob, listDue, send, told } = setUp();
  const terms = { role: roles.viewer, selectionId: 7, message: " Enjoy! ", expiresAtMs: world.atMs + 10 ** 9 };
  for (const name of ["A", "B", "C"]) {
    const entryId = world.folder(ann.userId, ann.rootId, name);
    const request = { kind: "setShares", userId: ann.userId, entryId, granteeIds: [bob], granteeNames: [] } as const;
    // A request that is sent again does not count twice.
    for (let count = 0; count < 2; count++) world.must({ ...request, ...terms });
    expect(send()).toEqual([]);
  }
  expect(told()).toEqual(["*shared “C” and 2 other items with you as viewer"]);
  world.atMs += 30_000;
  listDue();
  const [email] = world.ask({ kind: "cluster" }, "listDueEmails", {}).emails;
  expect(email?.notifications).toMatchObject([{ quote: "Enjoy!", expiresAtMs: BigInt(terms.expiresAtMs) }]);
});

it("a message notifies a person who already has the share, and is never shown under another sender's name", () => {
  const { world, ann, bob, share } = setUp();
  const [entryId, cy] = [share("Plans"), world.user("cy@example.org").userId];
  const request = { kind: "setShares", entryId, granteeNames: [] } as const;
  world.must({ ...request, userId: ann.userId, granteeIds: [cy], role: roles.manager });
  const fromCy = { ...request, userId: cy, granteeIds: [bob], role: roles.viewer };
  expect(world.run({ ...fromCy, message: "x".repeat(501) })).toBe("invalidArgument");
  world.must({ ...fromCy, message: "Hello" });
  const { notifications } = world.ask(asAccount(bob), "listNotifications", {});
  expect(notifications.map(({ actor, quote }) => [Number(actor?.id), quote])).toEqual([
    [cy, "Hello"],
    [ann.userId, undefined],
  ]);
});
