import { accessRequestLimits, asAccount, roles } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import { expect, it } from "vitest";
import { accountByEmail } from "../../kernel/users.ts";
import { orderedCount } from "../../store/ordered-index.ts";
import { checkDeadline } from "../../testing/check-deadline.ts";
import { DomainWorld } from "../../testing/domain-world.ts";
import { decideExpireRequests } from "./decide.ts";
import { allRequestsSet, pendingRequestsSet, requestsBy } from "./state.ts";

const { perAccountMax, lifetimeMs } = accessRequestLimits;

function setUp() {
  const world = new DomainWorld();
  const [ann, bob, cy] = [world.user(), world.user("bob@example.org").userId, world.user("cy@example.org").userId];
  const folderId = world.folder(ann.userId, ann.rootId, "Plans");
  const fileId = world.file(ann.userId, folderId, "a.txt");
  const share = (entryId: number, granteeId: number, role: Role) =>
    world.must({ kind: "setShares", userId: ann.userId, entryId, granteeIds: [granteeId], granteeNames: [], role });
  const request = (entryId: number, role: Role = roles.editor, message = "") =>
    world.run({ kind: "requestAccess", userId: bob, entryId, role, message });
  const pending = (userId = ann.userId) =>
    world
      .ask(asAccount(userId), "listAccessRequests", {})
      .requests.map(({ path, requester, message }) => `${path} ${requester?.email} ${message}`.trim());
  const told = (userId: number) =>
    world.ask(asAccount(userId), "listNotifications", {}).notifications.map(({ text }) => text);
  const answer = { userId: ann.userId, entryId: fileId, requesterId: bob };
  return { world, ann, bob, cy, folderId, fileId, share, request, pending, told, answer };
}

it("the owner and the managers are asked, and the requester is told about the role that they grant", () => {
  const { world, ann, bob, cy, folderId, fileId, share, request, pending, told, answer } = setUp();
  share(folderId, cy, roles.manager);
  request(fileId, roles.editor, "For the\n\u202elaunch");
  for (const userId of [ann.userId, cy]) expect(told(userId)[0]).toBe("requested access to “a.txt” as editor");
  expect(pending()).toEqual(["/Plans/a.txt bob@example.org For the launch"]);
  expect(pending(cy)).toEqual(["/Shared with me/Plans/a.txt bob@example.org For the launch"]);
  expect(pending(bob)).toEqual([]);
  world.must({ kind: "grantAccessRequest", ...answer, userId: cy, role: roles.commenter });
  expect(told(bob)).toEqual(["shared “a.txt” with you as commenter"]);
  expect([pending(), told(ann.userId), requestsBy(world.tables, bob)]).toEqual([[], [], []]);
});

it("lists the oldest requests if there are too many to list", () => {
  const { world, ann, cy, folderId, pending } = setUp();
  const entryIds = Array.from({ length: perAccountMax }, (_, number) => world.file(ann.userId, folderId, `${number}`));
  const userIds = Array.from({ length: 8 }, (_, number) => world.user(`user${number}@example.org`).userId);
  for (const [position, entryId] of entryIds.entries()) {
    for (const userId of position === 0 ? [...userIds, cy] : userIds)
      world.must({ kind: "requestAccess", userId, entryId, role: roles.viewer, message: "" });
    world.atMs += 1000;
  }
  expect(pending()).toHaveLength(200);
  expect(pending()).toContain("/Plans/0 cy@example.org");
});

it("granting a request raises the role of a share, but never lowers it", () => {
  const { world, bob, fileId, share, request, told, answer } = setUp();
  share(fileId, bob, roles.commenter);
  const roleAfter = (role: Role) => {
    request(fileId);
    world.must({ kind: "grantAccessRequest", ...answer, role });
    return world.ask(asAccount(bob), "listShares", { entryId: BigInt(fileId) }).role;
  };
  expect([roleAfter(roles.viewer), roleAfter(roles.editor)]).toEqual([roles.commenter, roles.editor]);
  expect(told(bob)[0]).toBe("gave you access to “a.txt” as editor");
});

