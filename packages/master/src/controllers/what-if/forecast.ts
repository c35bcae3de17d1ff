import { placementFillMax, secondMs, sumOf } from "@holdfast/base";
import { countMachines, holdsFileData, nodesOf, type CountedSet } from "@holdfast/domain/cluster";
import { ReplicaCounter, type ReplicaCounts } from "../replication/replica-counter.ts";
import { isReliable, type ReplicaNode } from "../replication/replica-node.ts";

/** A hypothetical state of the cluster. */
export interface Scenario {
  readonly nodes: readonly ReplicaNode[];
  readonly sets: readonly CountedSet[];
  readonly replication: number;
  /** The number of replicas that must be durable before a write succeeds. */
  readonly writeCopiesMin: number;
  /** The only nodes that may receive new replicas. By default, all writable nodes may receive them. */
  readonly targetNodeIds?: readonly number[];
  /** The last measured copy rate, or 0 if nothing was copied recently. */
  readonly measuredBytesPerSecond: number;
  /** The maximum rate at which one node fetches replicas. */
  readonly bytesPerSecondMax: number;
}

/** The predicted effect of a scenario on the cluster's data. */
export interface Forecast {
  /** The element at index n is the number of chunks that would survive as many failures as n replicas do. */
  readonly chunksByCopiesLeft: readonly number[];
  /** The copy sets that could neither be read nor decoded. */
  readonly lostSets: readonly CountedSet[];
  readonly chunksLost: number;
  /** The number of chunks that would have no redundancy left. */
  readonly chunksAtOne: number;
  readonly hasStripes: boolean;
  /** Whether stripes would be turned back into replicas, because too few machines would be left for their members. */
  readonly dissolvesStripes: boolean;
  readonly bytesToCopy: number;
  /** The estimated duration of the repair, or 0 if there is nothing to copy or no node to copy to. */
  readonly repairMs: number;
  /** How full each remaining node would be after the repair. */
  readonly fills: readonly { readonly nodeId: number; readonly usedBytes: number; readonly capacityBytes: number }[];
  readonly isRepairable: boolean;
  readonly isWritable: boolean;
}

/**
 * Predicts the effect of a scenario. The cost depends on the number of copy sets and nodes, not on the number of
 * chunks.
 */
export function forecast(scenario: Scenario): Forecast {
  const { nodes, sets, replication, writeCopiesMin } = scenario;
  const counter = new ReplicaCounter(nodes, replication);
  const chunksByCopiesLeft = Array.from({ length: replication + 1 }, () => 0);
  const lostSets: CountedSet[] = [];
  const writable = nodes.filter((node) => isReliable(node) && node.isWritable);
  const targets = writable.filter((node) => scenario.targetNodeIds?.includes(node.nodeId) !== false);
  const repair = new RepairTally(scenario, counter, targets);
  for (const set of sets) {
    if (set.heldCount === 0) continue;
    const counts = counter.count(set);
    const { failuresLeft } = counts;
    if (failuresLeft >= 0) repair.add(set, counts);
    if (!holdsFileData(set)) continue;
    chunksByCopiesLeft[failuresLeft + 1] = (chunksByCopiesLeft[failuresLeft + 1] ?? 0) + set.heldCount;
    if (failuresLeft < 0) lostSets.push(set);
  }
  const { bytesToCopy, freedBytes } = repair;
  const freedOn = (nodeId: number): number => freedBytes.get(nodeId) ?? 0;
  const relieved = targets.map((node) => ({ ...node, freeBytes: node.freeBytes + freedOn(node.nodeId) }));
  const filled = filledBy(relieved, repair);
  const keeping = nodes.filter((node) => node.stays);
  const hasNodes = keeping.length >= repair.nodesWanted && !repair.isStuck;
  return {
    // Chunks with extra replicas can leave holes in the array.
    chunksByCopiesLeft: Array.from(chunksByCopiesLeft, (count) => count ?? 0),
    lostSets,
    chunksLost: chunksByCopiesLeft[0] ?? 0,
    chunksAtOne: chunksByCopiesLeft[1] ?? 0,
    hasStripes: sets.some(({ stripe, heldCount }) => stripe !== undefined && heldCount > 0),
    dissolvesStripes: repair.dissolvesStripes,
    bytesToCopy,
    repairMs: repairTime(scenario, { bytesToCopy, targetCount: targets.length }),
    fills: keeping.map(({ nodeId, heldBytes, capacityBytes }) => ({
      nodeId,
      usedBytes: heldBytes + (filled.get(nodeId) ?? 0) - freedOn(nodeId),
      capacityBytes,
    })),
    isRepairable: lostSets.length === 0 && hasNodes && sumOf(relieved, roomOf) >= bytesToCopy,
    isWritable: writable.filter((node) => roomOf(node) > 0).length >= Math.min(writeCopiesMin, replication),
  };
}

