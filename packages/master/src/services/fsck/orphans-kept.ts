import { listWords } from "@holdfast/base";

/** What decides whether a file may still need the chunks that nothing holds. */
export interface OrphansView {
  readonly checkingNodeNames: readonly string[];
  readonly hasUnreadableChunks: boolean;
  readonly awayNodeNames: readonly string[];
  readonly machines: readonly {
    readonly name: string;
    readonly isAway: boolean;
    /** See `MachineCondition.earlierLabelsVersionId`. */
    readonly earlierLabelsVersionId: number | undefined;
  }[];
  /** See `ClusterRecovered.knownVersionId`. */
  readonly knownVersionId: number;
}

/**
 * Returns why orphans must not be freed now and what to do about it. As in the status message, the text is empty if
 * they may be freed. With `includeAway`, offline machines and nodes are treated as lost.
 */
export function whyOrphansAreKept(view: OrphansView, includeAway: boolean): string {
  if (view.checkingNodeNames.length > 0) return stillChecking(view.checkingNodeNames);
  if (view.hasUnreadableChunks)
    return "Some files can't be read, and their content may be among these chunks. Give up those files first.";
  const away = [...view.machines.filter(({ isAway }) => isAway).map(({ name }) => name), ...view.awayNodeNames];
  if (away.length > 0 && !includeAway)
    return `What is away may know the files of these chunks: ${listWords([...new Set(away)])}. Bring it back, or add --include-away if it is lost permanently.`;
  for (const { name, isAway, earlierLabelsVersionId } of view.machines) {
    if (isAway) continue;
    if (earlierLabelsVersionId === undefined)
      return `${name} has not said yet which files it knew before the restore. Try again in a moment.`;
    if (earlierLabelsVersionId > view.knownVersionId)
      return `${name} knows files that the restore lacks. Restore again with its node-1/labels-before-TIME, or delete these folders there to do without them (docs/administration/recover-from-a-failure.md).`;
  }
  return "";
}

/** The refusal while nodes are being compared or searched. */
export function stillChecking(nodeNames: readonly string[]): string {
  return `The leader is still checking ${listWords(nodeNames)}. Try again in a moment.`;
}
