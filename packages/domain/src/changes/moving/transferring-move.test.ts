import { asAccount, dayMs, must, roles } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { LinkState } from "@holdfast/proto/model/v1/link";
import type { Role } from "@holdfast/proto/model/v1/model";
import { afterEach, beforeEach, expect, test } from "vitest";
import { decide, evolve } from "../../features.ts";
import type { CommandOf, DomainCommand } from "../../kernel/commands.ts";
import { createDraft } from "../../kernel/draft.ts";
import { usersTable } from "../../kernel/users.ts";
import { decideFollowTransfers } from "../../sharing/transfers/transfer.ts";
import { orderedInsert } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import { checkAgreement } from "../../testing/check-agreement.ts";
import { commitFile, DomainWorld, moveEntry } from "../../testing/domain-world.ts";
import { sharedBySet } from "../../tree/access/shares.ts";
import { locate } from "../../tree/places/locate.ts";
import { usedBytes } from "../checks/quota.ts";
import { decideReviewCarried } from "../sharing/carried-shares.ts";
import { readLink, stateOf } from "../sharing/link-access.ts";
import { sharedEntriesMax } from "../sharing/sharing.ts";

const [ann, bob, cy, team] = [1, 2, 3, 4] as const;
const [teamRootId, offerId, innerId, fileId] = [4, 5, 6, 7] as const;
const { viewer, editor, manager } = roles;
let world: DomainWorld;

// Ann manages the team folder Design, and Bob is an editor there. Bob has /Offer/Inner/a.txt with two versions.
function begin(): void {
  world = new DomainWorld();
  for (const name of ["ann", "bob", "cy"]) world.user(`${name}@example.org`);
  world.must({ kind: "createTeamFolder", userId: ann, name: "Design", managerName: "ann@example.org", quotaBytes: 0 });
  share(ann, teamRootId, bob, editor);
  world.actor = `user:${bob}`;
  world.file(bob, world.folder(bob, world.folder(bob, bob, "Offer"), "Inner"), "a.txt");
  const content = { sizeBytes: 1, inlineContent: Uint8Array.of(2), conflict: ConflictPolicy.REPLACE };
  world.must(commitFile({ userId: bob, parentId: innerId, name: "a.txt", ...content }));
}
beforeEach(() => begin());
afterEach(() => checkAgreement(world));

const share = (userId: number, entryId: number, granteeId: number, role: Role) =>
  world.must({ kind: "setShares", userId, entryId, granteeIds: [granteeId], granteeNames: [], role });
const move = (userId: number, entryId: number, targetParentId: number, more: Partial<CommandOf<"moveEntry">> = {}) => {
  world.actor = `user:${userId}`;
  return world.run(moveEntry({ userId, entryId, targetParentId, ...more }));
};
const settle = () => {
  while (world.apply(decideFollowTransfers(world.tables)) + world.apply(decideReviewCarried(world.tables)) > 0);
};
const ownerOfFile = () => locate(world.tables, fileId)?.ownerId;
const isFileInTrash = () => locate(world.tables, fileId)?.isInTrash;
const rolesOf = (userId: number) =>
  world.ask(asAccount(userId), "listFolder", { path: "/Shared with me" }).entries.map(({ name, role }) => [name, role]);
const activityOf = (userId: number, entryId: number) =>
  world.ask(asAccount(userId), "listActivity", { entryId: BigInt(entryId) }).lines.map(({ text }) => text);
const newsOf = (userId: number) => world.ask(asAccount(userId), "listNotifications", {}).notifications[0]?.text;

/** Creates a link to the file, and returns a function that tells whether it works. */
function link(userId: number = bob): () => boolean {
  const settings = { isUploadOnly: false, passwordHash: "", expiresAtMs: 0, visitorsMax: 0, uploadBytesMax: 0 };
  const tokens = { tokenSha256: world.token(), encryptedToken: Uint8Array.of(1) };
  const command = { kind: "createLink", userId, entryId: fileId, ...settings, ...tokens } as const;
  const { linkId = 0 } = world.must(command);
  return () => stateOf(world.tables, must(readLink(world.tables, linkId), "the link"), world.atMs) === LinkState.ACTIVE;
}

