import { expect, test } from "vitest";
import { machineChanged, type MachineRow } from "../domain/cluster/machines/state.ts";
import { DomainWorld } from "../testing/domain-world.ts";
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

test("the quick times last while the cluster is one machine, unless they were chosen", () => {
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
