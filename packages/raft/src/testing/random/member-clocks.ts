import type { PeerId } from "../../core/types.ts";
import type { TestNode } from "../test-node.ts";

/**
 * Simulates members' clocks that run at slightly different speeds, and tracks how many ticks each member is due. A
 * paused member receives its missed ticks later.
 */
export class MemberClocks {
  readonly #rates: readonly number[];
  readonly #starts = new Map<PeerId, { readonly life: number; readonly atTicks: number }>();
  #nowTicks = 0;

  constructor(rates: readonly number[]) {
    this.#rates = rates;
  }

  /** Advances real time. */
  advance(ticks: number): void {
    this.#nowTicks += ticks;
  }

  /** Ticks of the member's clock that were not passed to it yet. */
  dueTicks(node: TestNode): number {
    let start = this.#starts.get(node.id);
    if (start?.life !== node.lives) {
      start = { life: node.lives, atTicks: this.#nowTicks };
      this.#starts.set(node.id, start);
    }
    return Math.floor((this.#nowTicks - start.atTicks) * (this.#rates[node.id - 1] ?? 1)) - node.ticks;
  }
}
