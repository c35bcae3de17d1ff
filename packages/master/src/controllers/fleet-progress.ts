import type { BalanceStatus } from "@holdfast/proto/fleet/v1/fleet";
import type { SentCopy } from "./replication/memory.ts";

/** Explains to administrators why a paused conversion makes no progress. */
export const conversionPausedReason = "An administrator paused the conversion.";

/** The progress of draining one node. */
export interface DrainNumbers {
  /**
   * The estimated remaining time. As in the status message, 0 means either that there is no estimate or that the drain
   * has finished.
   */
  readonly remainingMs: number;
  /** Explanations for administrators of why replicas cannot leave the node. */
  readonly blockedReasons: readonly string[];
}

/** The progress of balancing. It excludes `isPaused`, because that flag is stored in the tables. */
export type BalanceNumbers = Omit<BalanceStatus, "$typeName" | "$unknown" | "isPaused">;

/** The progress of converting replicas to stripes. Sizes count each chunk once. */
export interface StripingNumbers {
  /** Whether a pass over the chunks is running. */
  readonly isRunning: boolean;
  /** The bytes that have a parity class but are known to keep their replicas, because they are in small files. */
  readonly smallBytes: number;
  /** The bytes for which the last pass found no stripe, because they had no partners or the disks were full. */
  readonly unplannedBytes: number;
  /** The number of nodes that the last pass could use. See `countCandidateNodes`. */
  readonly plannedNodeCount: number;
  readonly bytesPerSecond: number;
  /** An explanation for administrators of why no stripes are being created, or an empty string. */
  readonly stoppedReason: string;
  /** The latest error of a node if stripes repeatedly fail to be built, or an empty string. */
  readonly failureReason: string;
}

const noStriping: StripingNumbers = {
  isRunning: false,
  smallBytes: 0,
  unplannedBytes: 0,
  plannedNodeCount: 0,
  bytesPerSecond: 0,
  stoppedReason: "",
  failureReason: "",
};

const noBalancing: BalanceNumbers = {
  plannedMoves: 0n,
  activeMoves: 0n,
  doneMoves: 0n,
  bytesPerSecond: 0n,
  remainingMs: 0n,
  spreadPerMille: 0,
  stoppedReason: "",
};

/**
 * Holds the latest progress of draining, balancing and striping for the cluster status. The figures are up to date only on the
 * leader.
 */
export class FleetProgress {
  /** True while stripes should be turned back into replicas, but the disks are too full for that. */
  isShortOfRoomToDissolve = false;
  /** See `CopyMemory.failing`. */
  failingCopies: readonly SentCopy[] = [];
  /** See `ControllerRunnerOptions.failingTasks`. */
  readonly failingTasks = new Map<string, string>();
  #balance = noBalancing;
  #striping = noStriping;
  #formerReplication = Infinity;
  #drains: ReadonlyMap<number, DrainNumbers> = new Map();

  drain(nodeId: number): DrainNumbers | undefined {
    return this.#drains.get(nodeId);
  }

  balance(): BalanceNumbers {
    return this.#balance;
  }

  striping(): StripingNumbers {
    return this.#striping;
  }

  setStriping(striping: Partial<StripingNumbers>): void {
    this.#striping = { ...noStriping, ...striping };
  }

  /**
   * Returns the lowest number of replicas that the cluster was set to keep since `endConversion` was last called. A new
   * leader does not know the earlier number, so it reports the rest of such a conversion as repair.
   */
  formerReplication(replication: number): number {
    this.#formerReplication = Math.min(this.#formerReplication, replication);
    return this.#formerReplication;
  }

  /** Call this when no chunk waits for the additional replicas of a stronger class. */
  endConversion(replication: number): void {
    this.#formerReplication = replication;
  }

  setBalance(balance: BalanceNumbers): void {
    this.#balance = balance;
  }

  setDrains(drains: ReadonlyMap<number, DrainNumbers>): void {
    this.#drains = drains;
  }

  /** Clears the progress. Call this when this master becomes the leader. */
  reset(): void {
    this.#balance = noBalancing;
    this.#striping = noStriping;
    this.#formerReplication = Infinity;
    this.#drains = new Map();
    this.isShortOfRoomToDissolve = false;
    this.failingCopies = [];
  }
}
