import { asAccount, dayMs, hourMs, roles } from "@holdfast/base";
import { ShareMode } from "@holdfast/proto/master/v1/shares";
import { LockKind, type Role } from "@holdfast/proto/model/v1/model";
import { afterEach, beforeEach, expect, test } from "vitest";
import { suspendAccess } from "../../accounts/suspension/suspend.ts";
import { changesOfEvent, controllerRules, decideStep } from "../../features.ts";
import { checkAgreement } from "../../testing/check-agreement.ts";
import { DomainWorld, moveEntry } from "../../testing/domain-world.ts";
import { shareTable } from "../../tree/access/shares.ts";
import { nextShareExpiryMs } from "./ending-shares.ts";

const [ann, bob, cy, gus] = [1, 2, 3, 5] as const;
const studioId = 4;
let world: DomainWorld;
let folderId: number;

/** Ann manages the team folder Studio, whose editors may create links. It contains the folder Cafe. */
beforeEach(() => {
  world = new DomainWorld();
  for (const name of ["ann", "bob", "cy"]) world.user(`${name}@example.org`);
  world.must({ kind: "createTeamFolder", userId: ann, name: "Studio", quotaBytes: 0, managerName: "ann@example.org" });
  folderId = world.folder(ann, studioId, "Cafe");
  allowEditors(true);
});
afterEach(() => checkAgreement(world));

const allowEditors = (editorsMayLink: boolean) =>
  world.must({ kind: "setEditorLinks", userId: ann, entryId: studioId, editorsMayLink });
const inDays = (days: number) => world.atMs + days * dayMs;
const shareOf = (granteeId: number) => world.tables.get(shareTable, [folderId, granteeId]);
const remove = (userId: number, granteeId: number, entryId = folderId) =>
  world.run({ kind: "removeShare", userId, entryId, granteeId, granteeName: "" });

function share(
  granteeId: number,
  role: Role,
  terms: { expiresAtMs?: number; mode?: ShareMode; userId?: number; entryId?: number } = {},
) {
  const grantees = { granteeIds: [granteeId], granteeNames: [] };
  return world.run({ kind: "setShares", userId: ann, entryId: folderId, ...grantees, role, ...terms });
}

function invite(userId: number, role: Role, terms: { expiresAtMs?: number } = {}) {
  const grantees = { granteeIds: [], granteeNames: [], guestEmails: ["gus@client.example"] };
  return world.run({ kind: "inviteGuests", userId, entryId: folderId, ...grantees, role, ...terms });
}

/** Lets time pass without a leader, and then runs the background work. */
function pass(durationMs = 0): void {
  world.atMs += durationMs;
  for (let isBusy = true; isBusy;) {
    isBusy = false;
    for (const [name, rules] of controllerRules) {
      const step = decideStep(world.tables, rules, { atMs: world.atMs, isDiskLow: false });
      world.actor = `controller:${name}`;
      if (step.events.length > 0) isBusy = world.apply(step) > 0;
    }
  }
  world.actor = "user:1";
}

function reminders(userId: number): string[] {
  const { notifications } = world.ask(asAccount(userId), "listNotifications", {});
  return notifications.filter(({ kind }) => kind === "shareExpiring").map(({ text }) => text);
}
const sentCount = () => world.history.filter(({ kind }) => kind === "shareReminderSent").length;

test("a share ends at its date, which its recipient sees and which a change of role keeps", () => {
  const expiresAtMs = inDays(7);
  share(bob, roles.viewer, { expiresAtMs });
  share(bob, roles.editor);
  share(bob, roles.commenter);
  expect(world.ask(asAccount(bob), "listSharedWithMe", {}).shares[0]?.expiresAtMs).toBe(BigInt(expiresAtMs));
  pass(7 * dayMs - hourMs);
  expect([shareOf(bob)?.role, nextShareExpiryMs(world.tables)]).toEqual([roles.commenter, expiresAtMs]);
  pass(hourMs);
  expect([shareOf(bob), nextShareExpiryMs(world.tables)]).toEqual([undefined, Infinity]);
});

