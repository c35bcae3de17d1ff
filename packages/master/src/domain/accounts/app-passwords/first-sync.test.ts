import { expect, test } from "vitest";
import { DomainWorld } from "../../../testing/domain-world.ts";

test("a restore pauses the sync clients of all earlier app passwords, unless their first sync succeeded", () => {
  const world = new DomainWorld();
  const { userId } = world.user();
  const record = (tokenSha256: Uint8Array, isSuccessful: boolean) =>
    world.must({ kind: "recordFirstSync", tokenSha256, isSuccessful });
  const create = (name: string, outcomes: readonly boolean[] = []) => {
    const tokenSha256 = world.token();
    world.must({ kind: "createAppPassword", tokenSha256, userId, name, isReadOnly: false, folderId: 0, lifetimeMs: 0 });
    for (const isSuccessful of outcomes) record(tokenSha256, isSuccessful);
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
  create("failed", [false, true]);
  create("succeeded", [true, false]);
  expect(pausedNames()).toEqual([]);
  restore(1000);
  record(unknown, true);
  create("reconnected");
  expect(pausedNames()).toEqual(["failed", "unknown"]);
  restore(2000);
  expect(pausedNames()).toEqual(["failed", "reconnected", "unknown"]);
});
