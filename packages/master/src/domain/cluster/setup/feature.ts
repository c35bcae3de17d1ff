import { evolveFeatureLevelRaised } from "../../kernel/feature-level.ts";
import { defineEvent, unannounced } from "../../kernel/feature.ts";
import { clusterTable } from "../../kernel/state.ts";
import { evolveClusterRecovered } from "./recovery.ts";

/** The beginning of a cluster, its recovery, and its feature level. */
export const setupFeature = [
  defineEvent("clusterInitialised", {
    ...unannounced,
    since: "first",
    evolve: (tables, { clusterId, chunkSizeBytes, replication }) =>
      tables.set(clusterTable, [], { clusterId, chunkSizeBytes, replication }),
    describe: (event) => `Cluster set up: ${event.replication} copies, chunks of ${event.chunkSizeBytes} bytes`,
    isClusterEvent: true,
  }),
  defineEvent("clusterRecovered", {
    ...unannounced,
    since: "first",
    evolve: evolveClusterRecovered,
    describe: () =>
      "Cluster recovered from one master or a backup; later changes that only the lost masters knew are gone",
    isClusterEvent: true,
  }),
  defineEvent("featureLevelRaised", {
    ...unannounced,
    since: "first",
    evolve: evolveFeatureLevelRaised,
    describe: () => "Feature level raised",
  }),
];
