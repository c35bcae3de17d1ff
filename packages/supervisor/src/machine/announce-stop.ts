import { readFile } from "node:fs/promises";
import { ignoreHoldfastError, ignoreSystemError } from "@holdfast/base";
import { openLeaderLink } from "../leader-link.ts";
import type { Roles } from "./roles.ts";

/**
 * Tells the leader that this machine's nodes have stopped, so that all gateways stop writing to them before the
 * machine's address disappears. Call it before the masters stop. A failure is harmless, because the leader then notices
 * the missing heartbeats after 10 seconds.
 */
export async function announceStop(roles: Roles): Promise<void> {
  // If all masters run here, the whole cluster is stopping.
  if (roles.isAlone) return;
  const certificate = await readFile(roles.shape.authority.certificateFile, "utf8").catch(ignoreSystemError);
  if (certificate === undefined) return;
  const link = openLeaderLink(certificate, roles.state.secret, () => roles.masterAddresses);
  await link.announceStop().catch(ignoreHoldfastError);
  await link.close();
}
