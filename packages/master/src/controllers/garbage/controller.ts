import { decideTrimGarbage, garbageTable, grantExpiryTable, listChunkHolds } from "@holdfast/domain/cluster";
import { clusterEpoch } from "@holdfast/domain/kernel";
import { readerOf } from "@holdfast/domain/store";
import { untilWoken, type Clock, type KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { tableRange } from "../../indexes/table-range.ts";
import { submitEvents, type Controller } from "../controller.ts";
import type { ReplicaSearch } from "../replica-search/replica-search.ts";
import { planGarbage, rangesBetween, type GarbageView } from "./plan.ts";

/**
 * The maximum number of chunks in one batch. It is low because each replica needs a trim command, which changes four
 * rows.
 */
export const chunksPerBatchMax = 64;

export interface GarbageControllerOptions {
  readonly intervalMs: number;
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
  readonly clock: Clock;
  readonly search: Pick<ReplicaSearch, "needsGarbage">;
}

/**
 * Commits trim commands for the replicas of garbage chunks. Nodes never delete a replica without a trim command. Each
 * chunk is checked again just before its command is issued, so a chunk that has come into use in the meantime is kept.
 */
export function createGarbageController(options: GarbageControllerOptions): Controller {
  const { intervalMs, store, submitter, clock, search } = options;
  return {
    name: "garbage",
    intervalMs,
    step: async (isLeading) => {
      while (isLeading()) {
        const isSearching = await search.needsGarbage();
        const seen = await observe(store, isSearching ? clusterEpoch(readerOf(store)) : 0);
        const nowMs = clock.wallMs();
        const chunkIds = planGarbage({ ...seen, nowMs, chunksMax: chunksPerBatchMax });
        // The search also ends when a node's inventory has been compared, which changes no table.
        if (chunkIds.length === 0) return isSearching ? 0 : (seen.granted[0]?.expiresAtMs ?? untilWoken) - nowMs;
        const result = await submitEvents(submitter, "garbage", (tables, context) =>
          decideTrimGarbage(tables, chunkIds, context),
        );
        if (result.events.length === 0) break;
      }
      return 0;
    },
  };
}

/** Reads the next garbage and grants. Garbage with an id up to `keptThroughId` is skipped. */
async function observe(
  store: KeyValueStore,
  keptThroughId: number,
): Promise<Pick<GarbageView, "garbageChunkIds" | "granted">> {
  const holds = [...listChunkHolds(readerOf(store)), { firstChunkId: 0, lastChunkId: keptThroughId }];
  const garbageChunkIds: number[] = [];
  for (const { firstChunkId, lastChunkId } of rangesBetween(holds)) {
    const rows = tableRange(store, garbageTable, {
      prefix: [firstChunkId],
      through: [lastChunkId],
      limit: chunksPerBatchMax,
    });
    for await (const [[chunkId]] of rows) garbageChunkIds.push(chunkId);
  }
  const granted: { chunkId: number; expiresAtMs: number }[] = [];
  for await (const [[expiresAtMs, chunkId]] of tableRange(store, grantExpiryTable, { limit: chunksPerBatchMax }))
    granted.push({ chunkId, expiresAtMs });
  return { garbageChunkIds, granted };
}
