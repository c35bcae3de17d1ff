/**
 * An action's predicted effect is shown both in its form and in the list of actions. This module holds the commands and
 * default values that the two must agree on.
 */
import { hourMs, minuteMs } from "@holdfast/base";
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { FleetCommand } from "../admin-client.ts";
import type { MachineChange } from "../admin-store.ts";

const tokenHashBytes = 32;

/** The duration that the maintenance form starts with. */
export const maintenanceDefaultMs = 30 * minuteMs;

/** A change that adds a role to a machine or removes a role from it. */
export type RoleChange = Exclude<MachineChange, "remove">;
const roles = {
  addMaster: { master: true },
  removeMaster: { master: false },
  addGateway: { gateway: true },
  removeGateway: { gateway: false },
} as const;

/** Returns the command that adds or removes one role of a machine. */
export function rolesCommand({ machineId }: Machine, change: RoleChange): FleetCommand {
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

/** Explains what removing a node or a machine involves. */
export function removalStepsText(noun: "node" | "machine", isForced: boolean): string {
  const steps = isForced
    ? `Holdfast removes this ${noun} immediately, and repair replaces its replicas.`
    : `Holdfast first moves all needed replicas to other nodes, and then removes this ${noun}. You can cancel until the replicas have moved.`;
  return `${steps} Its data folder can never rejoin the cluster.`;
}
