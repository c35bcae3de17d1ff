import { asAccount, collectionItemsMax, isHoldfastError, must, roles, type Principal } from "@holdfast/base";
import { LinkState } from "@holdfast/proto/model/v1/link";
import { AccessConsent, type Role } from "@holdfast/proto/model/v1/model";
import { afterEach, beforeEach, expect, test } from "vitest";
import { keepLaterRestrictions } from "../../accounts/suspension/later-restrictions.ts";
import { suspendAccess } from "../../accounts/suspension/suspend.ts";
import { readLink } from "../../changes/sharing/link-access.ts";
import { controllerRules, decideStep, evolve } from "../../features.ts";
import type { DomainCommand } from "../../kernel/commands.ts";
import { createDraft } from "../../kernel/draft.ts";
import { checkAgreement } from "../../testing/check-agreement.ts";
import { DomainWorld, moveEntry } from "../../testing/domain-world.ts";
import { findFor } from "../../tree/access/access.ts";
import { readCollection } from "../../tree/access/collections.ts";
import { linkIdsOf } from "../../tree/access/links.ts";

const [ann, bob, cy] = [1, 2, 3] as const;
const [annsRootId, bobsRootId, studioId] = [1, 2, 4] as const;
let world: DomainWorld;

/** Ann manages the team folder Studio. Bob is its editor, and may create links there. */
beforeEach(() => {
  world = new DomainWorld();
  for (const name of ["ann", "bob", "cy"]) world.user(`${name}@example.org`);
  world.must({ kind: "createTeamFolder", userId: ann, name: "Studio", quotaBytes: 0, managerName: "ann@example.org" });
  share(studioId, bob, roles.editor);
  world.must(by(ann, { kind: "setEditorLinks", userId: ann, entryId: studioId, editorsMayLink: true }));
});
afterEach(() => checkAgreement(world));

/** These commands have no `userId`. The world uses this field to choose the sender. */
const by = (userId: number, command: DomainCommand): DomainCommand => Object.assign(command, { userId });
const share = (entryId: number, granteeId: number, role: Role) =>
  world.must({ kind: "setShares", userId: ann, entryId, granteeIds: [granteeId], granteeNames: [], role });
const trash = (userId: number, entryId: number) =>
  world.must({ kind: "trashEntry", userId, entryId, onlyIfEmpty: false });
const files = (userId: number, parentId: number, ...names: string[]) =>
  names.map((name) => world.file(userId, parentId, name));
const mayRead = (userId: number, entryId: number) =>
  findFor(world.tables, asAccount(userId), "read", entryId) !== undefined;

function settle(): void {
  for (const name of ["link-review", "orphaned-links", "orphaned-collections"]) {
    const rules = must(controllerRules.get(name), "the controller is declared");
    while (world.apply(decideStep(world.tables, rules, { atMs: world.atMs, isDiskLow: false })) > 0);
  }
}

function adding(
  userId: number,
  collectionId: number,
  entryIds: readonly number[],
  consent: AccessConsent = AccessConsent.PUBLIC,
) {
  return by(userId, { kind: "addToCollection", collectionId, name: "Summer", entryIds, consent });
}

/** Repeats the command as the gateway does, and returns the id of the collection. */
function add(userId: number, collectionId: number, entryIds: readonly number[]): number {
  const { entryId, leftCount = 0 } = world.must(adding(userId, collectionId, entryIds));
  return leftCount === 0 ? entryId : add(userId, entryId, entryIds.slice(-leftCount));
}

/** Links items as a selection, or as the given album. */
function link(userId: number, entryIds: readonly number[], albumId = 0) {
  const settings = { isUploadOnly: false, passwordHash: "", expiresAtMs: 0, visitorsMax: 0, uploadBytesMax: 0 };
  const created = { ...settings, entryId: 0, tokenSha256: world.token(), encryptedToken: Uint8Array.of(1) };
  const { linkId = 0, entryId } = world.must(
    by(userId, { kind: "createCollectionLink", collectionId: albumId, name: "Pack", link: created }),
  );
  if (albumId === 0) add(userId, entryId, entryIds);
  else world.must(by(userId, { kind: "grantCollection", collectionId: albumId, receiverId: linkId, entryIds }));
  const visitor = {
    kind: "link",
    linkId,
    entryId,
    role: "viewer",
    visitorId: 1,
    passwordRevision: 0,
    senderName: "",
  } as const;
  return { linkId, collectionId: entryId, visitor, tokenSha256: created.tokenSha256 };
}

