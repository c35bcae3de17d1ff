import { FirstSyncState } from "@holdfast/proto/events/v1/accounts";
import { expect, test } from "vitest";
import { DomainWorld } from "../../testing/domain-world.ts";

const { BRIEF, UNFINISHED, SUCCEEDED, FAILED, OLD_JOURNAL } = FirstSyncState;

function worldWithUser() {
  const world = new DomainWorld();
  const { userId } = world.user();
  const record = (tokenSha256: Uint8Array, state: FirstSyncState) =>
    world.must({ kind: "recordFirstSync", tokenSha256, state });
  const create = (name: string, outcomes: readonly FirstSyncState[] = []) => {
    const tokenSha256 = world.token();
    world.must({ kind: "createAppPassword", tokenSha256, userId, name, isReadOnly: false, folderId: 0, lifetimeMs: 0 });
    for (const state of outcomes) record(tokenSha256, state);
    return tokenSha256;
  };
  const restore = (idFloor: number, { mayHaveLostChanges = false } = {}) =>
    world.fold([
      { kind: "clusterRecovered", idFloor, grantedChunkIds: [] },
      { kind: "recoveryNoted", idFloor: 0, changeNumber: 1, witnesses: [], mayHaveLostChanges },
    ]);
  const namesWith = (flag: "isSyncPaused" | "needsJournalCheck") =>
    world
      .ask({ kind: "cluster" }, "listAppPasswords", { userId: BigInt(userId) })
      .appPasswords.flatMap((appPassword) => (appPassword[flag] ? appPassword.name : []))
      .toSorted();
  return { world, record, create, restore, namesWith, pausedNames: () => namesWith("isSyncPaused") };
}

test("a recovery that lost nothing pauses earlier app passwords, unless their first sync succeeded or was brief", () => {
  const { record, create, restore, namesWith, pausedNames } = worldWithUser();
  const unknown = create("unknown");
  create("failed", [FAILED, SUCCEEDED]);
  create("succeeded", [UNFINISHED, SUCCEEDED, FAILED]);
  create("brief", [BRIEF]);
  create("unfinished", [BRIEF, UNFINISHED, BRIEF]);
  expect(pausedNames()).toEqual([]);
  restore(1000);
  record(unknown, SUCCEEDED);
  create("reconnected");
  expect(pausedNames()).toEqual(["failed", "unfinished", "unknown"]);
  expect(namesWith("needsJournalCheck")).toEqual([]);
  restore(2000);
  expect(pausedNames()).toEqual(["failed", "reconnected", "unfinished", "unknown"]);
});

test.each(["restore", "rollback"])("a %s that may have lost changes pauses every earlier app password", (kind) => {
  const { world, create, restore, pausedNames } = worldWithUser();
  create("succeeded", [SUCCEEDED]);
  restore(1000, { mayHaveLostChanges: kind === "restore" });
  if (kind === "rollback") world.fold([{ kind: "accessSuspended", reason: "rolledBack", exemptUserId: 0 }]);
  create("reconnected", [SUCCEEDED]);
  expect(pausedNames()).toEqual(["succeeded"]);
  restore(2000);
  expect(pausedNames()).toEqual(["succeeded"]);
});

test("after such a restore, a new app password needs a journal check, and an old journal pauses it permanently", () => {
  const { create, restore, namesWith, pausedNames } = worldWithUser();
  restore(1000, { mayHaveLostChanges: true });
  create("unused");
  create("empty journal", [BRIEF]);
  create("old journal", [BRIEF, OLD_JOURNAL, SUCCEEDED]);
  expect([namesWith("needsJournalCheck"), pausedNames()]).toEqual([["unused"], ["old journal"]]);
});
