/** Commands that are predicted both by their form and by their row in a list of actions. */
import { hourMs } from "@holdfast/base";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { FleetCommand } from "../admin-client.ts";
import type { MachineChange } from "../admin-store.ts";

const tokenHashBytes = 32;

const roles = {
  addMaster: { master: true },
  removeMaster: { master: false },
  addGateway: { gateway: true },
  removeGateway: { gateway: false },
} as const;

/** Returns the command that adds or removes one role of a machine. */
export function rolesCommand({ machineId }: Machine, change: Exclude<MachineChange, "remove">): FleetCommand {
  return { case: "setRoles", value: { machineId, ...roles[change] } };
}

/**
 * Returns the command that is predicted before a replacement. It is never executed; the gateway creates the actual
 * token.
 */
export function replaceCommand(replacesNodeId: number): FleetCommand {
  const value = { tokenSha256: new Uint8Array(tokenHashBytes), lifetimeMs: BigInt(hourMs), replacesNodeId };
  return { case: "issueJoinToken", value };
}
