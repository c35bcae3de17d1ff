import { create } from "@bufbuild/protobuf";
import { chunkTable, drillsOf, type DrillRow } from "@holdfast/domain/cluster";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { HeartbeatResponseSchema, type HeartbeatResponse } from "@holdfast/proto/master/v1/nodes";
import type { Clock, KeyValueStore } from "@holdfast/runtime";
import { leaderTimeMs } from "../../application/fold-entry.ts";
import { drillKindToWire } from "./drill-kind.ts";

export interface DrillSenderOptions {
  readonly nodeId: number;
  readonly term: number;
  readonly store: KeyValueStore;
  readonly clock: Clock;
  readonly send: (command: HeartbeatResponse) => void;
}

/**
 * Keeps a node's failure drills in line with the log. Whenever the node reports different drills, it is sent the list
 * of drills that it should be running.
 */
export class DrillSender {
  readonly #options: DrillSenderOptions;

  constructor(options: DrillSenderOptions) {
    this.#options = options;
  }

  /**
   * Compares the drills in a node's report with the log. A difference means that a command was lost, so the drills are
   * sent again.
   */
  compare(reportedIds: readonly number[]): void {
    const tables = readerOf(this.#options.store);
    const wanted = this.#running(tables);
    const isSame = wanted.length === reportedIds.length && wanted.every((drill) => reportedIds.includes(drill.drillId));
    if (!isSame) this.#send(tables, wanted);
  }

  /** Sends the running drills. Call it with the current tables after a drill on this node has started or ended. */
  sendAll(tables: TableReader): void {
    this.#send(tables, this.#running(tables));
  }

  #running(tables: TableReader): readonly DrillRow[] {
    const nowMs = leaderTimeMs(this.#options.clock, tables);
    return drillsOf(tables, this.#options.nodeId).filter((drill) => drill.endsAtMs > nowMs);
  }

  #send(tables: TableReader, running: readonly DrillRow[]): void {
    const { nodeId, term, send } = this.#options;
    const nowMs = leaderTimeMs(this.#options.clock, tables);
    const drills = running.map((drill) => {
      const row = tables.get(chunkTable, [drill.chunkId]);
      const chunk = row && { chunkId: BigInt(drill.chunkId), generation: row.generation, lengthBytes: row.lengthBytes };
      return {
        drillId: BigInt(drill.drillId),
        kind: drillKindToWire(drill.drillKind),
        remainingMs: BigInt(drill.endsAtMs - nowMs),
        delayMs: drill.delayMs,
        chunk,
      };
    });
    const value = { drills, nodeId, term: BigInt(term) };
    send(create(HeartbeatResponseSchema, { order: { case: "drills", value } }));
  }
}