/** Adds up the work that repair would do for copy sets that can still be read or decoded. */
class RepairTally {
  bytesToCopy = 0;
  /** The parity that each node would delete, because its stripes would be turned back into replicas. */
  readonly freedBytes = new Map<number, number>();
  nodesWanted: number;
  dissolvesStripes = false;
  /** Whether a member of a stripe would be missing, and could neither be rebuilt nor be replaced by replicas. */
  isStuck = false;
  readonly #counter: ReplicaCounter;
  readonly #targets: readonly ReplicaNode[];
  readonly #machineCount: number;
  /** The size of the copy sets that lack replicas, in total and for each node that already stores them. */
  #shortBytes = 0;
  readonly #storedShortBytes = new Map<number, number>();

  constructor({ nodes, replication }: Scenario, counter: ReplicaCounter, targets: readonly ReplicaNode[]) {
    this.nodesWanted = replication;
    this.#counter = counter;
    this.#targets = targets;
    this.#machineCount = countMachines(nodes.filter((node) => node.stays || node.isExcused));
  }

  add(set: CountedSet, { wanted, retained }: ReplicaCounts): void {
    const { stripe, heldBytes } = set;
    // Every member needs a machine of its own. If there are too few machines, the stripe is turned back into replicas.
    if (stripe !== undefined && stripe.others.length >= this.#machineCount) {
      this.dissolvesStripes = true;
      const dissolving = this.#counter.count({ ...set, stripe: undefined });
      if (stripe.isFileData) return this.#addMissing(set, dissolving.wanted, dissolving.retained);
      for (const nodeId of set.nodeIds) this.freedBytes.set(nodeId, (this.freedBytes.get(nodeId) ?? 0) + heldBytes);
    } else if (retained < wanted && stripe !== undefined && !this.#hasTarget(set)) this.isStuck = true;
    else this.#addMissing(set, wanted, retained);
  }

  /** Returns the most that a node could receive, because it never stores two replicas of one chunk. */
  receivableBytesOf(nodeId: number): number {
    return this.#shortBytes - (this.#storedShortBytes.get(nodeId) ?? 0);
  }

  #addMissing({ heldBytes, nodeIds }: CountedSet, wanted: number, retained: number): void {
    this.nodesWanted = Math.max(this.nodesWanted, wanted);
    if (retained >= wanted) return;
    this.bytesToCopy += (wanted - retained) * heldBytes;
    this.#shortBytes += heldBytes;
    for (const id of nodeIds) this.#storedShortBytes.set(id, (this.#storedShortBytes.get(id) ?? 0) + heldBytes);
  }

  #hasTarget(set: CountedSet): boolean {
    return this.#targets.some(({ nodeId }) => this.#counter.wouldHelp(set, nodeId));
  }
}

/** Returns the available nodes that would store members of stripes without any redundancy. */
export function findBareStripeNodes({ nodes, sets, replication }: Scenario): readonly ReplicaNode[] {
  const counter = new ReplicaCounter(nodes, replication);
  const bare = sets.filter(
    (set) => set.stripe?.isFileData && set.heldCount > 0 && counter.count(set).failuresLeft === 0,
  );
  const nodeIds = new Set(bare.flatMap(nodesOf));
  return nodes.filter(({ nodeId, counts }) => counts && nodeIds.has(nodeId));
}

/** Returns how many more bytes a node accepts before it counts as full. */
export function roomOf(node: ReplicaNode): number {
  const reserve = node.capacityBytes * (1 - placementFillMax);
  return Math.max(0, node.freeBytes - reserve);
}

/**
 * Returns how many bytes each target would receive. As in real placement, the bytes are divided in proportion to free
 * space, and a node receives no more once it is full or has every chunk.
 */
function filledBy(targets: readonly ReplicaNode[], repair: RepairTally): ReadonlyMap<number, number> {
  const limitOf = (node: ReplicaNode): number => Math.min(roomOf(node), repair.receivableBytesOf(node.nodeId));
  const filled = new Map<number, number>();
  let left = repair.bytesToCopy;
  let open = targets.filter((node) => limitOf(node) > 0);
  while (left > 1 && open.length > 0) {
    const weight = sumOf(open, (node) => node.freeBytes);
    const spread = left;
    for (const node of open) {
      const before = filled.get(node.nodeId) ?? 0;
      const more = Math.min(limitOf(node) - before, (spread * node.freeBytes) / weight);
      filled.set(node.nodeId, before + more);
      left -= more;
    }
    open = open.filter((node) => limitOf(node) - (filled.get(node.nodeId) ?? 0) > 1);
  }
  return new Map([...filled].map(([nodeId, some]) => [nodeId, Math.round(some)]));
}

function repairTime(
  { measuredBytesPerSecond, bytesPerSecondMax }: Scenario,
  { bytesToCopy, targetCount }: { readonly bytesToCopy: number; readonly targetCount: number },
): number {
  const bytesPerSecond = measuredBytesPerSecond > 0 ? measuredBytesPerSecond : targetCount * bytesPerSecondMax;
  return bytesToCopy === 0 || bytesPerSecond === 0 ? 0 : Math.ceil((bytesToCopy * secondMs) / bytesPerSecond);
}