function shareAlbum(collectionId: number, receiverId: number, entryIds: readonly number[]): void {
  world.must(by(ann, { kind: "shareAlbum", collectionId, granteeIds: [receiverId], granteeNames: [] }));
  world.must(by(ann, { kind: "grantCollection", collectionId, receiverId, entryIds }));
}

function orError<T>(ask: () => T): T | string {
  try {
    return ask();
  } catch (thrown) {
    if (isHoldfastError(thrown)) return thrown.kind;
    throw thrown;
  }
}

/** Returns the names in the zip of a collection, without its own. */
const zipped = (principal: Principal, id = principal.kind === "link" ? principal.entryId : 0) =>
  orError(() =>
    world
      .ask(principal, "getTree", { entryIds: [BigInt(id)] })
      .entries.slice(1)
      .map(({ name }) => name),
  );
const withheld = (userId: number, id: number) =>
  world.ask(asAccount(userId), "getCollection", { collectionId: BigInt(id) }).withheldEntries.map(({ name }) => name);

test("a link follows renames, moves and the trash, and shows neither the folders nor the neighbours of its items", () => {
  const folderId = world.folder(ann, annsRootId, "Private");
  const [oneId = 0, twoId = 0, otherId = 0] = files(ann, folderId, "one", "two", "other");
  const { visitor, collectionId } = link(ann, [twoId, oneId]);
  const page = world.ask(visitor, "listFolder", { path: "/", limit: 1 });
  expect([page.entries.map(({ name }) => name), page.totalCount, page.folder?.treeFileCount]).toEqual([["one"], 2, 2n]);
  expect(world.ask(visitor, "listFolder", { path: "/", cursor: page.cursor }).entries[0]?.name).toBe("two");
  const { entry, ancestors } = world.ask(visitor, "getEntry", { entryId: BigInt(oneId) });
  expect([Number(entry?.parentId), ancestors.map(({ name }) => name)]).toEqual([collectionId, ["Pack"]]);
  expect([zipped(visitor, folderId), zipped(visitor, otherId)]).toEqual(["notFound", "notFound"]);
  world.must(moveEntry({ userId: ann, entryId: oneId, targetParentId: annsRootId, targetName: "first" }));
  trash(ann, folderId);
  expect(zipped(visitor)).toEqual(["first"]);
});

test("a link to several items is listed as stopped once none of its items works", () => {
  const { collectionId } = link(bob, files(ann, studioId, "one", "two"));
  const state = () =>
    world.ask(asAccount(bob), "getCollection", { collectionId: BigInt(collectionId) }).links[0]?.link?.state;
  expect(state()).toBe(LinkState.ACTIVE);
  world.must({ kind: "removeShare", userId: ann, entryId: studioId, granteeId: bob, granteeName: "" });
  expect(state()).toBe(LinkState.CREATOR_LOST_ACCESS);
});

test("an editor's items leave her link for good when she is removed, and the link ends with its last item", () => {
  const [teamsId = 0, ownId = 0] = [...files(ann, studioId, "team"), ...files(bob, bobsRootId, "own")];
  const { visitor, collectionId, tokenSha256 } = link(bob, [teamsId, ownId]);
  world.must({ kind: "removeShare", userId: ann, entryId: studioId, granteeId: bob, granteeName: "" });
  expect(zipped(visitor)).toEqual(["own"]);
  share(studioId, bob, roles.editor);
  expect([zipped(visitor), withheld(bob, collectionId)]).toEqual([["own"], ["team"]]);
  trash(bob, ownId);
  expect(orError(() => world.ask({ kind: "cluster" }, "resolveLink", { tokenSha256 }))).toBe("notFound");
});

