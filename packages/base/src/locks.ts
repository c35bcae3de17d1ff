import { isVirtualFolder } from "./access.ts";

/** The maximum size of the owner description that a client stores in a lock. */
export const lockOwnerBytesMax = 1024;

/** The fields of `holdfast.model.v1.Entry` that are needed to find the locks on an entry. */
interface LockedEntry<L> {
  readonly entryId: bigint;
  readonly locks: readonly L[];
}

/**
 * Returns the locks that cover an entry, including lapsed locks. The entry's own locks come first, followed by the deep
 * locks of the folders above it. `ancestors` must start with the topmost folder and end with the entry's parent.
 */
export function coveringLocks<L extends { readonly isDeep: boolean }>(
  entry: LockedEntry<L>,
  ancestors: readonly LockedEntry<L>[],
): L[] {
  const locks = [...entry.locks];
  // Locks on the root folder do not cover the virtual folders, although their paths are below the root.
  for (let at = ancestors.length - 1; at >= 0 && !isVirtualFolder(ancestors[at]?.entryId); at--)
    for (const lock of ancestors[at]?.locks ?? []) if (lock.isDeep) locks.push(lock);
  return locks;
}

/** Returns the covering locks that have not lapsed, and therefore still block other writers. */
export function activeLocks<L extends { readonly isDeep: boolean; readonly isLapsed: boolean }>(
  entry: LockedEntry<L>,
  ancestors: readonly LockedEntry<L>[],
): L[] {
  return coveringLocks(entry, ancestors).filter(({ isLapsed }) => !isLapsed);
}
