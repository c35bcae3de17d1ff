import type { BalanceStatus } from "@holdfast/proto/fleet/v1/fleet";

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
 * Holds the latest progress of draining and balancing for the cluster status. The figures are up to date only on the
 * leader.
 */
export class FleetProgress {
  #balance = noBalancing;
  #drains: ReadonlyMap<number, DrainNumbers> = new Map();

  drain(nodeId: number): DrainNumbers | undefined {
    return this.#drains.get(nodeId);
  }

  balance(): BalanceNumbers {
    return this.#balance;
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
    this.#drains = new Map();
  }
}
