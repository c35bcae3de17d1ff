import { isAwaitingClasses } from "@holdfast/domain/cluster";
import { clusterClassOf } from "@holdfast/domain/kernel";
import { classNeedOfId } from "@holdfast/domain/tree";
import { expect, it } from "vitest";
import { History } from "../testing/recorded-history.ts";

it.each([
  ["replicas-2", "parity-1", "parity-1"],
  ["replicas-3", "parity-2", "parity-2"],
  ["parity-1", "replicas-2", "replicas-2"],
  ["replicas-3", "replicas-2", "replicas-3"],
])("restores a cluster that changed from %s to %s with %s", async (inBackup, recorded, expected) => {
  const history = new History();
  history.world.fold([{ kind: "storageClassChanged", storageClass: inBackup }]);
  await history.fetch();
  const backup = await history.backUp();
  history.world.fold([{ kind: "storageClassChanged", storageClass: recorded }]);
  await history.fetch();
  await history.recover(backup);
  expect(clusterClassOf(backup.tables)).toBe(expected);
});

it.each([false, true])("restores the classes of folders (records written anew: %s)", async (isRewrite) => {
  const history = new History();
  const { world, account } = history;
  const folderWith = (name: string, storageClass: string, isImmediate: boolean): number => {
    const entryId = world.folder(account.userId, account.rootId, name);
    world.fold([{ kind: "folderClassSet", entryId, storageClass, isImmediate }]);
    return entryId;
  };
  const removed = folderWith("removed", "replicas-5", false);
  await history.fetch();
  const backup = await history.backUp();
  world.fold([{ kind: "folderClassSet", entryId: removed, storageClass: "", isImmediate: true }]);
  const added = [
    folderWith("a", "replicas-4", false),
    folderWith("b", "parity-1", true),
    folderWith("c", "parity-1", false),
  ];
  world.fold([{ kind: "storageClassChanged", storageClass: "parity-2" }]);
  await history.fetch({ isRewrite });
  await history.recover(backup);
  expect([removed, ...added].map((entryId) => classNeedOfId(backup.tables, entryId))).toMatchObject([
    { wanted: "parity-2", inForce: "replicas-5" },
    { wanted: "replicas-4", inForce: "replicas-4" },
    { wanted: "parity-1", inForce: "parity-1" },
    { wanted: "parity-1", inForce: "replicas-3" },
  ]);
  expect(isAwaitingClasses(backup.tables)).toBe(true);
});
