import {
  copySetChunkTable,
  copySetsOfNode,
  decideForgetReplicas,
  listAllNodes,
  nodeIntent,
  trimTable,
} from "@holdfast/domain/cluster";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { untilWoken, type KeyValueStore } from "@holdfast/runtime";
import type { Submitter } from "../../application/submission.ts";
import { tableRange } from "../../indexes/table-range.ts";
import { submitEvents, type Controller } from "../controller.ts";

const replicasPerBatchMax = 256;

export interface RemovedControllerOptions {
  readonly intervalMs: number;
  readonly store: KeyValueStore;
  readonly submitter: Submitter;
}

/**
 * Cleans up after removed nodes. A removed node never reports again, so the controller records the node's trim commands
 * as carried out and its replicas as lost. Otherwise, chunks would wait for the node forever, and the number of copy
 * sets would grow.
 */
export function createRemovedController({ intervalMs, store, submitter }: RemovedControllerOptions): Controller {
  const tables = readerOf(store);
  return {
    name: "removed",
    intervalMs,
    step: async (isLeading) => {
      for (const { nodeId, intent } of listAllNodes(tables)) {
        if (intent !== nodeIntent.removed) continue;
        while (isLeading()) {
          const found = await observe(store, tables, nodeId);
          if (found.trimChunkIds.length === 0 && found.confirmedChunkIds.length === 0) break;
          await submitEvents(submitter, "removed", (current) => decideForgetReplicas(current, { nodeId, ...found }));
        }
      }
      return untilWoken;
    },
  };
}

/** Returns the next batch of the node's pending trim commands and confirmed replicas. */
async function observe(
  store: KeyValueStore,
  tables: TableReader,
  nodeId: number,
): Promise<{ readonly trimChunkIds: readonly number[]; readonly confirmedChunkIds: readonly number[] }> {
  const trimChunkIds: number[] = [];
  const limit = replicasPerBatchMax;
  for await (const [[, chunkId]] of tableRange(store, trimTable, { prefix: [nodeId], limit }))
    trimChunkIds.push(chunkId);
  const confirmedChunkIds: number[] = [];
  for (const { key } of copySetsOfNode(tables, nodeId)) {
    const left = limit - confirmedChunkIds.length;
    if (left <= 0) break;
    for await (const [[, , chunkId]] of tableRange(store, copySetChunkTable, { prefix: [key], limit: left }))
      confirmedChunkIds.push(chunkId);
  }
  return { trimChunkIds, confirmedChunkIds };
}
