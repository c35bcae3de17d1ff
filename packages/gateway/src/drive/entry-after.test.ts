import { expect, test } from "vitest";
import { ConflictPolicy } from "@holdfast/proto/events/v1/events";
import { startSimulatedGateway } from "../testing/simulated-gateway.ts";
import { once } from "./incoming-bytes.ts";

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

test("a repeated commit answers with its own version, not with what somebody stored since", async () => {
  const { settle, scope, gateway, signIn } = await startSimulatedGateway();
  const { caller } = await signIn();
  const { uploads } = gateway.drive;
  const uploadId = "a".repeat(32);
  const file = { parentId: 0n, name: "a", conflict: ConflictPolicy.REPLACE, modifiedAtMs: 0n };
  await settle(uploads.start(caller, { ...file, uploadId, sizeBytes: 1n }, scope()));
  await settle(uploads.storePart(caller, { uploadId, part: 0, source: once(Uint8Array.of(1)) }, scope()));
  const commit = () => settle(uploads.commit(caller, { uploadId, sizeBytes: 1n, sha256: new Uint8Array() }, scope()));
  const { entryId, versionId, tag, revision, sizeBytes, sha256 } = await commit();
  await settle(gateway.drive.writeFile(caller, { ...file, source: once(Uint8Array.of(2, 2)) }, scope()));
  expect(await commit()).toMatchObject({ entryId, versionId, tag, revision, sizeBytes, sha256 });
});