test("a manager sees the link on the item without its URL, and can take only that item out", () => {
  const [oneId = 0, twoId = 0] = files(ann, studioId, "one", "two");
  const { visitor, linkId: parentId } = link(bob, [oneId, twoId]);
  const [seen] = world.ask(asAccount(ann), "listLinks", { entryId: BigInt(oneId) }).inheritedLinks;
  expect(seen).toMatchObject({
    encryptedToken: new Uint8Array(0),
    link: { state: LinkState.ACTIVE, entryName: "one" },
  });
  const linkId = Number(seen?.link?.linkId);
  expect([
    world.run(by(ann, { kind: "takeOverLink", linkId })),
    world.run(by(ann, { kind: "updateLink", linkId, visitorsMax: 1 })),
    world.run(by(ann, { kind: "removeLink", linkId: parentId })),
  ]).toEqual(["invalidArgument", "invalidArgument", "notFound"]);
  world.must(by(ann, { kind: "removeLink", linkId }));
  expect(zipped(visitor)).toEqual(["two"]);
  expect(world.ask({ kind: "cluster" }, "listAllLinks", {})).toMatchObject({ totalCount: 1, links: [{}] });
});

test("a restricted folder is included only if it is an item itself, and then appears once", () => {
  const folderId = world.folder(ann, studioId, "Firm");
  const payId = world.folder(ann, folderId, "Pay");
  files(ann, payId, "salaries");
  world.must(by(ann, { kind: "setRestriction", entryId: payId, isOn: true }));
  expect(zipped(link(ann, [folderId]).visitor)).toEqual(["Firm"]);
  expect(zipped(link(ann, [payId, folderId]).visitor)).toEqual(["Firm", "Pay", "salaries"]);
});

test("a selection refuses an item that cannot be linked by its name, and an album keeps it to itself", () => {
  const [viewedId = 0, ownId = 0] = [...files(ann, annsRootId, "viewed"), ...files(bob, bobsRootId, "own")];
  share(viewedId, bob, roles.viewer);
  const refused = world.decide(adding(bob, link(bob, [ownId]).collectionId, [viewedId]));
  expect(refused).toMatchObject({ error: { kind: "denied", message: expect.stringContaining("viewed") as unknown } });
  const albumId = add(bob, 0, [viewedId, ownId]);
  const { visitor } = link(bob, [viewedId, ownId], albumId);
  expect([zipped(asAccount(bob), albumId), zipped(visitor), withheld(bob, albumId)]).toEqual([
    ["viewed", "own"],
    ["own"],
    ["viewed"],
  ]);
  expect([zipped(asAccount(ann), albumId), zipped(asAccount(bob, bobsRootId), albumId)]).toEqual([
    "notFound",
    "notFound",
  ]);
});

test("an album's link and people get the items that are added later, and lose those that are removed", () => {
  const [oneId = 0, twoId = 0] = files(ann, annsRootId, "one", "two");
  const collectionId = add(ann, 0, [oneId]);
  const { visitor } = link(ann, [oneId], collectionId);
  shareAlbum(collectionId, cy, [oneId]);
  expect(world.run(adding(ann, collectionId, [twoId], AccessConsent.PRIVATE))).toBe("precondition");
  add(ann, collectionId, [twoId]);
  world.must(by(ann, { kind: "removeFromCollection", collectionId, entryIds: [oneId] }));
  expect([zipped(visitor), zipped(asAccount(cy), collectionId), mayRead(cy, oneId)]).toEqual([["two"], ["two"], false]);
  expect(world.run(adding(cy, collectionId, [twoId]))).toBe("notFound");
  world.must(by(ann, { kind: "deleteCollection", collectionId }));
  expect([zipped(visitor), mayRead(cy, twoId), mayRead(ann, twoId)]).toEqual(["notFound", false, true]);
  expect(world.ask(asAccount(cy), "listCollections", {}).collections).toEqual([]);
});