test.each([editor, manager])("with role %i, a move into a team folder keeps ids, history and access", (role) => {
  share(ann, teamRootId, bob, role);
  share(bob, offerId, cy, viewer);
  world.must({ kind: "setStar", userId: bob, entryId: fileId, isStarred: true });
  const works = link();
  const lists = () => {
    const asked = [asAccount(bob), { entryId: BigInt(fileId) }] as const;
    return [
      world.ask(asked[0], "getEntry", asked[1]).entry?.tag,
      world.ask(asked[0], "listVersions", asked[1]).versions.map(({ versionId }) => versionId),
      world.ask(asked[0], "listStarred", {}).entries.map(({ entry }) => entry?.entryId),
      world.ask(asked[0], "listRecent", {}).files.map(({ entry }) => entry?.entryId),
    ];
  };
  const before = lists();
  expect(move(bob, offerId, teamRootId)).toEqual({ entryId: offerId, name: "Offer" });
  expect([ownerOfFile(), works(), lists()]).toEqual([team, true, before]);
  settle();
  expect([works(), rolesOf(cy), lists()]).toEqual([true, [["Offer", viewer]], before]);
  expect([bob, team].map((id) => usedBytes(world.tables, id))).toEqual([0, 2]);
  expect(activityOf(bob, fileId)).toContain("saved a new version of “a.txt”");
  expect(activityOf(bob, offerId).filter((text) => text.startsWith("moved"))).toHaveLength(1);
  expect(activityOf(ann, offerId)).toEqual(["moved “Offer” to “Design”"]);
  expect([newsOf(ann), newsOf(cy)]).toEqual([
    role === manager
      ? "moved 1 item into the team folder “Design”"
      : "moved “Offer” into a folder that you manage, together with its shares and links",
    "moved “Offer”, which now belongs to the team folder Design",
  ]);
});

test.each([
  [
    "is removed",
    () => world.must({ kind: "removeShare", userId: ann, entryId: teamRootId, granteeId: bob, granteeName: "" }),
  ],
  ["becomes a viewer", () => share(ann, teamRootId, bob, viewer)],
])(
  "shares and links that an editor brought along allow at most editing, and stop when the editor %s",
  (_when, loseAccess) => {
    const groupId = world.must({ kind: "createGroup", name: "Friends" }).userId;
    world.must({ kind: "changeGroupMembers", groupId, addedIds: [bob, cy], removedIds: [] });
    share(bob, innerId, groupId, manager);
    const works = link();
    move(bob, offerId, teamRootId);
    settle();
    expect(rolesOf(cy)).toEqual([["Inner", editor]]);
    loseAccess();
    expect(works()).toBe(false);
    settle();
    expect([works(), rolesOf(cy)]).toEqual([false, []]);
  },
);

test.each([editor, manager])('with role %i, "Shared by me" lists a link that was moved into a team folder', (role) => {
  const pageOf = (userId: number, request = {}) => world.ask(asAccount(userId), "listSharedByMe", request);
  const namesOf = (userId: number, request = {}) => pageOf(userId, request).entries.map(({ entry }) => entry?.name);
  share(ann, teamRootId, bob, role);
  share(bob, world.folder(bob, bob, "Own"), cy, viewer);
  link();
  move(bob, offerId, teamRootId);
  expect(namesOf(bob)).toEqual(["a.txt", "Own"]);
  settle();
  expect([namesOf(bob), namesOf(ann)]).toEqual([["a.txt", "Own"], []]);
  const { entries, cursor } = pageOf(bob, { limit: 1 });
  expect(entries).toMatchObject([{ folderPath: "/Shared with me/Design/Offer/Inner", linkCount: 1 }]);
  expect(namesOf(bob, { cursor })).toEqual(["Own"]);
  share(ann, teamRootId, bob, viewer);
  expect(namesOf(bob)).toEqual(["Own"]);
});

test("only an item that was trashed after its folder changed owners can be restored to that folder", () => {
  const trash = (entryId: number) => world.must({ kind: "trashEntry", userId: bob, entryId, onlyIfEmpty: false });
  trash(world.file(bob, innerId, "before.txt"));
  move(bob, offerId, teamRootId);
  settle();
  trash(fileId);
  const { entries, origins } = world.ask(asAccount(bob), "listTrash", {});
  const isThere = Object.fromEntries(entries.map(({ name }, position) => [name, origins[position]?.isThere]));
  expect(isThere).toEqual({ "before.txt": false, "a.txt": true });
});

