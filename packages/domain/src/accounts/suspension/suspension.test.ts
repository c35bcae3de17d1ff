import { asAccount, isConfirmedWithAll, must, roles } from "@holdfast/base";
import type { Role } from "@holdfast/proto/model/v1/model";
import { beforeEach, describe, expect, test } from "vitest";
import { decide } from "../../features.ts";
import { personOf } from "../../kernel/users.ts";
import { decideReviewLinks } from "../../sharing/links/review.ts";
import { DomainWorld } from "../../testing/domain-world.ts";
import { findFor } from "../../tree/access/access.ts";
import { ownerOfSuspendedShare } from "../../tree/access/held-shares.ts";
import { awaitsAdministrator } from "./list-suspended.ts";
import { compareRecords, suspendAccess } from "./suspend.ts";

const [ann, bob, cy] = [1, 2, 3] as const;
const [teamRootId, folderId] = [4, 5] as const;
let world: DomainWorld;

// Ann is the administrator. Bob manages a team folder in which Cy is an editor, and Cy manages Bob's folder "Plans".
beforeEach(() => {
  world = new DomainWorld();
  for (const name of ["ann", "bob", "cy"]) world.user(`${name}@example.org`);
  world.must({ kind: "changeUser", userId: ann, isAdmin: true });
  world.must({ kind: "createTeamFolder", userId: ann, name: "Design", managerName: "bob@example.org", quotaBytes: 0 });
  world.folder(bob, bob, "Plans");
  shareWithCy(teamRootId, roles.editor);
  shareWithCy(folderId, roles.manager);
});

const shareWithCy = (entryId: number, role: Role) =>
  world.must({ kind: "setShares", userId: bob, entryId, granteeIds: [cy], granteeNames: [], role });
const suspend = () => world.fold(suspendAccess(world.tables, "recordsMissing"));
const listOf = (userId: number) => world.ask(asAccount(userId), "listSuspended", {}).credentials;
const mayRead = (userId: number, entryId: number) =>
  findFor(world.tables, { userId, folderId: 0 }, "read", entryId) !== undefined;

function confirm(userId: number, credentialId: string): boolean {
  const command = { kind: "confirmSuspended", credentialIds: [credentialId] } as const;
  const result = decide(world.tables, command, asAccount(userId), world.context);
  if (result.ok) world.fold(result.value.events);
  return result.ok;
}

function createLink(userId: number, { isUploadOnly = false, passwordHash = "", allowsComments = false } = {}): number {
  const settings = { isUploadOnly, passwordHash, allowsComments, expiresAtMs: 0, visitorsMax: 0, uploadBytesMax: 0 };
  const tokens = { tokenSha256: world.token(), encryptedToken: Uint8Array.of(1) };
  const command = { kind: "createLink", userId, entryId: folderId, ...settings, ...tokens } as const;
  return world.must(command).linkId ?? 0;
}

function maySignIn(userId: number): boolean {
  const client = { channel: "cli", lifetimeMs: 1000, client: "", successfulAttempts: [], address: "" };
  return world.decide({ kind: "startSession", tokenSha256: world.token(), userId, ...client }).ok;
}

test("only one administrator and new accounts can sign in until an administrator confirms the others", () => {
  suspend();
  const newId = world.user("dan@example.org").userId;
  expect([ann, bob, cy, newId].map(maySignIn)).toEqual([true, false, false, true]);
  expect([confirm(ann, `account-${bob}`), confirm(bob, `account-${cy}`)]).toEqual([true, false]);
  expect([bob, cy].map(maySignIn)).toEqual([true, false]);
});

test("every administrator except the oldest is suspended, and demoting one does not confirm the account", () => {
  for (const userId of [bob, cy]) world.must({ kind: "changeUser", userId, isAdmin: true });
  world.must({ kind: "changeUser", userId: ann, isDisabled: true });
  suspend();
  expect([bob, cy].map(maySignIn)).toEqual([true, false]);
  world.must({ kind: "changeUser", userId: cy, isAdmin: false });
  expect(maySignIn(cy)).toBe(false);
});

/** Issues the link of `--recover-account`. The returned function uses the link, and says whether that has worked. */
function issueRecoveryLink(userId: number): () => boolean {
  const tokenSha256 = world.token();
  world.must({ kind: "issuePasswordLink", userId, tokenSha256, lifetimeMs: 1000, isHanded: false, isRecovery: true });
  const { passwordHash } = must(personOf(world.tables, ann), "Ann has an account");
  return () => typeof world.run({ kind: "setPasswordByLink", tokenSha256, passwordHash }) !== "string";
}