it("neither a repeated nor a declined request reaches the owner again", () => {
  const { world, ann, fileId, request, pending, told, answer } = setUp();
  request(fileId);
  world.must({ kind: "markNotificationsRead", userId: ann.userId, throughNumber: 999 });
  request(fileId, roles.viewer, "Again");
  expect(world.ask(asAccount(ann.userId), "listNotifications", {}).notifications).toMatchObject([{ isUnread: false }]);
  world.must({ kind: "declineAccessRequest", ...answer });
  expect(request(fileId)).toEqual({});
  expect([pending(), told(ann.userId)]).toEqual([[], []]);
  expect(world.run({ kind: "grantAccessRequest", ...answer, role: roles.viewer })).toBe("notFound");
});

it("a requester cannot raise the role of a request that the owner may be about to grant", () => {
  const { world, ann, bob, fileId, share, request } = setUp();
  const shownAfter = (role: Role) => {
    request(fileId, role);
    return world.ask(asAccount(ann.userId), "listAccessRequests", {}).requests[0]?.role;
  };
  expect([roles.editor, roles.manager, roles.commenter, roles.editor].map(shownAfter)).toEqual([
    roles.editor,
    roles.editor,
    roles.commenter,
    roles.commenter,
  ]);
  share(fileId, bob, roles.commenter);
  expect(shownAfter(roles.editor)).toBe(roles.editor);
});

it("the limit is the same whether the items exist, and whether requests were declined or their items deleted", () => {
  const { world, ann, folderId, fileId, request, pending, answer } = setUp();
  for (const entryId of [fileId, folderId, ann.rootId]) expect(request(entryId)).toEqual({});
  world.must({ kind: "declineAccessRequest", ...answer });
  world.must({ kind: "trashEntry", userId: ann.userId, entryId: folderId, onlyIfEmpty: false });
  for (let count = 3; count < perAccountMax; count++) expect(request(fileId + count - 2)).toEqual({});
  // A request for an id that did not exist yet does not apply to the entry that receives the id.
  const laterId = world.folder(ann.userId, ann.rootId, "Later");
  expect([request(laterId), pending()]).toEqual([{}, []]);
  expect(request(9999)).toBe("precondition");
});

it("a request ends when it expires, when the role is given in another way, and with the account", () => {
  const { world, bob, folderId, fileId, share, request, pending } = setUp();
  const storedCounts = () => [allRequestsSet, pendingRequestsSet(fileId)].map((set) => orderedCount(world.tables, set));
  request(fileId);
  checkDeadline("access-request-expiry", world.tables);
  world.atMs += lifetimeMs;
  world.apply(decideExpireRequests(world.tables, world.atMs));
  expect(storedCounts()).toEqual([0, 0]);
  request(fileId);
  share(folderId, bob, roles.editor);
  expect([pending(), storedCounts()]).toEqual([[], [1, 1]]);
  world.must({ kind: "removeUser", userId: bob, heirId: 0 });
  expect([requestsBy(world.tables, bob), storedCounts()]).toEqual([[], [0, 0]]);
});

it("refuses the owner role and a long message", () => {
  const { fileId, request } = setUp();
  expect([request(fileId, roles.owner), request(fileId, roles.viewer, "x".repeat(501))]).toEqual([
    "invalidArgument",
    "invalidArgument",
  ]);
});

it("guests cannot request access", () => {
  const { world, ann, folderId, fileId } = setUp();
  const invitation = { granteeIds: [], granteeNames: [], role: roles.viewer, guestEmails: ["client@example.com"] };
  world.must({ kind: "inviteGuests", userId: ann.userId, entryId: folderId, ...invitation });
  const userId = accountByEmail(world.tables, "client@example.com")?.userId ?? 0;
  expect(world.run({ kind: "requestAccess", userId, entryId: fileId, role: roles.editor, message: "" })).toBe("denied");
});
