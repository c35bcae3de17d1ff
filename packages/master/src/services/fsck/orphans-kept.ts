import { listWords } from "@holdfast/base";

/** The facts that determine whether a file might still need the orphaned chunks. */
export interface OrphansView {
  /** See `mayRestoreAgain`. */
  readonly mayRestoreAgain: boolean;
  readonly checkingNodeNames: readonly string[];
  readonly hasUnreadableChunks: boolean;
  /** True if some chunks have a single source left, and repair can still give them another. */
  readonly hasExposedChunks: boolean;
  readonly awayNodeNames: readonly string[];
  readonly machines: readonly {
    readonly name: string;
    readonly isAway: boolean;
    /** The newest file version in the log archives that the machine had before the restore. */
    readonly earlierLabelsVersionId: number | undefined;
  }[];
  /** The id up to which the restore recovered every file version. */
  readonly knownVersionId: number;
}

/**
 * Explains why orphaned chunks must not be deleted yet, and what to do about it. Returns undefined if they may be
 * deleted. If `includeAway` is true, offline machines and nodes are treated as permanently lost.
 */
export function whyOrphansAreKept(view: OrphansView, includeAway: boolean): string | undefined {
  if (view.checkingNodeNames.length > 0) return stillChecking(view.checkingNodeNames);
  if (view.hasUnreadableChunks)
    return "Some files can't be read, and these chunks may contain their data. They are kept for as long as there are such files.";
  if (view.hasExposedChunks)
    return "Some files have no redundancy left, and these chunks may contain their parity. Wait until repair has finished. If the disks are full, delete some files or add a node first.";
  const away = [...view.machines.filter(({ isAway }) => isAway).map(({ name }) => name), ...view.awayNodeNames];
  if (away.length > 0 && !includeAway)
    return `These chunks may belong to files that only an offline machine or node has a record of: ${listWords([...new Set(away)])}. Bring it back online, or add --include-offline if it is permanently lost.`;
  for (const { name, isAway, earlierLabelsVersionId } of view.machines) {
    if (isAway) continue;
    if (earlierLabelsVersionId === undefined)
      return `${name} has not yet reported which files it had recorded before the restore. Try again in a moment.`;
    if (earlierLabelsVersionId > view.knownVersionId)
      return `${name} has records of files that were not restored. To recover them, restore again from the node-1/archive-before-TIME folder on that machine. If you do not need the files, delete that folder, and any node-1/labels folders of an earlier version. See /help/administration/recover-from-a-failure in the web app.`;
  }
  if (view.mayRestoreAgain)
    return "The restore may have skipped changes that need these chunks. If you do not want to restore again, run: holdfast admin confirm-original";
  return undefined;
}

/** Returns the message for a request that must wait until the leader has checked which replicas these nodes have. */
export function stillChecking(nodeNames: readonly string[]): string {
  return `The leader is still checking ${listWords(nodeNames)}. Try again in a moment.`;
}
