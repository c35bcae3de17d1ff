import type { Decision } from "../../kernel/decision.ts";
import type { TableReader } from "../../store/tables.ts";
import { decideExpireDrills } from "./decide-drills.ts";
import { decideEndMaintenance } from "./decide-intents.ts";
import { decideExpireJoinTokens } from "./decide-join-tokens.ts";
import { listDrills } from "./drills.ts";
import { joinTokenTable, outJoinTokenIds } from "./join-tokens.ts";
import { intentDetailsTable, listNodes, nodeIntent } from "./tables.ts";

/** Ends the maintenance periods, drills and join tokens that have expired. */
export function decideFleetExpiry(tables: TableReader, atMs: number): Decision {
  const events = [decideEndMaintenance, decideExpireDrills, decideExpireJoinTokens].flatMap(
    (decide) => decide(tables, atMs).events,
  );
  return { events, outcome: {} };
}

/**
 * Returns the leader time at which the next maintenance period, drill or join token expires, or Infinity if none does.
 */
export function fleetExpiryDueAtMs(tables: TableReader): number {
  return Math.min(
    ...listNodes(tables)
      .filter(({ intent }) => intent === nodeIntent.maintenance)
      .map(({ nodeId }) => tables.get(intentDetailsTable, [nodeId])?.endsAtMs ?? 0),
    ...listDrills(tables).map(({ endsAtMs }) => endsAtMs),
    ...outJoinTokenIds(tables).map((id) => tables.get(joinTokenTable, [id])?.expiresAtMs ?? 0),
  );
}
