import { counted } from "@holdfast/base";
import { defineCommand, defineEvent, unannounced } from "../../kernel/feature.ts";
import { permittedByGateway } from "../../kernel/resources.ts";
import { namesOf, replicasText } from "../nodes/refusals.ts";
import { evolveReplicaSearchEnded } from "./availability.ts";
import { decideGrantChunks, decideReleaseChunks, decideReportBadReplica } from "./decide.ts";
import { onConfirmed, onGranted, onLost, onPlaced, onReplicaPlaced, onTrimmed, onTrimOrdered } from "./evolve.ts";

/** Chunks, and which nodes have replicas of them. */
export const chunksFeature = [
  defineCommand("grantChunks", {
    onFullDisk: ({ replacedPackId }) => (replacedPackId === undefined ? "refuse" : "allow"),
    identify: () => [],
    access: permittedByGateway,
    decide: decideGrantChunks,
  }),
  defineCommand("releaseChunks", {
    onFullDisk: "allow",
    identify: () => [],
    access: permittedByGateway,
    decide: decideReleaseChunks,
  }),
  defineCommand("reportBadReplica", {
    onFullDisk: "allow",
    identify: () => [],
    access: permittedByGateway,
    decide: decideReportBadReplica,
  }),

  defineEvent("chunksGranted", {
    ...unannounced,
    audit: "none",
    evolve: onGranted,
    describe: (event) => `${counted(event.chunks.length, "chunk")} granted to ${event.gateway}`,
  }),
  defineEvent("chunkPlaced", {
    ...unannounced,
    audit: "none",
    evolve: onPlaced,
    describe: (event, tables) => `Chunk ${event.chunkId} placed on ${namesOf(tables, event.nodeIds)}`,
  }),
  defineEvent("replicaPlaced", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { chunkIds, nodeId, reason }, context) => {
      for (const chunkId of chunkIds) onReplicaPlaced(tables, { chunkId, nodeId, reason }, context);
    },
    describe: (event, tables) =>
      `${namesOf(tables, [event.nodeId])} to fetch ${describeChunks(event.chunkIds)} (${event.reason})`,
  }),
  defineEvent("replicaConfirmed", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { chunkIds, nodeId }, context) => {
      for (const chunkId of chunkIds) onConfirmed(tables, { chunkId, nodeId }, context);
    },
    describe: (event, tables) => `${namesOf(tables, [event.nodeId])} holds ${describeChunks(event.chunkIds)}`,
  }),
  defineEvent("replicaLost", {
    ...unannounced,
    audit: "none",
    evolve: (tables, { chunkIds, nodeId, reason }) => {
      for (const chunkId of chunkIds) onLost(tables, { chunkId, nodeId, reason });
    },
    describe: ({ nodeId, chunkIds, reason }, tables) => {
      const replicas = chunkIds.length === 1 ? `The replica of chunk ${chunkIds[0]}` : replicasText(chunkIds.length);
      const state = lossWords.get(reason) ?? reason;
      return `${replicas} on ${namesOf(tables, [nodeId])} ${chunkIds.length === 1 ? "is" : "are"} ${state}`;
    },
    // The removal of a node has its own line in the timeline.
    timeline: ({ nodeId, reason }) =>
      reason === "removed" ? undefined : { kind: "failure", severity: "warning", nodeId, isRepetitive: true },
  }),
  defineEvent("trimOrdered", {
    ...unannounced,
    audit: "none",
    evolve: onTrimOrdered,
    describe: (event, tables) =>
      `Replica of chunk ${event.chunkId} on ${namesOf(tables, [event.nodeId])} to be removed (${event.reason})`,
  }),
  defineEvent("replicaTrimmed", {
    ...unannounced,
    audit: "none",
    evolve: onTrimmed,
    describe: (event, tables) => `Replica of chunk ${event.chunkId} on ${namesOf(tables, [event.nodeId])} removed`,
  }),
  defineEvent("replicaSearchEnded", {
    ...unannounced,
    audit: "none",
    evolve: evolveReplicaSearchEnded,
    describe: () => "After the recovery, every node was searched for missing chunks",
  }),
];

const lossWords = new Map([
  ["corrupt", "damaged"],
  ["removed", "lost, because the node was removed"],
]);

function describeChunks(chunkIds: readonly number[]): string {
  return chunkIds.length === 1 ? `chunk ${chunkIds[0]}` : `${chunkIds.length} chunks`;
}
