import { DomainWorld } from "@holdfast/domain/testing/domain-world";
import { expect, test } from "vitest";
import { pathOf } from "./files-at-risk.ts";

test("the path of an item in the trash begins with the name of the trashed item", () => {
  const userId = 1;
  const world = new DomainWorld();
  const folderId = world.folder(userId, world.user().rootId, "Trips");
  const innerId = world.file(userId, folderId, "map.pdf");
  const trashedId = world.file(userId, folderId, "notes.txt");
  expect(pathOf(world.tables, innerId)).toBe("/Trips/map.pdf");

  for (const entryId of [trashedId, folderId]) world.must({ kind: "trashEntry", userId, entryId, onlyIfEmpty: false });

  expect(pathOf(world.tables, trashedId)).toBe("(in the trash) /notes.txt");
  expect(pathOf(world.tables, innerId)).toBe("(in the trash) /Trips/map.pdf");
});
