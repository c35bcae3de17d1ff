import { corruptTable, decideDropDamaged } from "@holdfast/domain/cluster";
import { untilWoken, type KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { tableRange } from "../../indexes/table-range.ts";
import { submitEvents, type Controller } from "../controller.ts";

/** The maximum number of damaged chunks checked in one step. The next step continues with the remaining chunks. */
const chunksPerCheckMax = 512;

export interface DamagedControllerOptions {
  readonly intervalMs: number;
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
}

/**
 * Removes the placements of damaged replicas that will never be replaced, so that their chunks do not count as damaged
 * forever. A damaged replica is usually replaced on the same node, but no replacement is made if the chunk has since
 * gained enough replicas on other nodes, for example after a move or a drain.
 */
export function createDamagedController({ intervalMs, store, submitter }: DamagedControllerOptions): Controller {
  let fromChunkId = 0;
  return {
    name: "damaged",
    intervalMs,
    usesObservations: true,
    step: async (isLeading) => {
      const isFirstPage = fromChunkId === 0;
      const chunkIds: number[] = [];
      const range = { prefix: [fromChunkId], through: [], limit: chunksPerCheckMax } as const;
      for await (const [[chunkId]] of tableRange(store, corruptTable, range)) chunkIds.push(chunkId);
      fromChunkId = chunkIds.length < chunksPerCheckMax ? 0 : (chunkIds.at(-1) ?? 0) + 1;
      if (chunkIds.length === 0 || !isLeading()) return isFirstPage ? untilWoken : 0;
      await submitEvents(submitter, "damaged", (tables, context) => decideDropDamaged(tables, chunkIds, context));
      return isFirstPage && fromChunkId === 0 ? untilWoken : 0;
    },
  };
}
