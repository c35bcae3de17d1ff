import { counted, englishOf, listWords, sumOf } from "@holdfast/base";
import {
  blockedNodes,
  countMachines,
  dependsOnStripe,
  describeObstacle,
  isFullyProtected,
  nodesOf,
  placementObstacle,
  withoutReplica,
  type CountedSet,
  type Reliance,
} from "@holdfast/domain/cluster";
import { ReplicaCounter } from "../replication/replica-counter.ts";
import { isReliable, relianceAmong, type ReplicaNode } from "../replication/replica-node.ts";
import { spareBytesOf } from "../replication/stripe-room.ts";
import { DrainZones } from "./zones.ts";

/** The state of the cluster on which the progress of drains is based. */
export interface DrainView {
  readonly nodes: readonly ReplicaNode[];
  readonly sets: readonly CountedSet[];
  readonly replication: number;
  readonly chunkSizeBytes: number;
  /** Why all copying has stopped, or undefined while it continues. */
  readonly stoppedReason: string | undefined;
}

/** The progress of one node's drain. */
export interface DrainProgress {
  readonly nodeId: number;
  /** The number of needed replicas that are still on the node. */
  readonly copiesLeft: number;
  readonly bytesLeft: number;
  /** Explanations for administrators of why replicas cannot leave the node. */
  readonly blockedReasons: readonly string[];
}

/** The maximum number of nodes that one reason names. */
const namedNodesMax = 5;
/** The maximum number of reasons that are reported for one node. */
const reasonsMax = 8;

/** Returns the progress of draining each of the given nodes. The cost is proportional to the number of copy sets. */
export function planDrains(view: DrainView, nodeIds: readonly number[]): readonly DrainProgress[] {
  const explainer = new BlockageExplainer(view);
  const setsOf = new Map<number, CountedSet[]>(nodeIds.map((nodeId) => [nodeId, []]));
  if (nodeIds.length > 0)
    for (const set of view.sets) if (set.heldCount > 0) for (const nodeId of set.nodeIds) setsOf.get(nodeId)?.push(set);
  return nodeIds.map((nodeId) => {
    const own = setsOf.get(nodeId) ?? [];
    const counts = new Map<string, number>();
    for (const set of own) {
      const reason = explainer.reasonOf(set, nodeId);
      if (reason !== undefined) counts.set(reason, (counts.get(reason) ?? 0) + set.heldCount);
    }
    const blocked = [...counts].slice(0, reasonsMax).map(([reason, count]) => sentenceOf(reason, count));
    return {
      nodeId,
      copiesLeft: sumOf(own, (set) => set.heldCount),
      bytesLeft: sumOf(own, (set) => set.heldBytes),
      blockedReasons: view.stoppedReason !== undefined && own.length > 0 ? [view.stoppedReason, ...blocked] : blocked,
    };
  });
}

class BlockageExplainer {
  readonly #view: DrainView;
  readonly #nodes: ReadonlyMap<number, ReplicaNode>;
  readonly #counter: ReplicaCounter;
  readonly #reliance: Reliance;
  readonly #drainZones: DrainZones;
  /** The nodes that can accept replicas now. */
  readonly #usable: readonly ReplicaNode[];

  constructor(view: DrainView) {
    this.#view = view;
    this.#nodes = new Map(view.nodes.map((node) => [node.nodeId, node]));
    this.#counter = new ReplicaCounter(view.nodes, view.replication);
    this.#reliance = relianceAmong(view.nodes, view.replication);
    this.#drainZones = new DrainZones(view.nodes);
    this.#usable = view.nodes.filter((node) => placementObstacle(node, view.chunkSizeBytes) === undefined);
  }

