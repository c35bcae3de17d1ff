import { machineChanged, type MachineRow } from "@holdfast/domain/cluster";
import { DomainWorld, testChunkSizeBytes } from "@holdfast/domain/testing/domain-world";
import { expect, test } from "vitest";
import { presetInForce } from "./preset-in-force.ts";

const machine: MachineRow = {
  machineId: 1,
  name: "cellar",
  secretSha256: new Uint8Array(32),
  joinTokenId: 0,
  host: "10.0.0.1",
  wantsMaster: true,
  masters: [],
  hasGateway: true,
  gatewayUrl: "",
  nodeIds: [1, 2, 3, 4],
  isRemoved: false,
  replicationGoal: 0,
};

test("lowering a rate extends the copy timeout by the duration of a full queue; other rates do not affect it", () => {
  const world = new DomainWorld();
  const giveUpAfterMs = (repairBytesPerSecond: number, balanceBytesPerSecond: number) => {
    world.fold([{ kind: "tuningChanged", repairDelayMs: 0, repairBytesPerSecond, balanceBytesPerSecond }]);
    return presetInForce({ preset: "demo" }, world.tables).repair.giveUpAfterMs;
  };
  expect(giveUpAfterMs(0, 0)).toBe(30_000);
  expect(giveUpAfterMs(80_000_000, 80_000_000)).toBe(30_000);
  // The rate is one chunk per second, or 40% of that while there are readers. A node has up to 16 repairs and 8 moves.
  expect(giveUpAfterMs(testChunkSizeBytes, 0)).toBe(30_000 + 40_000);
  expect(giveUpAfterMs(0, testChunkSizeBytes)).toBe(30_000 + 20_000);
});

test("the demo preset applies only while the cluster has one machine, unless it was chosen explicitly", () => {
  const world = new DomainWorld();
  const delaysMs = () =>
    (["auto", "demo", "production"] as const).map((preset) => presetInForce({ preset }, world.tables).repair.delayMs);
  world.fold([machineChanged(machine, "joined")]);
  expect(delaysMs()).toEqual([5000, 5000, 600_000]);
  const second = { ...machine, machineId: 2, host: "10.0.0.2", nodeIds: [] };
  world.fold([machineChanged(second, "joined")]);
  expect(delaysMs()).toEqual([600_000, 5000, 600_000]);
  expect(presetInForce({ preset: "auto" }, world.tables)).toMatchObject({
    isChosen: false,
    trashRetentionMs: 86_400_000,
  });
  world.fold([machineChanged({ ...second, isRemoved: true }, "removed")]);
  expect(delaysMs()).toEqual([5000, 5000, 600_000]);
});
