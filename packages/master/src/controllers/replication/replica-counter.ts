import {
  addsSpread,
  dependsOnStripe,
  failuresLeft,
  failuresWanted,
  replicasWanted,
  type CopySet,
  type MachineOf,
} from "@holdfast/domain/cluster";
import { machinesAmong, type ReplicaNode } from "./replica-node.ts";

/** The replicas of a chunk, counted by the state of their nodes. */
export interface ReplicaCounts {
  /** The number of replicas that the chunk should have. */
  readonly wanted: number;
  /** The number of replicas that are available. */
  readonly counted: number;
  /**
   * The number of replicas that need no replacement. It can include replicas on nodes that are offline for maintenance.
   * It is 0 for a member of a stripe that has no machine of its own. While a stripe is dissolving, replicas on
   * the same machine count once.
   */
  readonly retained: number;
  /** The number of replicas on nodes that are being drained or have been drained. */
  readonly leaving: number;
  /** How many more nodes can fail before the chunk becomes unreadable, or -1 if it is unreadable already. */
  readonly failuresLeft: number;
}

const countsFlag = 1;
const staysFlag = 2;
const excusedFlag = 4;
const leavingFlag = 8;

/**
 * Counts the replicas of tens of thousands of copy sets, using one snapshot of the nodes' states. A replica on a node
 * that is offline for maintenance still counts as retained, provided that the chunk would survive another failure. If
 * the replication factor is 1, one other replica is enough.
 */
export class ReplicaCounter {
  readonly machineOf: MachineOf;
  /** The flags of each node, indexed by its id. */
  readonly #flags: Uint8Array;
  readonly #replication: number;

  constructor(nodes: readonly ReplicaNode[], replication: number) {
    this.machineOf = machinesAmong(nodes);
    this.#replication = replication;
    this.#flags = new Uint8Array(nodes.reduce((idMax, { nodeId }) => Math.max(idMax, nodeId), 0) + 1);
    for (const { nodeId, counts, stays, isExcused, isLeaving } of nodes) {
      this.#flags[nodeId] =
        Number(counts) * countsFlag +
        Number(stays) * staysFlag +
        Number(isExcused) * excusedFlag +
        Number(isLeaving) * leavingFlag;
    }
  }

  count(set: CopySet): ReplicaCounts {
    if (set.stripe !== undefined && this.#isIntactMember(set))
      return { wanted: 1, counted: 1, retained: 1, leaving: 0, failuresLeft: set.stripe.parityCount };
    const left = failuresLeft(set, this.#counts);
    const retainedFlags = this.#retainedFlags(set, left);
    let [counted, retained, leaving] = [0, 0, 0];
    for (const nodeId of set.nodeIds) {
      if (this.#has(nodeId, countsFlag)) counted += 1;
      if (this.#has(nodeId, retainedFlags)) retained += 1;
      if (this.#has(nodeId, leavingFlag)) leaving += 1;
    }
    if (retained > 0 && set.stripe !== undefined) {
      const own = set.nodeIds.filter((nodeId) => this.#has(nodeId, retainedFlags));
      if (!dependsOnStripe(set)) retained = new Set(own.map(this.machineOf)).size;
      else if (!addsSpread(own, this.retainedOthers(set), this.machineOf)) retained = 0;
    }
    return { wanted: replicasWanted(set, this.#replication), counted, retained, leaving, failuresLeft: left };
  }

  /** Returns the nodes on which each other member of the set's stripe stays, including nodes in maintenance. */
  retainedOthers({ stripe }: CopySet): readonly (readonly number[])[] {
    return stripe?.others.map((member) => member.filter((nodeId) => this.#has(nodeId, staysFlag | excusedFlag))) ?? [];
  }

  /**
   * Whether a replica on this node would help. A member of a stripe needs a machine that the other members do not. A chunk
   * that is leaving its stripe needs a machine on which it has no replica yet.
   */
  wouldHelp(set: CopySet, nodeId: number): boolean {
    if (set.stripe === undefined) return true;
    const { machineOf } = this;
    if (dependsOnStripe(set)) return addsSpread([nodeId], this.retainedOthers(set), machineOf);
    return !set.nodeIds.some((other) => this.#has(other, staysFlag) && machineOf(other) === machineOf(nodeId));
  }

  readonly #counts = (nodeId: number): boolean => this.#has(nodeId, countsFlag);

  /**
   * Whether every member of the stripe has one replica, on a machine of its own that is staying. This is true of nearly
   * all stripes, and is much cheaper to check than the general rules.
   */
  #isIntactMember(set: CopySet): boolean {
    if (!dependsOnStripe(set)) return false;
    const machines: string[] = [];
    for (const member of [set.nodeIds, ...(set.stripe?.others ?? [])]) {
      const nodeId = member[0] ?? 0;
      const machine = this.machineOf(nodeId);
      if (member.length !== 1 || this.#flags[nodeId] !== countsFlag + staysFlag || machines.includes(machine))
        return false;
      machines.push(machine);
    }
    return true;
  }

  #has(nodeId: number, flags: number): boolean {
    return ((this.#flags[nodeId] ?? 0) & flags) !== 0;
  }

  #retainedFlags(set: CopySet, left: number): number {
    return left >= Math.min(1, failuresWanted(set, this.#replication)) ? staysFlag | excusedFlag : staysFlag;
  }
}