test("a carried share that a manager has confirmed stays after the editor loses access", () => {
  share(bob, offerId, cy, viewer);
  move(bob, offerId, teamRootId);
  share(ann, offerId, cy, viewer);
  share(ann, teamRootId, bob, viewer);
  settle();
  expect(rolesOf(cy)).toEqual([["Offer", viewer]]);
});

test("an editor who moves something out of a team folder gets a copy, and a manager gets the item itself", () => {
  move(bob, offerId, teamRootId);
  expect(move(bob, fileId, bob)).toBe("denied");
  expect(move(bob, fileId, bob, { isMovedLocally: true })).not.toMatchObject({ entryId: fileId });
  expect([ownerOfFile(), isFileInTrash()]).toEqual([team, true]);
  share(ann, teamRootId, cy, manager);
  expect(move(ann, offerId, ann)).toMatchObject({ entryId: offerId });
  expect(newsOf(cy)).toBe("moved 1 item out of the team folder “Design”");
});

test.each([offerId, fileId])("an editor can take back entry %i, which they have just moved in", (entryId) => {
  share(bob, offerId, cy, viewer);
  const works = link();
  move(bob, entryId, teamRootId);
  settle();
  share(ann, teamRootId, cy, editor);
  expect(move(cy, entryId, cy)).toBe("denied");
  expect(move(bob, entryId, bob)).toMatchObject({ entryId });
  settle();
  expect([ownerOfFile(), works(), usedBytes(world.tables, team)]).toEqual([bob, true, 0]);
});

function comment(): void {
  const command = { entryId: fileId, threadId: 0, mentionedUserIds: [], versionId: 0, text: "Agreed." };
  const added = decide(world.tables, { kind: "addComment", ...command }, asAccount(ann), world.context);
  world.apply(added.ok ? added.value : expect.fail(added.error.message));
}

test.each<[string, () => unknown]>([
  ["a file was added deep inside it", () => world.file(ann, innerId, "b.txt")],
  ["the editor moved a file into it", () => move(bob, world.file(ann, teamRootId, "b.txt"), offerId)],
  ["it was renamed", () => move(ann, offerId, teamRootId, { targetName: "Final" })],
  ["somebody commented on a file in it", comment],
  ["a day has passed", () => (world.atMs += dayMs)],
])("an editor cannot take back a folder after %s", (_what, change) => {
  move(bob, offerId, teamRootId);
  change();
  expect(move(bob, offerId, bob)).toBe("denied");
});

test("a restricted app password gives files to a team folder, but only a copy to a person", () => {
  const cysId = world.folder(cy, cy, "Drop");
  share(cy, cysId, bob, editor);
  const otherIds = ["b.txt", "c.txt"].map((name) => world.file(bob, bob, name));
  expect(move(bob, otherIds[0] ?? 0, cysId)).toMatchObject({ entryId: otherIds[0] });
  world.writer = { folderId: 0, restrictedWriterId: 9 };
  expect(move(bob, otherIds[1] ?? 0, teamRootId)).toMatchObject({ entryId: otherIds[1] });
  expect(move(bob, offerId, cysId)).toBe("denied");
  move(bob, offerId, cysId, { isMovedLocally: true });
  expect([ownerOfFile(), isFileInTrash()]).toEqual([bob, true]);
});

test("an editor sees and revokes the link that they brought along, but no other link", () => {
  link();
  move(bob, offerId, teamRootId);
  link(ann);
  const linkIdsOf = (userId: number) =>
    world.ask(asAccount(userId), "listLinks", { entryId: BigInt(fileId) }).links.map((one) => Number(one.link?.linkId));
  const isAllowed = (command: DomainCommand) => decide(world.tables, command, asAccount(bob), world.context).ok;
  const [bobsId = 0, annsId = 0] = linkIdsOf(ann);
  expect(linkIdsOf(bob)).toEqual([bobsId]);
  expect([bobsId, annsId].map((linkId) => isAllowed({ kind: "removeLink", linkId }))).toEqual([true, false]);
  expect(isAllowed({ kind: "updateLink", linkId: bobsId, expiresAtMs: 0 })).toBe(false);
  share(ann, teamRootId, bob, viewer);
  expect(() => linkIdsOf(bob)).toThrow("You are not allowed to create links");
});