test("a date can be removed, and a new share does not inherit the date of a removed one", () => {
  for (const granteeId of [bob, cy]) share(granteeId, roles.viewer, { expiresAtMs: inDays(1) });
  share(bob, roles.viewer, { expiresAtMs: 0 });
  remove(ann, cy);
  share(cy, roles.viewer);
  pass(2 * dayMs);
  expect([shareOf(bob)?.role, shareOf(cy)?.role]).toEqual([roles.viewer, roles.viewer]);
});

test("the person who shared is reminded once for each date, and not after the share has expired", () => {
  share(bob, roles.viewer, { expiresAtMs: inDays(7) });
  pass(3 * dayMs);
  expect(reminders(ann)).toEqual([]);
  for (let hours = 0; hours < 2; hours++) pass(dayMs);
  expect([reminders(ann), reminders(bob), sentCount()]).toEqual([[expect.stringContaining("bob@example.org")], [], 1]);
  expect(world.history.findLast(({ kind }) => kind === "emailsFellDue")).toMatchObject({ userIds: [ann] });
  const changes = changesOfEvent({ kind: "shareReminderSent", entryId: folderId, granteeId: bob }, world.tables);
  expect(changes).toEqual([{ kind: "personalList", userId: ann, list: "notifications" }]);
  share(bob, roles.viewer, { expiresAtMs: inDays(2) });
  pass();
  expect(reminders(ann)).toEqual([]);
  pass(dayMs);
  expect([reminders(ann).length, sentCount()]).toEqual([1, 2]);
  share(cy, roles.viewer, { expiresAtMs: inDays(5) });
  pass(6 * dayMs);
  expect([reminders(ann), sentCount()]).toEqual([[], 2]);
});

test("the managers are reminded if the person who shared can no longer extend the share", () => {
  share(cy, roles.manager);
  share(bob, roles.viewer, { userId: cy, expiresAtMs: inDays(7) });
  share(cy, roles.editor);
  pass(5 * dayMs);
  expect([reminders(ann).length, reminders(cy).length]).toEqual([1, 0]);
});

test("nobody can extend their own access, and dates must be in the future", () => {
  share(bob, roles.editor, { expiresAtMs: inDays(1) });
  const ofManagers = [share(cy, roles.manager, { expiresAtMs: inDays(1) }), share(bob, roles.manager)];
  expect([...ofManagers, share(cy, roles.viewer, { expiresAtMs: 1 })]).toEqual(Array(3).fill("invalidArgument"));
  expect(share(bob, roles.editor, { userId: bob, expiresAtMs: 0 })).toBe("denied");
  share(bob, roles.manager, { entryId: studioId });
  expect(share(bob, roles.viewer, { userId: bob, expiresAtMs: 0 })).toBe("denied");
});

test("a share expires after it was carried to another owner, in the trash and while it is suspended", () => {
  share(bob, roles.editor, { entryId: studioId });
  folderId = world.folder(bob, bob, "Sketches");
  share(cy, roles.viewer, { userId: bob, expiresAtMs: inDays(1) });
  world.must(moveEntry({ userId: bob, entryId: folderId, targetParentId: studioId, targetName: "Sketches" }));
  world.must({ kind: "trashEntry", userId: ann, entryId: folderId, onlyIfEmpty: false });
  world.fold(suspendAccess(world.tables, "restoredEarlier"));
  pass();
  expect(shareOf(cy)).toBeDefined();
  pass(dayMs);
  expect(shareOf(cy)).toBeUndefined();
});

test("an expiry ends the recipient's locks, so that a new share does not revive them", () => {
  share(bob, roles.editor, { expiresAtMs: inDays(1) });
  const entryId = world.file(ann, folderId, "plan.dwg");
  const lock = { userId: bob, lockKind: LockKind.MANUAL, token: "manual:2", appPasswordSha256: new Uint8Array(0) };
  world.must({ kind: "lockFile", entryId, ...lock });
  pass(dayMs);
  expect(world.history.filter(({ kind }) => kind === "locksEnded")).toHaveLength(1);
});