test("a recovery link for an administrator locks out the oldest one and all passwords from the backup", () => {
  world.must({ kind: "changeUser", userId: bob, isAdmin: true });
  suspend();
  const useLink = issueRecoveryLink(bob);
  expect([ann, bob].map(maySignIn)).toEqual([false, false]);
  useLink();
  expect([ann, bob].map(maySignIn)).toEqual([false, true]);
});

describe("when a machine with a newer log archive starts after a restore", () => {
  const machine = Uint8Array.of(1);
  const startMachine = () => world.fold(compareRecords(world.tables, machine, { epoch: 0, index: 6 }));
  const noteRecovery = () => world.fold([{ kind: "recoveryNoted", idFloor: 0, changeNumber: 5, witnesses: [machine] }]);
  function restore(): void {
    world.must({ kind: "changeUser", userId: bob, isAdmin: true });
    world.fold(suspendAccess(world.tables, "unverified"));
    noteRecovery();
  }

  test("the recovery link of that restore still works, but an earlier one does not", () => {
    const useEarlierLink = issueRecoveryLink(cy);
    restore();
    const useLink = issueRecoveryLink(bob);
    startMachine();
    expect([ann, bob].map(maySignIn)).toEqual([false, false]);
    expect([useEarlierLink(), useLink()]).toEqual([false, true]);
    expect([ann, bob, cy].map(maySignIn)).toEqual([false, true, false]);
  });

  test("the recovered administrator can still sign in, and the oldest one stays locked out", () => {
    restore();
    issueRecoveryLink(bob)();
    // A restart with the same flags issues a link that nobody uses.
    issueRecoveryLink(bob);
    startMachine();
    expect([ann, bob].map(maySignIn)).toEqual([false, true]);
  });

  test("a recovery link stops working if the lost changes may have used it", () => {
    const useLink = issueRecoveryLink(bob);
    noteRecovery();
    startMachine();
    expect(useLink()).toBe(false);
  });
});

test("the list of accounts marks suspended accounts, and counts neither expired nor suspended sessions", () => {
  const activityOfBob = () => world.ask({ kind: "cluster" }, "listUsers", { withActivity: true }).activities[1];
  const client = { channel: "cli", client: "", successfulAttempts: [], address: "" };
  for (const lifetimeMs of [1000, 5000])
    world.must({ kind: "startSession", tokenSha256: world.token(), userId: bob, lifetimeMs, ...client });
  world.atMs += 2000;
  expect(activityOfBob()).toMatchObject({ sessionCount: 1, isSuspended: false });
  suspend();
  expect(activityOfBob()).toMatchObject({ sessionCount: 0, isSuspended: true });
});

test("a share gives no access until its owner or an administrator confirms it", () => {
  suspend();
  expect([mayRead(bob, teamRootId), mayRead(cy, teamRootId), mayRead(cy, folderId)]).toEqual([true, false, false]);
  expect(world.ask(asAccount(cy), "listSharedWithMe", {}).shares).toEqual([]);
  const [teamShareId, folderShareId] = [`share-${teamRootId}-${cy}`, `share-${folderId}-${cy}`];
  expect([confirm(cy, folderShareId), confirm(bob, teamShareId), confirm(ann, folderShareId)]).toEqual([
    false,
    true,
    true,
  ]);
  expect([mayRead(cy, teamRootId), mayRead(cy, folderId)]).toEqual([true, true]);
});

test("sharing again confirms a share, and lifting the suspension confirms everything", () => {
  suspend();
  shareWithCy(folderId, roles.manager);
  expect([mayRead(cy, teamRootId), mayRead(cy, folderId)]).toEqual([false, true]);
  world.fold([{ kind: "accessResumed" }]);
  expect([mayRead(cy, teamRootId), maySignIn(cy), listOf(ann)]).toEqual([true, true, []]);
});

test("an administrator sees what each account manages, but not the names of other people's files", () => {
  suspend();
  expect(listOf(ann).map(({ kind, name, detail }) => [kind, name, detail])).toEqual([
    ["otherShare", 'An item owned by team folder "Design"', "Shared with cy@example.org as editor"],
    ["otherShare", "An item owned by bob@example.org", "Shared with cy@example.org as manager"],
    ["account", "bob@example.org", "Manages Design"],
    ["account", "cy@example.org", ""],
  ]);
  expect([bob, cy].map((id) => listOf(id).map(({ name }) => name))).toEqual([["/Shared with me/Design", "/Plans"], []]);
});

