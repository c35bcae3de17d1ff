import { createRecordingLogger } from "@holdfast/observability";
import { replaceFile } from "@holdfast/runtime";
import { createSimWorld } from "@holdfast/runtime/sim";
import { expect, it } from "vitest";
import { SnapshotFile } from "./snapshot-file.ts";

it("logs a snapshot file with a damaged header, but not a missing file", async () => {
  const world = createSimWorld(1);
  const { disk } = world.machine("m").startProcess();
  const open = async () => {
    const logger = createRecordingLogger();
    const { index } = await world.settle(SnapshotFile.open(disk, "/data", logger), 1000);
    return { index, logged: logger.records.map(({ event }) => event) };
  };
  await world.settle(disk.makeDirectory("/data"), 1000);
  expect(await open()).toEqual({ index: 0, logged: [] });

  await world.settle(replaceFile(disk, "/data/snapshot", Uint8Array.of(2, 0, 0, 0, 7, 7)), 1000);
  expect(await open()).toEqual({ index: 0, logged: ["master.snapshot_damaged"] });
});
