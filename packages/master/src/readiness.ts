import { type RaftNode } from "@holdfast/raft";
import type { KeyValueStore } from "@holdfast/runtime";
import { clusterTable } from "./domain/kernel/state.ts";
import { readerOf } from "./domain/store/tables.ts";

import type { Parts } from "./assemble.ts";
import type { MasterReadiness } from "./server.ts";

/** A master with more committed entries to apply is not ready. */
const applyLagMax = 10_000;

/** Whether a master can work, and if not, why. */
export function readinessOf(raft: RaftNode, store: KeyValueStore, { guard, health }: Parts): MasterReadiness {
  if (health.failure !== undefined)
    return { isReady: false, reason: `this master takes part no more: ${health.failure}` };
  if (guard.isLow()) return { isReady: false, reason: "the disk is nearly full; changes are refused" };
  const status = raft.status();
  if (status.leader === undefined) return { isReady: false, reason: "no leader is known" };
  const behind = status.commitIndex - status.appliedIndex;
  if (behind > applyLagMax) return { isReady: false, reason: `${behind} committed entries are not applied yet` };
  if (readerOf(store).get(clusterTable, []) === undefined)
    return { isReady: false, reason: "the cluster is not initialised yet" };
  return { isReady: true };
}
