import { asAccount } from "@holdfast/base";
import { EntryKind } from "@holdfast/proto/model/v1/model";
import { beforeEach, expect, it } from "vitest";
import { commitFile, DomainWorld } from "../../../testing/domain-world.ts";

let world: DomainWorld;
let userId: number;
let rootId: number;

beforeEach(() => {
  world = new DomainWorld();
  ({ userId, rootId } = world.user());
});

it("the largest files don't include files in the trash", () => {
  const large = (name: string, sizeBytes: number): number => {
    const chunks = world.written(sizeBytes);
    return world.must(commitFile({ userId, parentId: rootId, name, sizeBytes, chunks })).entryId;
  };
  large("second", 80_000);
  const entryId = large("trashed", 90_000);
  large("first", 85_000);
  large("too small", 60_000);
  world.must({ kind: "trashEntry", entryId, userId, onlyIfEmpty: false });
  const { entries } = world.ask(asAccount(userId), "listLargest", { kind: EntryKind.FILE });
  expect(entries.map(({ entry }) => entry?.name)).toEqual(["first", "second"]);
});
