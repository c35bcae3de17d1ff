import { expect, test } from "vitest";
import { moveEntry } from "../../testing/domain-world.ts";
import { annId as userId, LifecycleWorld, setLifecycle } from "../../testing/lifecycle-world.ts";
import { ruleWeightTable } from "../../tree/entries/nested-rules.ts";
import { locate } from "../../tree/places/locate.ts";

function setUp() {
  const world = new LifecycleWorld();
  const set = (entryId: number, ruleCount: number) =>
    world.run(
      setLifecycle(
        Array.from({ length: ruleCount }, () => ({ expirationDays: 1 })),
        { entryId },
      ),
    );
  const outerId = world.folder(userId, world.rootId, "outer");
  const innerId = world.folder(userId, world.folder(userId, outerId, "middle"), "inner");
  return { world, set, outerId, innerId };
}

test("the rules above and inside a folder count towards its limit, but those beside it do not", () => {
  const { world, set, outerId, innerId } = setUp();
  expect([set(innerId, 1000), set(world.bucketId, 1000), set(outerId, 251), set(outerId, 250)]).toEqual([
    {},
    {},
    "invalidArgument",
    {},
  ]);
  expect(set(world.folder(userId, innerId, "below"), 1)).toBe("invalidArgument");
  for (const entryId of [innerId, outerId, world.bucketId]) set(entryId, 0);
  expect(world.view.rowsOf(ruleWeightTable.tag)).toEqual([]);
});

test("moves and restores respect the limit", () => {
  const { world, set, outerId, innerId } = setUp();
  for (const entryId of [innerId, world.bucketId]) set(entryId, 1000);
  const move = moveEntry({ userId, entryId: outerId, targetParentId: world.bucketId });
  expect(world.run(move)).toBe("invalidArgument");
  world.must({ kind: "trashEntry", userId, entryId: innerId, onlyIfEmpty: false });
  world.must(move);
  world.must({ kind: "restoreEntry", userId, entryId: innerId, targetParentId: 0 });
  expect(locate(world.tables, innerId)?.ancestorIds).toEqual([world.rootId]);
});
