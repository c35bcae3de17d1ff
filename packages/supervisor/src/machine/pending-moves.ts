import type { ClusterAddresses } from "@holdfast/runtime/node";

/**
 * Remembers the address changes from `--moved` until the leader knows about them. The leader keeps announcing a
 * master's old address until that master's machine reports the new one. If this machine accepted the old address in the
 * meantime, the masters would lose contact with each other permanently.
 */
export class PendingMoves {
  readonly #byMasterId = new Map<number, { readonly from: string; readonly to: string }>();

  /** Takes the stored addresses before and after `--moved` was applied. */
  constructor(before: ClusterAddresses["masters"], after: ClusterAddresses["masters"]) {
    for (const { id, address: from } of before) {
      const to = after.find((master) => master.id === id)?.address ?? from;
      if (to !== from) this.#byMasterId.set(id, { from, to });
    }
  }

  /**
   * Replaces outdated addresses in the leader's response. A move is forgotten once the response no longer contains the
   * old address.
   */
  applyTo(answered: ClusterAddresses["masters"]): ClusterAddresses["masters"] {
    return answered.map(({ id, address }) => {
      const move = this.#byMasterId.get(id);
      if (move?.from === address) return { id, address: move.to };
      this.#byMasterId.delete(id);
      return { id, address };
    });
  }
}
