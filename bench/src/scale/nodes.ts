import { ScaleReplicas } from "@holdfast/master/testing/scale";
import { createMetrics, silentLogger } from "@holdfast/observability";
import { createGrpcNetwork } from "@holdfast/rpc/node";
import { createNodeClock, createNodeRandom, createNodeTimers } from "@holdfast/runtime/node";
import type { NodesCommand } from "./fleet.ts";
import { ScaleNode, type NodeCounts, type NodesPlace, type ScaleNodeShared } from "./node.ts";

// Runs all simulated nodes in one process.
const ports = { clock: createNodeClock(), timers: createNodeTimers(), random: createNodeRandom() };
const network = createGrpcNetwork({
  ...ports,
  logger: silentLogger,
  metrics: createMetrics(),
  isTrustedNetwork: true,
});
const nothing: NodeCounts = { brokenStreams: 0, refused: 0, fetched: 0, trimmed: 0, listedBuckets: 0 };
const counts: NodeCounts = { ...nothing };
const nodes = new Map<number, ScaleNode>();
let shared: ScaleNodeShared | undefined;

// End with the parent process.
process.once("disconnect", () => process.exit());
process.on("message", (order: NodesCommand) => {
  obey(order).then(
    () => {
      process.send?.({ ...counts });
      Object.assign(counts, nothing);
    },
    (error: unknown) => {
      console.error(error);
      process.exit(1);
    },
  );
});

async function obey(order: NodesCommand): Promise<void> {
  switch (order.kind) {
    case "place":
      settle(order.place);
      return;
    case "join":
      for (let nodeId = order.firstId; nodeId <= order.lastId; nodeId++) await nodeOf(nodeId).join(network);
      return;
    case "run":
      for (const nodeId of order.nodeIds) nodeOf(nodeId).run(network);
      return;
    case "stop":
      for (const nodeId of order.nodeIds) nodeOf(nodeId).stop();
      return;
    case "damage":
      for (const nodeId of order.nodeIds) nodeOf(nodeId).damage(order.replicasMax);
      return;
    case "lose":
      for (const nodeId of order.nodeIds) nodeOf(nodeId).lose(order.replicasMax);
      return;
    case "count":
      return;
  }
}

/** Replaces all nodes after a configuration change. */
function settle(place: NodesPlace): void {
  for (const node of nodes.values()) node.stop();
  nodes.clear();
  const replicas = new ScaleReplicas(place.size);
  const nodeIdsOf = (chunkId: number): readonly number[] => replicas.nodeIdsOf(chunkId);
  shared = { ...place, counts, nodeIdsOf, chunkIdsIn: (nodeId, bucket) => replicas.chunkIdsIn(nodeId, bucket) };
}

function nodeOf(nodeId: number): ScaleNode {
  if (shared === undefined) throw new Error("the nodes are told first where they are");
  const node = nodes.get(nodeId) ?? new ScaleNode(nodeId, shared);
  nodes.set(nodeId, node);
  return node;
}