test("unsharing an album keeps the shares that another album needs or that were set up for the item", () => {
  const ids = files(ann, annsRootId, "earlier", "later", "twice", "once");
  const [earlierId = 0, laterId = 0, twiceId = 0] = ids;
  share(earlierId, cy, roles.editor);
  const [firstId, secondId] = [add(ann, 0, ids), add(ann, 0, [twiceId])];
  shareAlbum(firstId, cy, ids);
  shareAlbum(secondId, cy, [twiceId]);
  share(laterId, cy, roles.viewer);
  const unshare = (collectionId: number) => {
    world.must(by(ann, { kind: "unshareAlbum", collectionId, granteeId: cy }));
    return ids.map((id) => mayRead(cy, id));
  };
  expect([unshare(firstId), unshare(secondId)]).toEqual([
    [true, true, true, false],
    [true, true, false, false],
  ]);
  expect(findFor(world.tables, asAccount(cy), "edit", earlierId)).toBeDefined();
});

test("many items are linked in bounded steps, and revoking the link leaves nothing behind", () => {
  const ids = files(ann, annsRootId, ...Array.from({ length: 300 }, (_, number) => `${number}`));
  const { visitor, linkId, collectionId } = link(ann, ids);
  expect(zipped(visitor)).toHaveLength(300);
  const tooMany = Array.from({ length: collectionItemsMax }, (_, number) => 1000 + number);
  expect(world.run(adding(ann, collectionId, tooMany))).toBe("precondition");
  world.must(by(ann, { kind: "removeLink", linkId }));
  expect(zipped(visitor, ids[0])).toBe("notFound");
  settle();
  expect([linkIdsOf(world.tables, 0), readCollection(world.tables, collectionId)]).toEqual([[], undefined]);
  expect(world.largestBatchRows).toBeLessThan(1000);
});

test("the collections of a deleted account are deleted", () => {
  const ids = files(bob, bobsRootId, "one");
  const albumId = add(bob, 0, ids);
  const { visitor } = link(bob, ids, albumId);
  world.must({ kind: "removeUser", userId: bob, heirId: ann });
  expect(zipped(visitor)).toBe("notFound");
  settle();
  expect([linkIdsOf(world.tables, 0), readCollection(world.tables, albumId)]).toEqual([[], undefined]);
});

test("a restore suspends the link once, and gives back no item, link or grantee that was taken away later", () => {
  const ids = files(ann, annsRootId, "kept", "removed");
  const collectionId = add(ann, 0, ids);
  const [{ visitor, linkId }, revoked] = [link(ann, ids, collectionId), link(ann, ids)];
  shareAlbum(collectionId, cy, ids);
  const restored = new DomainWorld();
  for (const { events } of world.batches.slice(restored.batches.length)) restored.fold(events);
  world.must(by(ann, { kind: "removeFromCollection", collectionId, entryIds: ids.slice(1) }));
  world.must(by(ann, { kind: "unshareAlbum", collectionId, granteeId: cy }));
  world.must(by(ann, { kind: "removeLink", linkId: revoked.linkId }));
  const draft = createDraft(restored.tables, { evolve });
  keepLaterRestrictions(draft, { tables: world.tables, entryIds: [], eventsByEntry: new Map() });
  world = restored;
  world.fold(draft.events);
  world.fold(suspendAccess(world.tables, "recordsMissing"));
  expect(zipped(visitor)).toBe("notFound");
  const listed = world.ask(asAccount(ann), "listSuspended", {}).credentials.filter(({ kind }) => kind === "link");
  expect(listed).toMatchObject([{ name: "Summer", linkId: BigInt(linkId) }]);
  world.must(by(ann, { kind: "confirmSuspended", credentialIds: listed.map(({ credentialId }) => credentialId) }));
  expect([zipped(visitor), readLink(world.tables, revoked.linkId)]).toEqual([["kept"], undefined]);
  expect(readCollection(world.tables, collectionId)?.granteeIds).toEqual([]);
});
