import { asAccount, dayMs, minuteMs, roles } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { AccessConsent, LockKind, type Role } from "@holdfast/proto/model/v1/model";
import { afterEach, beforeEach, expect, test } from "vitest";
import { decide } from "../../features.ts";
import type { DomainCommand } from "../../kernel/commands.ts";
import { checkAgreement } from "../../testing/check-agreement.ts";
import { commitFile, DomainWorld, moveEntry, startUpload } from "../../testing/domain-world.ts";
import { hasLocks, ownLocks } from "../../tree/access/locks.ts";
import { decideReviewLocks } from "./upkeep.ts";

const [ann, bob, cy] = [1, 2, 3] as const;
const [docsId, fileId, otherId] = [4, 5, 6] as const;
let world: DomainWorld;
let count = 0;

// Ann has /docs/plan.dwg and /docs/other. Bob and Cy may edit /docs.
beforeEach(() => {
  world = new DomainWorld();
  for (const name of ["ann", "bob", "cy"]) world.user(`${name}@example.org`);
  world.file(ann, world.folder(ann, ann, "docs"), "plan.dwg");
  world.folder(ann, docsId, "other");
  for (const userId of [bob, cy]) share(userId, roles.editor);
});
afterEach(() => checkAgreement(world));

function share(granteeId: number, role: Role): void {
  world.must({ kind: "setShares", userId: ann, entryId: docsId, granteeIds: [granteeId], granteeNames: [], role });
}

/** Runs a request, and returns "done" or the kind of the refusal. */
function run(userId: number, command: DomainCommand, ...lockTokens: string[]): string {
  const result = decide(world.tables, command, { ...asAccount(userId), lockTokens }, world.context);
  if (result.ok) world.apply(result.value);
  return result.ok ? "done" : result.error.kind;
}

const locking = (lockKind: LockKind, token: string, entryId: number = fileId) =>
  ({ kind: "lockFile", entryId, lockKind, token, appPasswordSha256: new Uint8Array(0) }) as const;
const byHand = locking(LockKind.MANUAL, "manual:2");
const replacing = { parentId: docsId, name: "plan.dwg", conflict: ConflictPolicy.REPLACE };
const saving = () => commitFile({ ...replacing, sizeBytes: 1, inlineContent: Uint8Array.of(10 + ++count) });
const trashing = (entryId: number) => ({ kind: "trashEntry", userId: 0, entryId, onlyIfEmpty: false }) as const;

test("a manual lock blocks others for months, even with its token, and its holder needs none", () => {
  expect([run(bob, locking(LockKind.MANUAL, "manual:2", otherId)), run(bob, byHand)]).toEqual([
    "invalidArgument",
    "done",
  ]);
  world.atMs += 300 * dayMs;
  const restoring = { kind: "restoreVersion", userId: 0, entryId: fileId, versionId: fileId } as const;
  const renaming = moveEntry({ entryId: fileId, targetName: "b" });
  const executing = { kind: "setExecutable", entryId: fileId, isExecutable: true } as const;
  for (const command of [saving(), startUpload(replacing), restoring, renaming, executing, trashing(fileId)])
    expect([command.kind, run(ann, command, byHand.token), run(bob, command)]).toEqual([
      command.kind,
      "locked",
      "done",
    ]);
  expect(hasLocks(world.tables)).toBe(false);
});

test("a manual lock stays on a drawing that AutoCAD saves by renaming it to a backup", () => {
  run(bob, byHand);
  run(bob, moveEntry({ entryId: fileId, targetName: "plan.bak", clientId: 7 }));
  expect([run(bob, commitFile({ ...replacing, clientId: 7 })), run(cy, saving())]).toEqual(["done", "locked"]);
});

test("a manual lock moves with its file", () => {
  run(bob, byHand);
  expect(run(bob, moveEntry({ entryId: fileId, targetParentId: otherId }))).toBe("done");
  expect(run(bob, moveEntry({ entryId: otherId, targetName: "renamed" }))).toBe("done");
  expect(run(cy, trashing(otherId))).toBe("locked");
  run(bob, moveEntry({ entryId: fileId, targetParentId: docsId }));
  expect([run(cy, trashing(otherId)), run(cy, saving())]).toEqual(["done", "locked"]);
});

