/**
 * Builds the commands whose predicted effect is shown in two places: in the command's form and in its row in a list of
 * actions.
 */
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
 * Returns the command that is used to predict the effect of replacing a node. This command is never executed, because
 * the gateway creates the real join token.
 */
export function replaceCommand(replacesNodeId: number): FleetCommand {
  const value = { tokenSha256: new Uint8Array(tokenHashBytes), lifetimeMs: BigInt(hourMs), replacesNodeId };
  return { case: "issueJoinToken", value };
}
