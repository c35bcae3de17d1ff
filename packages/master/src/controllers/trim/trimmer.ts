import { ok } from "@holdfast/base";
import type { Submitter } from "../../application/submission.ts";
import { decideTrimExtra } from "../../domain/cluster/chunks/decide-replicas.ts";
import { readHousekeeping } from "../../domain/kernel/state.ts";
import type { TableReader } from "../../domain/store/tables.ts";
import type { ClusterView } from "../replication/cluster-view.ts";
import type { RepairPlan } from "../repair/plan.ts";
import { planTrims, type PlannedTrim } from "./plan.ts";

/** Extra replicas marked for removal in one step. */
const trimsPerStepMax = 128;

export interface TrimmerOptions {
  readonly extraGraceMs: number;
  readonly tables: TableReader;
  readonly submitter: Submitter;
}

/** Issues trim commands for replicas that are too many, or that their node gave to others. */
export class Trimmer {
  readonly #options: TrimmerOptions;
  #replication = 0;
  #isReplicationLowered = false;

  constructor(options: TrimmerOptions) {
    this.#options = options;
  }

  /** Gives the number of replicas marked for removal. */
  async trim(clusterView: ClusterView, repairs: RepairPlan): Promise<number> {
    this.#noteReplication(clusterView.cluster.replication);
    const trims = this.#plan(clusterView, repairs);
    if (trims.length === 0) return 0;
    await this.#options.submitter.submit({
      actor: "controller:repair",
      decide: (tables, context) =>
        ok({ events: trims.flatMap((replica) => decideTrimExtra(tables, replica, context)), outcome: {} }),
    });
    return trims.length;
  }

  /** Whether fewer replicas are wanted than this leader saw before; raising the number again ends it. */
  #noteReplication(replication: number): void {
    if (this.#replication !== 0 && replication !== this.#replication)
      this.#isReplicationLowered = replication < this.#replication;
    this.#replication = replication;
  }

  #plan({ nodes, over, moves, cluster, ageMs }: ClusterView, repairs: RepairPlan): readonly PlannedTrim[] {
    // Many nodes vanished together: what seems too many may be all that is left.
    if (repairs.stoppedReason !== "" && !readHousekeeping(this.#options.tables).isRepairPaused) return [];
    const targets = new Map(moves.map(({ chunkId, move }) => [chunkId, move.targetNodeId]));
    const seen = new Map(over.map((chunk) => [chunk.chunkId, chunk]));
    const chunks = [...seen.values()].map((chunk) => ({
      chunkId: chunk.chunkId,
      confirmedNodeIds: chunk.row.confirmedNodeIds,
      overForMs: ageMs(chunk),
      moveTargetId: targets.get(chunk.chunkId),
    }));
    return planTrims({
      nodes,
      chunks,
      replication: cluster.replication,
      isReplicationLowered: this.#isReplicationLowered,
      extraGraceMs: this.#options.extraGraceMs,
      trimsMax: trimsPerStepMax,
    });
  }
}
