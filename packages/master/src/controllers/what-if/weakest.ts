import { must } from "@holdfast/base";
import type { CountedSet } from "@holdfast/domain/cluster";
import type { ReplicaNode } from "../replication/replica-node.ts";
import { StripeDamage, sumDamage, type Damage } from "./stripe-damage.ts";

/** All pairs among this many of the individually weakest nodes are examined. */
const pairedNodesMax = 12;

/** A group of nodes, and the damage that losing all of them would cause. */
export interface WeakSpot {
  readonly nodeIds: readonly number[];
  /** The name of the zone, if the group is a zone. */
  readonly zone: string | undefined;
  /** The number of chunks that could neither be read nor decoded. */
  readonly chunksLost: number;
  /** The number of chunks that would have no redundancy left. */
  readonly chunksAtOne: number;
}

/**
 * The weakest point of each kind. A field is undefined if it does not apply. For example, `zone` is undefined in a
 * cluster with only one zone.
 */
export interface WeakSpots {
  readonly node: WeakSpot | undefined;
  readonly pair: WeakSpot | undefined;
  readonly zone: WeakSpot | undefined;
  /** The disk that holds all masters or, if there is no such disk, the weakest disk that several nodes share. */
  readonly disk: WeakSpot | undefined;
}

/** A copy set that lists only the nodes whose replicas are available. */
interface LiveSet {
  /** The node ids in ascending order, which `countByPairs` relies on to compute one key for each pair. */
  readonly nodeIds: readonly number[];
  readonly heldCount: number;
}

/**
 * Finds the node, the pair of nodes, the zone and the disk whose loss would be worst. Candidates are ranked by the
 * number of chunks lost, and then by the number of chunks left with one replica. The generator yields between passes,
 * because a large cluster has tens of thousands of copy sets. `mastersGroup` is the disk group that holds all masters,
 * if there is one. Losing that group would lose all metadata.
 */
export function* findWeakest(
  nodes: readonly ReplicaNode[],
  sets: readonly CountedSet[],
  mastersGroup?: number,
): Generator<undefined, WeakSpots, undefined> {
  const counting = nodes.filter((node) => node.counts);
  const ids = new Set(counting.map((node) => node.nodeId));
  const live = sets
    .filter((set) => set.heldCount > 0 && set.stripe === undefined)
    .map(({ nodeIds, heldCount }) => ({ nodeIds: nodeIds.filter((nodeId) => ids.has(nodeId)), heldCount }))
    .filter((set) => set.nodeIds.length > 0);
  yield;
  const stripes = new StripeDamage(sets, (nodeId) => ids.has(nodeId));
  const counts = withStripes(countByPairs(counting, live), stripes);
  yield;
  const node = worst(counting.map(({ nodeId }) => ({ nodeIds: [nodeId], zone: undefined, ...counts.lossOf(nodeId) })));
  yield;
  const pair = weakestPair(counting, counts);
  yield;
  const zone = weakestZone(counting, { live, stripes });
  yield;
  return { node, pair, zone, disk: weakestDisk(counting, { live, stripes }, mastersGroup) };
}

/** The chunks that are stored as replicas, and those that are in stripes. */
interface StoredChunks {
  readonly live: readonly LiveSet[];
  readonly stripes: StripeDamage;
}

function weakestZone(nodes: readonly ReplicaNode[], chunks: StoredChunks): WeakSpot | undefined {
  const spots = spotsOf(nodes, chunks, ({ zone }) => zone);
  return spots.length < 2 ? undefined : worst(spots.map((spot) => ({ ...spot, zone: spot.domain })));
}

/**
 * Returns the disk whose loss would be worst. A disk with only one node is skipped unless it also holds all masters,
 * because losing such a disk is the same as losing the node.
 */
function weakestDisk(
  nodes: readonly ReplicaNode[],
  chunks: StoredChunks,
  mastersGroup: number | undefined,
): WeakSpot | undefined {
  const disks = spotsOf(nodes, chunks, ({ diskGroup }) => diskGroup).map((spot) => ({ ...spot, zone: undefined }));
  return (
    disks.find(({ domain }) => domain === mastersGroup) ?? worst(disks.filter(({ nodeIds }) => nodeIds.length > 1))
  );
}

/** Returns the damage that the loss of each failure domain would cause. A failure domain is a zone or a disk. */
function spotsOf<D extends string | number>(
  nodes: readonly ReplicaNode[],
  { live, stripes }: StoredChunks,
  domainOf: (node: ReplicaNode) => D,
): readonly (Omit<WeakSpot, "zone"> & { readonly domain: D })[] {
  const domains = Map.groupBy(nodes, domainOf);
  const domainById = new Map(nodes.map((node) => [node.nodeId, domainOf(node)]));
  const lost = new Map<D, number>();
  const atOne = new Map<D, number>();
  let singles = 0;
  for (const { nodeIds, heldCount } of live) {
    const [only, ...others] = nodeIds.map((nodeId) => must(domainById.get(nodeId), "live sets name nodes that count"));
    if (only === undefined) continue;
    if (others.length === 0) {
      singles += heldCount;
      add(lost, only, heldCount);
      // Below, `singles` is added to `chunksAtOne` for every domain. That is wrong for the domain that holds the only
      // replica, because its loss would destroy these chunks. Subtract them in advance.
      add(atOne, only, -heldCount);
      continue;
    }
    for (const domain of new Set([only, ...others])) {
      const left = Number(only !== domain) + others.reduce((sum, other) => sum + Number(other !== domain), 0);
      if (left === 0) add(lost, domain, heldCount);
      if (left === 1) add(atOne, domain, heldCount);
    }
  }
  return [...domains].map(([domain, members]) => {
    const nodeIds = members.map((node) => node.nodeId);
    const replicas = { chunksLost: lost.get(domain) ?? 0, chunksAtOne: singles + (atOne.get(domain) ?? 0) };
    return { nodeIds, domain, ...sumDamage(replicas, stripes.of(nodeIds)) };
  });
}

