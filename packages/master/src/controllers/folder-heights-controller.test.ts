import { featureLevels, oldestFeatureLevel, ok } from "@holdfast/base";
import type { DomainEvent } from "@holdfast/domain/kernel";
import { createUser, testChunkSizeBytes } from "@holdfast/domain/testing/domain-world";
import { heightOf } from "@holdfast/domain/tree";
import { expect, test } from "vitest";
import { TestMaster } from "../testing/test-master.ts";
import { createFolderHeightsController } from "./folder-heights-controller.ts";

test("the folders of an earlier release are measured in batches after the upgrade", async () => {
  const master = new TestMaster();
  const { store, handler: submitter, tables } = master;
  const commit = (...events: DomainEvent[]) =>
    submitter.submit({ actor: "test", decide: () => ok({ events, outcome: {} }) });
  await commit(
    { kind: "clusterInitialised", clusterId: "c".repeat(32), chunkSizeBytes: testChunkSizeBytes, replication: 3 },
    { kind: "featureLevelRaised", level: oldestFeatureLevel },
  );
  const { userId = 0, entryId: rootId = 0 } = (await master.execute(createUser())).outcome;
  const folder = { userId, parentId: 0, name: "last", keepExisting: false, modifiedAtMs: 0 };
  await master.execute({ kind: "createFolder", ...folder, parentPath: "/a".repeat(120), createParents: true });
  await commit({ kind: "featureLevelRaised", level: featureLevels.isolation });
  expect(heightOf(tables, rootId)).toBeUndefined();

  const indexBefore = master.stateMachine.appliedIndex();
  await createFolderHeightsController({ intervalMs: 1, store, submitter }).step(() => true);
  expect([heightOf(tables, rootId), master.stateMachine.appliedIndex() - indexBefore]).toEqual([122, 2]);
});
