import { listDrills, listNodes } from "@holdfast/domain/cluster";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import type { Metrics } from "@holdfast/observability";
import { drillWords } from "@holdfast/proto/fleet-words";
import { untilWoken, type KeyValueStore } from "@holdfast/runtime";
import type { CopySetSource } from "../indexes/copy-set-index.ts";
import { countChunks } from "../observed/count-chunks.ts";
import type { FleetObserver } from "../observed/fleet-observer.ts";
import type { Controller } from "./controller.ts";

export interface GaugesOptions {
  readonly store: KeyValueStore;
  readonly copySets: CopySetSource;
  readonly observer: FleetObserver;
  readonly metrics: Metrics;
}

/**
 * Updates the metrics about nodes and chunks. Only the leader runs this controller, so a former leader keeps reporting
 * its last values.
 */
export function createGauges({ store, copySets, observer, metrics }: GaugesOptions): Controller {
  const gaugeBy = (label: string, name: string, help: string) => (value: string) =>
    metrics.gauge({ name, help, labels: { [label]: value } });
  const nodes = gaugeBy("liveness", "holdfast_master_nodes", "Nodes by liveness, at the leader");
  const chunks = gaugeBy("state", "holdfast_master_chunks", "Held chunks by state, at the leader");
  const drills = gaugeBy("kind", "holdfast_master_drills", "Running failure drills, by kind, at the leader");
  const withWarning = metrics.gauge({
    name: "holdfast_master_nodes_cautioned",
    help: "Slow or flapping nodes that get new replicas last, at the leader",
  });
  return {
    name: "gauges",
    intervalMs: 5000,
    usesObservations: true,
    step: async () => {
      const tables = readerOf(store);
      const counts = { unknown: 0, live: 0, suspect: 0, dead: 0 };
      for (const row of listNodes(tables)) counts[observer.livenessOf(row)] += 1;
      for (const [liveness, count] of Object.entries(counts)) nodes(liveness).set(count);
      for (const [kind, count] of drillCounts(tables)) drills(kind).set(count);
      withWarning.set(listNodes(tables).filter((row) => observer.warningOf(row.nodeId) !== undefined).length);
      const health = countChunks(await copySets.sets(), tables);
      for (const state of ["total", "healthy", "under", "over", "missing", "corrupt"] as const)
        chunks(state).set(Number(health[state]));
      return untilWoken;
    },
  };
}

/** Counts the running drills by kind. Every kind is included, so that its gauge returns to 0. */
function drillCounts(tables: TableReader): ReadonlyMap<string, number> {
  const counts = new Map<string, number>(drillWords.map((kind) => [kind, 0]));
  for (const { drillKind } of listDrills(tables)) counts.set(drillKind, (counts.get(drillKind) ?? 0) + 1);
  return counts;
}