test("an administrator can confirm a share in the trash, so that restoring it does not pause app passwords", () => {
  world.must({ kind: "trashEntry", userId: bob, entryId: folderId, onlyIfEmpty: false });
  suspend();
  const shares = listOf(ann).filter(({ kind }) => kind === "otherShare");
  expect(shares.map(({ detail }) => detail)).toEqual([
    "Shared with cy@example.org as editor",
    "Shared with cy@example.org as manager; in the trash",
  ]);
  for (const { credentialId } of shares) confirm(ann, credentialId);
  world.must({ kind: "restoreEntry", userId: bob, entryId: folderId, targetParentId: 0 });
  expect(ownerOfSuspendedShare(world.tables, cy)).toBeUndefined();
});

test("a suspended share does not pause the app passwords of a person who has hidden it", () => {
  world.must({ kind: "setShareHidden", userId: cy, entryId: folderId, isHidden: true });
  suspend();
  confirm(bob, `share-${teamRootId}-${cy}`);
  expect(ownerOfSuspendedShare(world.tables, cy)).toBeUndefined();
});

test("a suspended link says what it allows, and names its creator to the other people who can confirm it", () => {
  createLink(bob, { isUploadOnly: true });
  createLink(cy, { passwordHash: "hash", allowsComments: true });
  suspend();
  const links = listOf(bob).filter(({ linkId }) => linkId !== 0n);
  expect(links.map(({ detail }) => detail)).toEqual([
    "Allows uploads only.",
    "Allows viewing, downloading and commenting. Requires a password. cy@example.org created this link. Ask them whether they had revoked it.",
  ]);
  expect(links.map(isConfirmedWithAll)).toEqual([true, false]);
});

test("a suspended link cannot be made upload-only until it is confirmed, even if it has also expired", () => {
  const [linkId, expiredId] = [createLink(bob), createLink(bob)];
  const update = { kind: "updateLink", userId: bob } as const;
  world.must({ ...update, linkId: expiredId, expiresAtMs: world.atMs + 1000 });
  world.atMs += 2000;
  suspend();
  const mayMakeUploadOnly = (id: number) =>
    world.decide({ ...update, linkId: id, becomesUploadOnly: true, expiresAtMs: 0 }).ok;
  expect([linkId, expiredId].map(mayMakeUploadOnly)).toEqual([false, false]);
  confirm(bob, `link-${linkId}`);
  expect(mayMakeUploadOnly(linkId)).toBe(true);
});

test("a manager's link is not stopped permanently while their share is suspended", () => {
  createLink(cy);
  suspend();
  world.must({ kind: "changeUser", userId: bob, name: "Bob" });
  expect(decideReviewLinks(world.tables, world.atMs).events.map(({ kind }) => kind)).toEqual(["linkReviewAdvanced"]);
});

test("a restored mail server is not used until an administrator saves it again or the suspension is lifted", () => {
  const encryptedPassword = Uint8Array.of(1);
  const server = {
    host: "old.example.org",
    port: 587,
    user: "files",
    sender: "files@example.org",
    encryptedPassword,
    isImplicitTls: false,
  };
  const hostInUse = () => world.ask({ kind: "cluster" }, "getMailServer", {}).server?.host;
  world.must({ kind: "setMailServer", server });
  suspend();
  expect(hostInUse()).toBeUndefined();
  world.fold([{ kind: "accessResumed" }]);
  expect(hostInUse()).toBe(server.host);

  suspend();
  // Re-encrypting the password does not confirm the server.
  world.must({ kind: "setMailServer", server, formerEncryptedPassword: encryptedPassword });
  expect(hostInUse()).toBeUndefined();
  world.must({ kind: "setMailServer", server });
  expect(hostInUse()).toBe(server.host);
});

test("the administrators are reminded until they have confirmed the cluster and every account", () => {
  suspend();
  world.fold([{ kind: "originalConfirmed" }]);
  for (const { credentialId } of listOf(ann).filter(({ kind }) => kind === "account")) {
    expect(awaitsAdministrator(world.tables)).toBe(true);
    confirm(ann, credentialId);
  }
  expect(awaitsAdministrator(world.tables)).toBe(false);
});
