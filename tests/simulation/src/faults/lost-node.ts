import type { SimWorld } from "@holdfast/runtime/sim";
import { awaitFullReplicas } from "../checkers/full-replicas.ts";
import type { ReplicaChecker } from "../checkers/replica-checker.ts";
import { type Awaited, awaitStatus } from "../run/cluster-watcher.ts";
import { replicasVanishedWindowMs } from "../world/process-configs.ts";
import type { SimulatedCluster } from "../world/simulated-cluster.ts";

/** Values of `holdfast.model.v1.Liveness`. */
const livenessLive = 1;
const livenessDead = 3;
const leaderAwayMs = 1_500;

export interface LostNodeOptions extends Omit<Awaited, "until"> {
  readonly checker: ReplicaChecker;
  readonly report: (violation: string) => void;
  /** Called for each node that is still offline at the end, which can only be a node whose disk was replaced. */
  readonly giveUp: (nodeId: number) => Promise<unknown>;
}

/**
 * Kills a node permanently, and sometimes also kills the leader during the resulting repair. Every chunk must regain
 * its full number of replicas on the remaining nodes. `bringBack` restarts the lost node, whose replicas are by then
 * surplus and must be deleted.
 */
export async function loseNode(
  world: SimWorld,
  cluster: SimulatedCluster,
  options: LostNodeOptions,
): Promise<{ readonly bringBack: () => Promise<void> }> {
  const { report } = options;
  const random = world.random.fork("lost node");
  const running = cluster.nodes.filter((node) => node.running !== undefined);
  const host = running[random.integer(running.length)];
  if (host === undefined) throw new RangeError("a cluster has nodes");
  const nodeId = options.checker.clusterInfo.nodeOn(host.name)?.nodeId;
  // Wait until all other nodes are either live or dead, because two lost nodes at once could lose data.
  const isDecided = await awaitStatus(world, {
    ...options,
    until: ({ nodes }) => nodes.every(({ liveness }) => liveness === livenessLive || liveness === livenessDead),
  });
  if (!isDecided.isReached) report("some node was neither live nor dead long after everything was healed");
  await world.runFor(replicasVanishedWindowMs);
  host.kill();
  const isDead = await awaitStatus(world, {
    ...options,
    until: ({ nodes }) => nodes.some((node) => node.nodeId === nodeId && node.liveness === livenessDead),
  });
  if (!isDead.isReached) report(`${host.name} was killed and nobody noticed`);
  const leaderBackAtMs = random.chance(0.5) ? killLeader(world, cluster, random.between(0, 3_000)) : 0;
  const shortage = await awaitFullReplicas(world, { ...options, without: host.name });
  if (shortage !== undefined)
    report(`without ${host.name} not every chunk got its full number of replicas: ${shortage}`);
  return {
    bringBack: async () => {
      host.start();
      const isLive = await awaitStatus(world, {
        ...options,
        until: ({ nodes }) => nodes.some((node) => node.nodeId === nodeId && node.liveness === livenessLive),
      });
      if (!isLive.isReached) report(`${host.name} was started again and is not live`);
      for (const node of isLive.latest?.nodes ?? [])
        if (node.liveness === livenessDead) await options.giveUp(node.nodeId);
      const { isReached, latest } = await awaitStatus(world, {
        ...options,
        until: ({ chunks }) => chunks?.over === 0n && chunks.under === 0n && chunks.missing === 0n,
      });
      const { over = 0n, under = 0n } = latest?.chunks ?? {};
      if (!isReached) report(`after ${host.name} was back ${over} chunks had too many replicas and ${under} too few`);
      // The checks that follow expect all masters to keep running.
      if (world.nowMs() <= leaderBackAtMs) await world.runFor(leaderBackAtMs - world.nowMs() + 1);
    },
  };
}

/** Returns the time at which the leader is started again. */
function killLeader(world: SimWorld, cluster: SimulatedCluster, afterMs: number): number {
  world.scheduler.schedule(afterMs, "fault kill leader", () => {
    const leader = cluster.views().find((view) => view.isLeader);
    const host = cluster.masters.find((master) => master.name === leader?.name);
    host?.kill();
    world.scheduler.schedule(leaderAwayMs, "undo kill leader", () => host?.start());
  });
  return world.nowMs() + afterMs + leaderAwayMs;
}