test("an editor invites guests, and changes only their own", () => {
  for (const userId of [bob, cy]) share(userId, roles.editor, { entryId: studioId });
  expect([invite(bob, roles.manager), share(cy, roles.viewer, { userId: bob })]).toEqual(["denied", "denied"]);
  invite(bob, roles.editor);
  pass();
  const listed = world.ask(asAccount(ann), "listShares", { entryId: BigInt(folderId) }).shares[0];
  expect(listed).toMatchObject({ role: roles.editor, isByEditor: true, isSharerGone: false });
  const ofOthers = [invite(cy, roles.editor), remove(cy, gus), remove(gus, gus), remove(bob, cy, studioId)];
  expect(ofOthers).toEqual(Array(4).fill("denied"));
  expect([share(gus, roles.viewer, { userId: bob }), remove(bob, gus), invite(bob, roles.editor)]).not.toContain(
    "denied",
  );
  // A manager's change takes the share over.
  share(gus, roles.viewer);
  expect([invite(bob, roles.editor), remove(bob, gus)]).toEqual(["denied", "denied"]);
  allowEditors(false);
  pass();
  expect([shareOf(gus)?.role, invite(cy, roles.viewer)]).toEqual([roles.viewer, "denied"]);
});

test.each<[string, () => unknown]>([
  ["is removed", () => remove(ann, bob, studioId)],
  ["becomes a viewer", () => share(bob, roles.viewer, { entryId: studioId })],
  ["is disabled", () => world.must({ kind: "changeUser", userId: bob, isDisabled: true })],
  ["may no longer create links", () => allowEditors(false)],
  ["has a share that expires", () => pass(dayMs)],
])("a guest loses access when the editor who invited them %s", (_name, loseAccess) => {
  share(bob, roles.editor, { entryId: studioId, expiresAtMs: inDays(1) });
  invite(bob, roles.viewer, { expiresAtMs: inDays(30) });
  share(cy, roles.manager);
  pass();
  expect(shareOf(gus)).toBeDefined();
  loseAccess();
  pass();
  expect(shareOf(gus)).toBeUndefined();
});

test.each([
  { had: [roles.manager, 0], asked: [roles.viewer, undefined], has: [roles.manager, 0] },
  { had: [roles.manager, 0], asked: [roles.editor, 7], has: [roles.manager, 0] },
  { had: [roles.viewer, 0], asked: [roles.viewer, 7], has: [roles.viewer, 0] },
  { had: [roles.viewer, 30], asked: [roles.editor, 7], has: [roles.viewer, 30] },
  { had: [roles.editor, 7], asked: [roles.commenter, 30], has: [roles.editor, 7] },
  { had: [roles.viewer, 7], asked: [roles.editor, 30], has: [roles.editor, 30] },
  { had: [roles.commenter, 7], asked: [roles.editor, undefined], has: [roles.editor, 7] },
] as const)("adding somebody who has $had with $asked gives $has, and says so", ({ had, asked, has }) => {
  const startMs = world.atMs;
  const end = (days: number) => days && startMs + days * dayMs;
  share(bob, had[0], { expiresAtMs: end(had[1]) });
  const added = share(bob, asked[0], { mode: ShareMode.ADD, ...(asked[1] && { expiresAtMs: end(asked[1]) }) });
  const terms = { role: has[0], expiresAtMs: end(has[1]) };
  expect({ role: shareOf(bob)?.role, expiresAtMs: shareOf(bob)?.expiresAtMs ?? 0 }).toEqual(terms);
  const isKept = had[0] === has[0];
  expect(added).toEqual(isKept ? { keptShares: [{ granteeId: bob, granteeName: "bob@example.org", ...terms }] } : {});
});

test("a change of the expiry date keeps the role, and does not bring back a removed share", () => {
  const change = () => share(bob, 0, { mode: ShareMode.CHANGE, expiresAtMs: inDays(7) });
  share(bob, roles.editor);
  change();
  expect(shareOf(bob)).toMatchObject({ role: roles.editor, expiresAtMs: expect.any(Number) });
  remove(ann, bob);
  expect(change()).toBe("notFound");
});
