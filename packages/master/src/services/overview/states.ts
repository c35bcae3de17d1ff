/** Interprets the states that the protocol carries as strings, so that other files do not compare unchecked text. */
import type { Machine } from "@holdfast/proto/machines/v1/machines";
import type { Master } from "@holdfast/proto/model/v1/model";
import type { MachineLiveness } from "../../observed/machine-observer.ts";

/** The values of `Machine.master_role`. It is empty if the machine has no master and is not meant to have one. */
export type MasterRole = "leader" | "master" | "standby" | "joining" | "leaving" | "away" | "";

/**
 * Returns whether a machine is offline. A machine whose state is still unknown after an election does not count as
 * offline.
 */
export function isOffline({ liveness }: Machine): boolean {
  return liveness === ("away" satisfies MachineLiveness);
}

/** Returns whether a machine has a master, or is meant to have one. */
export function hasMasterRole({ masterRole }: Machine): boolean {
  return masterRole !== ("" satisfies MasterRole);
}

/** Returns whether a master answered the request for its status. */
export function isResponding({ role }: Pick<Master, "role">): boolean {
  return role !== "unreachable";
}

/**
 * Returns whether a disk state means that the disk is full. It accepts `Node.disk_state` or the state of a single disk.
 */
export function isDiskFull(state: string): boolean {
  return state === "full";
}

/**
 * Returns whether a disk state means that the disk has failed. It accepts `Node.disk_state` or the state of a single
 * disk.
 */
export function hasDiskFailed(state: string): boolean {
  return state === "failed";
}
