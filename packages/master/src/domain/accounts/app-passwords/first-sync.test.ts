import { FirstSyncState } from "@holdfast/proto/events/v1/events";
import { expect, test } from "vitest";
import { DomainWorld } from "../../../testing/domain-world.ts";

const { BRIEF, UNFINISHED, SUCCEEDED, FAILED } = FirstSyncState;

test("a restore pauses the sync clients of all earlier app passwords, unless their first sync succeeded or was brief", () => {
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
  const restore = (idFloor: number) =>
    world.fold([
      { kind: "clusterRecovered", idFloor, grantedChunkIds: [] },
      { kind: "recoveryNoted", idFloor: 0, changeNumber: 1, witnesses: [] },
    ]);
  const pausedNames = () =>
    world
      .ask({ kind: "cluster" }, "listAppPasswords", { userId: BigInt(userId) })
      .appPasswords.flatMap(({ name, isSyncPaused }) => (isSyncPaused ? name : []))
      .toSorted();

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
  restore(2000);
  expect(pausedNames()).toEqual(["failed", "reconnected", "unfinished", "unknown"]);
});