test.each([
  ["file", fileId, "/"],
  ["folder", offerId, "/Offer/Inner"],
])("a %s that a move copies keeps its ETags until the content changes", (_kind, entryId, path) => {
  move(bob, offerId, teamRootId);
  world.atMs += dayMs;
  const before = world.ask(asAccount(bob), "getEntry", { entryId: BigInt(fileId) }).entry;
  const copy = () =>
    must(
      world.ask(asAccount(bob), "listFolder", { path }).entries.find(({ name }) => name === "a.txt"),
      "the copy",
    );
  move(bob, entryId, bob, { isMovedLocally: true });
  expect([copy().tag, isFileInTrash()]).toEqual([before?.tag, true]);
  const place = { userId: bob, parentId: Number(copy().parentId), name: "a.txt" };
  const save = (byte: number) =>
    world.run(
      commitFile({
        ...place,
        sizeBytes: 1,
        inlineContent: Uint8Array.of(byte),
        ifVersionId: Number(before?.versionId),
      }),
    );
  expect([save(3), save(4)]).toEqual([expect.objectContaining({ isReplaced: true }), "versionConflict"]);
  expect(copy().tag).not.toBe(before?.tag);
});

test.each([{ quotaBytes: 1 }, { entriesMax: 2 }])(
  "the target's limit %j applies to everything that is moved",
  (limit) => {
    world.tables.set(usersTable, [team], { ...must(world.tables.get(usersTable, [team]), "the team"), ...limit });
    const refusal = world.decide(moveEntry({ userId: bob, entryId: offerId, targetParentId: teamRootId }));
    expect(refusal).toEqual({
      ok: false,
      error: {
        kind: "quotaExceeded",
        message: expect.stringMatching(/^\D+$/),
        phrase: { template: expect.not.stringMatching(/\d/), values: {} },
      },
    });
  },
);

test("an owner at the limit of shared items can still receive items without shares", () => {
  const placeholders = Array.from({ length: sharedEntriesMax }, (_, number) => idKey(100 + number));
  const draft = createDraft(world.tables, { evolve }).tables as Tables;
  for (const key of placeholders) orderedInsert(draft, sharedBySet(team), key);
  const isMoved = (entryId: number) =>
    decide(draft, moveEntry({ userId: bob, entryId, targetParentId: teamRootId }), asAccount(bob), world.context).ok;
  share(bob, offerId, cy, viewer);
  expect([isMoved(offerId), isMoved(innerId)]).toEqual([false, true]);
});

test("a file under a legal hold cannot be moved into another owner's quota", () => {
  const versionId = locate(world.tables, fileId)?.entry.versionId ?? 0;
  world.fold([
    { kind: "versioningSet", entryId: offerId, hasObjectLock: true },
    { kind: "versionLockSet", entryId: fileId, versionId, hasLegalHold: true },
  ]);
  expect(move(bob, offerId, teamRootId)).toBe("denied");
});

test("a move can't nest folders too deeply", () => {
  const folder = { kind: "createFolder", userId: ann, parentId: 0, keepExisting: false, modifiedAtMs: 0 } as const;
  const parentPath = `/Shared with me/Design${"/a".repeat(253)}`;
  const { entryId } = world.must({ ...folder, parentPath, createParents: true, name: "deep" });
  expect(move(bob, offerId, entryId)).toBe("invalidArgument");
});

test("when the name exists, a moved folder keeps its id, and a moved file becomes a version of the existing file", () => {
  const [presentId, presentFileId] = [world.folder(ann, teamRootId, "Offer"), world.file(ann, teamRootId, "b.txt")];
  expect(move(bob, offerId, teamRootId)).toBe("nameTaken");
  expect(move(bob, offerId, teamRootId, { overwrites: true })).toMatchObject({ entryId: offerId, isReplaced: true });
  const ownId = world.file(bob, bob, "b.txt", Uint8Array.of(7));
  const replacing = { overwrites: true, conflict: ConflictPolicy.REPLACE };
  expect(move(bob, ownId, teamRootId, replacing)).toMatchObject({ entryId: presentFileId });
  expect([presentId, ownId].map((id) => locate(world.tables, id))).toMatchObject([
    { isInTrash: true, ownerId: team },
    { isInTrash: true, ownerId: bob },
  ]);
});

test("the preview says who gains access, and that the shares stay", () => {
  share(bob, offerId, cy, viewer);
  const request = { entryIds: [BigInt(offerId)], targetParentId: BigInt(teamRootId) };
  expect(world.ask(asAccount(bob), "previewMove", request).effect).toMatchObject({
    gaining: [{ email: "ann@example.org" }],
    losing: [],
    isTransfer: true,
    carriesAccess: true,
  });
});
