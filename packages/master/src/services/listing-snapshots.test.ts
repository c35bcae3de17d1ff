import { create } from "@bufbuild/protobuf";
import { accountClient } from "@holdfast/base";
import { ListFolderResponseSchema } from "@holdfast/proto/master/v1/entries";
import type { KeyValueSnapshot } from "@holdfast/runtime";
import { createMemoryStore, createSimWorld } from "@holdfast/runtime/sim";
import { expect, it } from "vitest";
import { ListingSnapshots } from "./listing-snapshots.ts";

it("snapshots are closed after the last page, after an error, when idle, when there are too many, and on stop", async () => {
  const world = createSimWorld(1);
  const { clock, timers } = world.machine("master-1").startProcess();
  const client = accountClient(1);
  let openCount = 0;
  const snapshot = async (): Promise<KeyValueSnapshot> => {
    openCount++;
    return { ...(await createMemoryStore().snapshot()), close: async () => void openCount-- };
  };
  const snapshots = new ListingSnapshots({ store: { snapshot }, clock, timers });
  const more = async () => create(ListFolderResponseSchema, { cursor: Uint8Array.of(1) });
  const begin = async () => (await snapshots.read(client, undefined, more)).snapshotId;
  const second = await snapshots.read(client, await begin(), more);
  expect(openCount).toBe(1);
  await snapshots.read(client, second.snapshotId, async () => create(ListFolderResponseSchema));
  await expect(snapshots.read(client, await begin(), () => Promise.reject(new Error("failed")))).rejects.toThrow(
    "failed",
  );
  expect(openCount).toBe(0);
  const ofOther = await snapshots.read(accountClient(2), undefined, more);
  for (let count = 0; count < 40; count++) await begin();
  expect(openCount).toBe(32);
  // The other client's snapshot is the oldest, and is still open.
  await snapshots.read(accountClient(2), ofOther.snapshotId, async () => create(ListFolderResponseSchema));
  expect(openCount).toBe(31);
  await world.runFor(21_000);
  expect(openCount).toBe(0);
  await begin();
  snapshots.stop();
  expect(openCount).toBe(0);
});
