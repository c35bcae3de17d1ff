import type { Decision } from "../../kernel/decision.ts";
import type { TableReader } from "../../store/tables.ts";
import { decideExpireDrills } from "./decide-drills.ts";
import { decideEndMaintenance } from "./decide-intents.ts";
import { decideExpireJoinTokens } from "./decide-join-tokens.ts";

/** Ends expired maintenance, drills and join tokens. */
export function decideFleetExpiry(tables: TableReader, atMs: number): Decision {
  const events = [decideEndMaintenance, decideExpireDrills, decideExpireJoinTokens].flatMap(
    (decide) => decide(tables, atMs).events,
  );
  return { events, outcome: {} };
}