/**
 * Finds the weakest pair of nodes without trying all pairs. It is enough to examine the pairs that share a copy set,
 * plus the pair formed by the two individually weakest nodes, which is the worst of the remaining pairs. In a stripe
 * without redundancy, two nodes can endanger the same chunks, so a few more of the weakest nodes are tried.
 */
function weakestPair(nodes: readonly ReplicaNode[], counts: PairCounts): WeakSpot | undefined {
  if (nodes.length < 2) return undefined;
  const weakestIds = nodes
    .map(({ nodeId }) => ({ nodeId, ...counts.lossOf(nodeId) }))
    .sort((one, other) => Number(isWorse(other, one)) - Number(isWorse(one, other)) || one.nodeId - other.nodeId)
    .slice(0, pairedNodesMax)
    .map(({ nodeId }) => nodeId);
  const pairs = counts.sharing();
  for (const first of weakestIds) for (const second of weakestIds) if (first < second) pairs.push([first, second]);
  let best: WeakSpot | undefined;
  for (const nodeIds of pairs) {
    const spot = counts.lossOfPair(...nodeIds);
    const isFirst =
      best === undefined || isWorse(spot, best) || (!isWorse(best, spot) && isBefore(nodeIds, best.nodeIds));
    if (isFirst) best = { nodeIds, zone: undefined, ...spot };
  }
  return best;
}

/** Whether the left pair has lower node ids than the right pair. This breaks ties between equally weak pairs. */
function isBefore(left: readonly number[], right: readonly number[]): boolean {
  const [first = 0, second = 0] = left;
  const [otherFirst = 0, otherSecond = 0] = right;
  return first === otherFirst ? second < otherSecond : first < otherFirst;
}

function add<K>(counts: Map<K, number>, key: K, count: number): void {
  counts.set(key, (counts.get(key) ?? 0) + count);
}

interface PairCounts {
  readonly lossOf: (nodeId: number) => Damage;
  /** Returns the damage of losing both nodes. The first id must be the lower one. */
  readonly lossOfPair: (first: number, second: number) => Damage;
  /** Returns the pairs that share a stripe or a set of at most three replicas, each with the lower id first. */
  readonly sharing: () => [number, number][];
}

/**
 * Counts the chunks that have one replica (singles), two (doubles) and three (triples), by node and by pair of nodes.
 * Chunks with more replicas keep at least two after the loss of any pair.
 *
 * If a pair of nodes is lost, the chunks that are stored only on those two nodes are lost too. Exactly one replica
 * remains for all other singles, for the doubles that include exactly one of the two nodes, and for the triples that
 * include both.
 */
function countByPairs(nodes: readonly ReplicaNode[], live: readonly LiveSet[]): PairCounts {
  // A pair's key is a small integer in all but the largest clusters, which keeps the maps fast.
  const pairFactor = nodes.reduce((idMax, { nodeId }) => Math.max(idMax, nodeId), 0) + 1;
  const single = new Map<number, number>();
  const inDoubles = new Map<number, number>();
  const double = new Map<number, number>();
  const triple = new Map<number, number>();
  let singles = 0;
  for (const { nodeIds, heldCount } of live) {
    if (nodeIds.length > 3) continue;
    if (nodeIds.length === 1) singles += heldCount;
    for (const [position, first] of nodeIds.entries()) {
      if (nodeIds.length === 1) add(single, first, heldCount);
      if (nodeIds.length === 2) add(inDoubles, first, heldCount);
      for (const second of nodeIds.slice(position + 1))
        add(nodeIds.length === 2 ? double : triple, first * pairFactor + second, heldCount);
    }
  }
  const at = (counts: ReadonlyMap<number, number>, key: number): number => counts.get(key) ?? 0;
  const pairOf = (key: number): [number, number] => [Math.floor(key / pairFactor), key % pairFactor];
  return {
    lossOf: (nodeId) => {
      const chunksLost = at(single, nodeId);
      return { chunksLost, chunksAtOne: singles - chunksLost + at(inDoubles, nodeId) };
    },
    sharing: () => [...new Set([...double.keys(), ...triple.keys()])].map(pairOf),
    lossOfPair: (first, second) => {
      const pair = first * pairFactor + second;
      const own = at(single, first) + at(single, second);
      const both = at(double, pair);
      const one = at(inDoubles, first) + at(inDoubles, second) - 2 * both;
      return { chunksLost: own + both, chunksAtOne: singles - own + one + at(triple, pair) };
    },
  };
}

function withStripes(replicas: PairCounts, stripes: StripeDamage): PairCounts {
  if (stripes.isEmpty) return replicas;
  return {
    lossOf: (nodeId) => sumDamage(replicas.lossOf(nodeId), stripes.of([nodeId])),
    lossOfPair: (first, second) => sumDamage(replicas.lossOfPair(first, second), stripes.ofPair(first, second)),
    sharing: () => [...replicas.sharing(), ...stripes.sharing()],
  };
}

function worst(spots: readonly WeakSpot[]): WeakSpot | undefined {
  let found: WeakSpot | undefined;
  for (const spot of spots) if (found === undefined || isWorse(spot, found)) found = spot;
  return found;
}

function isWorse(left: Damage, right: Damage): boolean {
  return left.chunksLost === right.chunksLost
    ? left.chunksAtOne > right.chunksAtOne
    : left.chunksLost > right.chunksLost;
}
