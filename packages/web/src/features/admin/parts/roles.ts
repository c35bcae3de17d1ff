import type { Machine } from "@holdfast/proto/machines/v1/machines";
import { HardDrive, LogIn, Network, Star, type LucideIcon } from "lucide-react";
import { formatItems } from "../../../lib/format.ts";

/** The icon, label and tooltip of a role. */
export type Role = readonly [icon: LucideIcon, words: string, tip?: string];

const masterWords: Readonly<Record<string, string>> = {
  leader: "Leader",
  standby: "Master, standby",
  joining: "Master, joining",
  leaving: "Master, leaving",
  away: "Master, offline",
};

/** Returns the roles that a machine runs. */
export function rolesOf({ masterRole, masterIds, nodeIds, hasGateway, gatewayUrl }: Machine): readonly Role[] {
  const master = masterIds.length > 1 ? `${masterIds.length} masters` : (masterWords[masterRole] ?? "Master");
  const roles: readonly (Role | false)[] = [
    masterRole !== "" && [masterRole === "leader" ? Star : Network, master],
    nodeIds.length > 0 && [HardDrive, nodeIds.length === 1 ? "Node" : formatItems(nodeIds.length, "node")],
    hasGateway && [LogIn, "Gateway", gatewayUrl],
  ];
  return roles.filter((role) => role !== false);
}
