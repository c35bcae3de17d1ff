import { ClassWorld } from "@holdfast/domain/testing/class-world";
import { expect, test } from "vitest";
import { listFolderClasses } from "./list-folder-classes.ts";

test("a folder whose class was removed is listed only while it keeps a stronger class than it inherits", () => {
  const world = new ClassWorld();
  const list = () => listFolderClasses({ tables: world.tables, nowMs: world.atMs }).folders;
  const folderId = world.directory("Photos");
  world.fold([{ kind: "storageClassChanged", storageClass: "parity-1" }]);
  world.settle();
  world.setClass(folderId, "replicas-3");
  world.setClass(folderId, "");
  expect(list()).toMatchObject([{ path: "/Photos", isInherited: true, formerClass: "replicas-3" }]);
  world.fold([{ kind: "storageClassChanged", storageClass: "replicas-3" }]);
  expect(list()).toEqual([]);
});
