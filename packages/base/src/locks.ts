import { sharedWithMeId } from "./access.ts";

/** Bytes of what a client may say about itself in a lock. */
export const lockOwnerBytesMax = 1024;

/** The fields of `holdfast.model.v1.Entry` that say where its locks reach. */
interface LockedEntry<L> {
  readonly entryId: bigint;
  readonly locks: readonly L[];
}

/**
 * The locks whose tokens count for an entry, also lapsed ones: its own first, then the deep locks of the folders above it.
 * `ancestors` begin at the top, as the masters give them. For a child of a listing, add the listed folder to them.
 */
export function coveringLocks<L extends { readonly isDeep: boolean }>(
  entry: LockedEntry<L>,
  ancestors: readonly LockedEntry<L>[],
): L[] {
  const locks = [...entry.locks];
  // What others share is not below the root folder, although its path is.
  for (let at = ancestors.length - 1; at >= 0 && ancestors[at]?.entryId !== BigInt(sharedWithMeId); at--)
    for (const lock of ancestors[at]?.locks ?? []) if (lock.isDeep) locks.push(lock);
  return locks;
}

/** Those of `coveringLocks` that protect the entry. */
export function activeLocks<L extends { readonly isDeep: boolean; readonly isLapsed: boolean }>(
  entry: LockedEntry<L>,
  ancestors: readonly LockedEntry<L>[],
): L[] {
  return coveringLocks(entry, ancestors).filter(({ isLapsed }) => !isLapsed);
}
