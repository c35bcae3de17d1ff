import { counted, must, utcMinuteText } from "@holdfast/base";
import { dateOf } from "../../kernel/evolve-context.ts";
import { defineEvent, unannounced } from "../../kernel/feature.ts";
import { readCounter } from "../../kernel/state.ts";
import type { Tables } from "../../store/tables.ts";
import { changeChunk } from "../chunks/replicas.ts";
import { chunkTable, garbageTable, isHeld, moveTable } from "../chunks/tables.ts";
import { changeClassPass } from "../stripes/class-pass.ts";
import { removeStripe } from "../stripes/evolve.ts";
import { countWithoutReplicas } from "./decide.ts";
import { clusterRestoreTable } from "./state.ts";

/** The restore of the whole cluster from an off-site snapshot. */
export const clusterRestoreFeature = [
  defineEvent("replicasForgotten", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { chunkIds }, { atMs }) => {
      for (const chunkId of chunkIds) forgetReplicas(tables, chunkId, atMs);
    },
    describe: ({ chunkIds }) => `The replicas of ${counted(chunkIds.length, "chunk")} were lost with the old cluster`,
  }),
  defineEvent("clusterRestoreStarted", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { snapshotId, snapshotAtMs, replicationGoal, hasParityGoal }, context) =>
      tables.set(clusterRestoreTable, [], {
        snapshotId,
        snapshotAtMs,
        startedAtMs: dateOf(context),
        totalBytes: countWithoutReplicas(tables).heldBytes,
        lastChunkId: readCounter(tables, "id:chunk"),
        replicationGoal,
        hasParityGoal,
        isEnded: false,
      }),
    describe: () => "The restore from an off-site backup started",
    timeline: ({ snapshotAtMs }) => ({
      kind: "change",
      detail: `the snapshot is from ${utcMinuteText(snapshotAtMs)} UTC`,
    }),
  }),
  defineEvent("clusterRestoreEnded", {
    ...unannounced,
    audit: "none",
    evolve: (tables) => {
      const restore = must(tables.get(clusterRestoreTable, []), "a restore starts before it ends");
      tables.set(clusterRestoreTable, [], { ...restore, isEnded: true });
      changeClassPass(tables, { needsAllFolders: true });
    },
    describe: () => "The restore from an off-site backup finished",
    timeline: ({ missingChunkCount }) =>
      missingChunkCount === 0
        ? { kind: "change", severity: "ok" }
        : {
            kind: "failure",
            severity: "critical",
            detail: `${counted(missingChunkCount, "chunk")} could not be restored`,
          },
  }),
];

/**
 * Records that no node has or expects a replica of a chunk. The row of a garbage chunk is deleted. Off-site backups
 * contain no parity, so the chunk leaves its stripe, and is restored with the class of the cluster.
 */
function forgetReplicas(tables: Tables, chunkId: number, atMs: number): void {
  const stripeId = tables.get(chunkTable, [chunkId])?.stripeId;
  if (stripeId !== undefined) removeStripe(tables, stripeId, atMs);
  const row = tables.get(chunkTable, [chunkId]);
  if (row === undefined) return;
  tables.delete(moveTable, [chunkId]);
  tables.delete(garbageTable, [chunkId]);
  const withoutReplicas = {
    ...row,
    placedNodeIds: [],
    confirmedNodeIds: [],
    corruptNodeIds: [],
    storageClass: undefined,
  };
  changeChunk(tables, chunkId, isHeld(row) ? withoutReplicas : undefined);
}
