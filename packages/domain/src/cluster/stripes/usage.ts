/** Measures from the copy sets how the data of each storage class is stored, and how much of it awaits conversion. */
import { compareStorageClasses, parityCountOf, replicaCountOf, sumOf, type StorageClass } from "@holdfast/base";
import { holdsFileData, type CopySet, type CountedSet } from "../chunks/copy-set.ts";

/** The file data of one storage class. All sizes except `storedBytes` count each chunk once. */
export interface ClassUsage {
  readonly storageClass: StorageClass;
  readonly replicatedBytes: number;
  readonly stripedBytes: number;
  /** The disk space that the data uses, including its share of the parity. */
  readonly storedBytes: number;
}

/** What is needed to tell a conversion from a loss. */
export interface ConversionView {
  readonly clusterClass: StorageClass;
  /** The number of replicas that the cluster kept before its class was raised, or else the number that it keeps now. */
  readonly formerReplication: number;
  readonly isUp: (nodeId: number) => boolean;
}

/**
 * Whether the chunks need more replicas because their class has changed. A stripe of the wrong kind is also turned into
 * replicas first. A chunk with a single replica is always treated as damaged, whatever the reason.
 */
export function awaitsReplicas(set: CopySet, { clusterClass, formerReplication, isUp }: ConversionView): boolean {
  const { nodeIds, stripe, storageClass = clusterClass } = set;
  if (stripe !== undefined) return stripe.isFileData && stripe.parityCount !== parityCountOf(storageClass);
  const isIntact = nodeIds.length >= Math.max(2, formerReplication) && nodeIds.every(isUp);
  return isIntact && nodeIds.length < replicaCountOf(storageClass);
}

/**
 * Returns a function that gives the disk space of a set of file data. Copy sets do not say which parity belongs to which
 * data, so parity and deleted members are divided among all stripes with the same number of parity chunks.
 */
export function storedBytesAmong(sets: readonly CountedSet[]): (set: CountedSet) => number {
  const spareFactors = new Map<number, number>();
  const striped = sets.filter(({ stripe }) => stripe !== undefined);
  for (const [parityCount = 0, members] of Map.groupBy(striped, ({ stripe }) => stripe?.parityCount)) {
    const dataBytes = sumOf(members, (set) => (holdsFileData(set) ? set.heldBytes : 0));
    const spareBytes = sumOf(members, (set) => (holdsFileData(set) ? 0 : set.heldBytes * set.nodeIds.length));
    spareFactors.set(parityCount, spareBytes / Math.max(1, dataBytes));
  }
  return ({ nodeIds, stripe, heldBytes }) =>
    heldBytes * (nodeIds.length + (spareFactors.get(stripe?.parityCount ?? 0) ?? 0));
}

/** Returns the usage of each class that has data, from the weakest class to the strongest. */
export function measureUsage(sets: readonly CountedSet[], clusterClass: StorageClass): readonly ClassUsage[] {
  const storedBytesOf = storedBytesAmong(sets);
  const data = sets.filter((set) => set.heldCount > 0 && holdsFileData(set));
  return [...Map.groupBy(data, (set) => set.storageClass ?? clusterClass)]
    .map(([storageClass, members]) => ({
      storageClass,
      replicatedBytes: sumOf(members, ({ stripe, heldBytes }) => (stripe === undefined ? heldBytes : 0)),
      stripedBytes: sumOf(members, ({ stripe, heldBytes }) => (stripe === undefined ? 0 : heldBytes)),
      storedBytes: Math.round(sumOf(members, storedBytesOf)),
    }))
    .sort((one, other) => compareStorageClasses(one.storageClass, other.storageClass));
}