test("a manual lock ends when a manager breaks it, or its holder loses access", () => {
  const breaking = { kind: "breakLocks", entryId: fileId } as const;
  run(bob, byHand);
  expect([run(cy, breaking), run(cy, { kind: "unlockEntry", entryId: fileId, token: byHand.token })]).toEqual([
    "denied",
    "denied",
  ]);
  share(cy, roles.manager);
  expect([run(cy, breaking), run(cy, saving()), run(bob, byHand)]).toEqual(["done", "done", "done"]);
  share(bob, roles.viewer);
  expect(run(cy, saving())).toBe("done");
});

test("a manual lock does not block deleting its file's owner or emptying the trash, and ends with its holder's account", () => {
  run(bob, byHand);
  run(ann, trashing(otherId));
  world.must({ kind: "emptyTrash", userId: ann });
  const { entryId: inheritedId } = world.must({ kind: "removeUser", userId: ann, heirId: cy });
  expect([run(cy, trashing(inheritedId)), run(bob, saving())]).toEqual(["locked", "done"]);
  world.must({ kind: "removeUser", userId: bob, heirId: 0 });
  world.apply(decideReviewLocks(world.tables, world.atMs));
  expect(hasLocks(world.tables)).toBe(false);
});

test("a manual lock follows its file into a team folder, and does not block deleting that team folder", () => {
  const team = { userId: ann, name: "Studio", managerName: "ann@example.org", quotaBytes: 0 };
  const { entryId: rootId, userId: teamId } = world.must({ kind: "createTeamFolder", ...team });
  run(ann, byHand);
  expect(run(ann, moveEntry({ entryId: fileId, targetParentId: rootId, consent: AccessConsent.PUBLIC }))).toBe("done");
  const lockedCounts = [docsId, rootId].map(
    (id) => world.ask(asAccount(ann), "listLocked", { folderId: BigInt(id) }).totalCount,
  );
  expect(lockedCounts).toEqual([0, 1]);
  world.must({
    kind: "setShares",
    userId: ann,
    entryId: rootId,
    granteeIds: [cy],
    granteeNames: [],
    role: roles.manager,
  });
  world.must({ kind: "removeTeamFolder", userId: cy, teamId, heirEmail: "cy@example.org" });
  expect([run(cy, { kind: "breakLocks", entryId: fileId }), run(cy, trashing(rootId))]).toEqual(["done", "done"]);
});

test("naming a lock's token neither takes it over nor changes its kind", () => {
  run(bob, byHand);
  const before = ownLocks(world.tables, fileId);
  const relocking = { ...locking(LockKind.OFFICE, "wopi:a"), previousToken: byHand.token };
  for (const userId of [bob, cy])
    expect([run(userId, locking(LockKind.EDITOR, byHand.token)), run(userId, relocking)]).toEqual(["locked", "locked"]);
  expect(run(cy, byHand)).toBe("locked");
  expect(run(bob, { kind: "refreshLock", entryId: fileId, timeoutSeconds: 1 }, byHand.token)).toBe("precondition");
  expect(ownLocks(world.tables, fileId)).toEqual(before);
});

test("an editor's lock needs its token, also next to a manual lock, and expires unless it is renewed", () => {
  const editing = locking(LockKind.EDITOR, "editor:a");
  run(bob, byHand);
  for (const _ of [1, 2]) {
    expect(run(bob, editing)).toBe("done");
    world.atMs += 2 * minuteMs;
  }
  expect([run(bob, saving()), run(bob, locking(LockKind.EDITOR, "editor:b"))]).toEqual(["locked", "locked"]);
  expect(run(bob, saving(), editing.token)).toBe("done");
  world.atMs += minuteMs;
  expect([run(bob, saving()), run(cy, saving())]).toEqual(["done", "locked"]);
});
