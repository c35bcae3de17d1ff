import { untilWoken, type Clock, type KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { decideTrimGarbage } from "../../domain/cluster/chunks/decide-replicas.ts";
import { garbageTable, grantExpiryTable } from "../../domain/cluster/chunks/tables.ts";
import { listChunkHolds } from "../../domain/cluster/offsite/jobs.ts";
import { readerOf } from "../../domain/store/tables.ts";
import { tableRange } from "../../application/table-range.ts";
import { submitEvents, type Controller } from "../controller.ts";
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
}

/**
 * Commits trim commands for the replicas of garbage chunks. Nodes never delete a replica without a trim command. Each
 * chunk is checked again just before its command is issued, so a chunk that has come into use in the meantime is kept.
 */
export function createGarbageController(options: GarbageControllerOptions): Controller {
  const { intervalMs, store, submitter, clock } = options;
  return {
    name: "garbage",
    intervalMs,
    step: async (isLeading) => {
      while (isLeading()) {
        const seen = await observe(store);
        const nowMs = clock.wallMs();
        const chunkIds = planGarbage({ ...seen, nowMs, chunksMax: chunksPerBatchMax });
        if (chunkIds.length === 0) return (seen.granted[0]?.expiresAtMs ?? untilWoken) - nowMs;
        const result = await submitEvents(submitter, "garbage", (tables, context) =>
          decideTrimGarbage(tables, chunkIds, context),
        );
        if (result.events.length === 0) break;
      }
      return 0;
    },
  };
}

async function observe(store: KeyValueStore): Promise<Pick<GarbageView, "garbageChunkIds" | "granted">> {
  const garbageChunkIds: number[] = [];
  for (const { firstChunkId, lastChunkId } of rangesBetween(listChunkHolds(readerOf(store)))) {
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
