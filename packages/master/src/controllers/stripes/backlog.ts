import { parityCountOf, sumOf, type StorageClass } from "@holdfast/base";
import type { CountedSet } from "@holdfast/domain/cluster";

/** Returns the sets of the chunks that have a parity class and are not in a stripe. */
export function unstripedSets(sets: readonly CountedSet[], clusterClass: StorageClass): readonly CountedSet[] {
  return sets.filter((set) => !set.stripe && parityCountOf(set.storageClass ?? clusterClass) > 0);
}

/** Lets the dissolving and striping controllers take turns, so that only a few chunks are between two stripes at a time. */
export class StripingBacklog {
  /** Set when a stripe has been dissolved, and cleared when a striping pass begins. */
  hasReturnedChunks = false;
  /** The size of the unstriped chunks when striping last had nothing left to do. */
  settledBytes = 0;

  /** Returns the size of the unstriped chunks that striping has not examined yet. */
  bytesIn(sets: readonly CountedSet[], clusterClass: StorageClass): number {
    return Math.max(0, sumOf(unstripedSets(sets, clusterClass), ({ heldBytes }) => heldBytes) - this.settledBytes);
  }
}
