import { expect, test } from "vitest";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";

test("a repeated rename succeeds even if the file was deleted meanwhile", async () => {
  const { settle, scope, gateway, signIn } = await startSimulatedGateway();
  const { caller } = await signIn();
  const folder = { parentId: 0n, name: "before", keepExisting: false };
  const { entryId } = await settle(gateway.drive.createFolder(caller, folder, scope()));
  const move = { entryId, targetParentId: 0n, targetName: "after", ifRevision: 0n, conflict: ConflictPolicy.FAIL };
  const once = scope();
  expect(await settle(gateway.drive.moveEntry(caller, move, once))).toMatchObject({ entryId, name: "after" });
  await settle(gateway.drive.purgeEntry(caller, entryId, scope()));
  expect(await settle(gateway.drive.moveEntry(caller, move, once))).toMatchObject({ entryId });
});

test("a change needs no second question to the leader", async () => {
  const { settle, scope, gateway, signIn, masters } = await startSimulatedGateway();
  const { caller } = await signIn();
  masters.queries = { ...masters.queries, getEntry: () => Promise.reject(new Error("asked again")) };
  const folder = { parentId: 0n, name: "new", keepExisting: false };
  expect(await settle(gateway.drive.createFolder(caller, folder, scope()))).toMatchObject({
    parentId: caller.rootEntryId,
  });
});