  /**
   * Returns why the chunks of a copy set cannot leave the node, or undefined if they can. The text continues a sentence
   * that begins with a number of chunks, such as "3 chunks".
   */
  reasonOf(set: CountedSet, leavingId: number): string | undefined {
    const holders = set.nodeIds.map((nodeId) => this.#nodes.get(nodeId)).filter((node) => node !== undefined);
    const { wanted, retained } = this.#counter.count(set);
    if (dependsOnStripe(set)) return this.#reasonOfMember(set, leavingId);
    if (retained >= wanted) return this.#reasonNotTrimmed(holders, leavingId, wanted);
    if (!holders.some((node) => node.liveness === "live")) return `can't be copied: ${listed(holders.map(doubtOf))}`;
    return this.#reasonNoTarget(holders, retained);
  }

  /** Explains why members of stripes can neither move to a free machine nor leave their stripes. */
  #reasonOfMember(set: CountedSet, leavingId: number): string | undefined {
    const { nodes, chunkSizeBytes } = this.#view;
    const { retained, failuresLeft } = this.#counter.count(set);
    const unsure = nodesOf(set)
      .flatMap((nodeId) => this.#nodes.get(nodeId) ?? [])
      .filter((node) => !isReliable(node) && (node.liveness !== "live" || !node.isLeaving));
    if (failuresLeft < 0) return `can't be copied or decoded: ${listed(unsure.map(doubtOf))}`;
    if (retained > 0) {
      if (unsure.length === 0 || isFullyProtected(withoutReplica(set, leavingId), this.#reliance)) return undefined;
      return `wait for the nodes with the rest of the stripe: ${listed(unsure.map(doubtOf))}`;
    }
    const protectingIds = nodesOf(set);
    const stayingIds = protectingIds.filter((nodeId) => this.#nodes.get(nodeId)?.stays === true);
    const isZoneAllowed = this.#drainZones.allowed(stayingIds, protectingIds);
    const helps = (node: ReplicaNode): boolean => !node.isLeaving && this.#counter.wouldHelp(set, node.nodeId);
    const isTarget = (node: ReplicaNode): boolean => isZoneAllowed?.(node.zone) !== false && helps(node);
    if (set.stripe?.isDissolving === true || this.#usable.some(isTarget)) return undefined;
    const needs = "need a machine that has no other member of the stripe";
    const blocked = blockedNodes(nodes.filter(isTarget), chunkSizeBytes).map(describeObstacle).map(englishOf);
    if (blocked.length > 0) return `${needs}; ${listed(blocked)}`;
    const { wanted } = this.#counter.count({ nodeIds: [], storageClass: set.storageClass });
    const machineCount = countMachines(nodes.filter((node) => node.stays || node.isExcused));
    if (machineCount < (set.stripe?.parityCount ?? 0) + 2)
      return `${needs}; only ${counted(machineCount, "machine")} would remain, so add a machine or change the storage class`;
    const roomyCount = countMachines(
      this.#usable.filter((node) => spareBytesOf(node, chunkSizeBytes) > chunkSizeBytes),
    );
    return roomyCount >= wanted ? undefined : `${needs}; the other machines are too full for narrower stripes`;
  }

  /**
   * Explains the delay for chunks that have enough other replicas. The replica on the draining node is trimmed only
   * when those replicas are reliable.
   */
  #reasonNotTrimmed(holders: readonly ReplicaNode[], leavingId: number, wanted: number): string | undefined {
    const others = holders.filter((node) => node.nodeId !== leavingId);
    const reliable = others.filter(isReliable);
    if (reliable.length >= wanted) return undefined;
    const unsure = others.filter((node) => !reliable.includes(node));
    return `wait for the nodes with the other replicas: ${listed(unsure.map(doubtOf))}`;
  }

  #reasonNoTarget(holders: readonly ReplicaNode[], retained: number): string | undefined {
    const { nodes, chunkSizeBytes } = this.#view;
    const staying = holders.filter((node) => node.stays).map((node) => node.nodeId);
    const holderIds = holders.map((node) => node.nodeId);
    const isZoneAllowed = this.#drainZones.allowed(staying, holderIds);
    const isCandidate = (node: ReplicaNode): boolean => !holders.includes(node) && isZoneAllowed?.(node.zone) !== false;
    if (this.#usable.some(isCandidate)) return undefined;
    const zones = new Set(staying.map((nodeId) => this.#nodes.get(nodeId)?.zone ?? ""));
    const where = isZoneAllowed === undefined || zones.size === 0 ? "" : ` outside ${zoneWords([...zones])}`;
    const words = blockedNodes(nodes.filter(isCandidate), chunkSizeBytes).map(describeObstacle).map(englishOf);
    const who = words.length === 0 ? "there is no other node" : listed(words);
    return `need ${ordinalWithArticle(retained + 1)} node${where}; ${who}`;
  }
}

/** Returns a phrase that explains why the replica on this node is not reliable. */
function doubtOf(node: ReplicaNode): string {
  if (node.liveness !== "live") return englishOf(describeObstacle({ name: node.name, obstacle: node.liveness }));
  return node.stays ? `${node.name} is in maintenance` : `${node.name} is also being drained`;
}

/** Puts the number of chunks before a reason. Reasons are written in the plural, so the verb changes for one chunk. */
function sentenceOf(reason: string, count: number): string {
  if (count !== 1) return `${count} chunks ${reason}`;
  return `1 chunk ${reason.replace(/^(need|wait)\b/, "$1s")}`;
}

function zoneWords(zones: readonly string[]): string {
  const names = zones.map((zone) => (zone === "" ? "(unnamed)" : zone));
  return `${zones.length === 1 ? "zone" : "zones"} ${listWords(names)}`;
}

function listed(words: readonly string[]): string {
  const more = words.length - namedNodesMax;
  return words.slice(0, namedNodesMax).join(", ") + (more > 0 ? `, and ${more} more` : "");
}

function ordinalWithArticle(number: number): string {
  const words = ["zeroth", "first", "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth", "ninth"];
  const word = words[number] ?? "further";
  return `${word === "eighth" ? "an" : "a"} ${word}`;
}
