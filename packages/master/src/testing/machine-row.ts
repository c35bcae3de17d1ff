import type { MachineRow } from "@holdfast/domain/cluster";

/** The row of a machine that has one master with the same id. */
export function machineWithId(machineId: number): MachineRow {
  return {
    machineId,
    name: `m${machineId}`,
    secretSha256: Uint8Array.of(machineId),
    joinTokenId: 0,
    host: "",
    wantsMaster: true,
    masters: [{ id: machineId, address: "", isLeaving: false }],
    hasGateway: true,
    gatewayUrl: "",
    nodeIds: [],
    isRemoved: false,
    replicationGoal: 0,
  };
}
