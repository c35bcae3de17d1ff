import type { RaftView } from "../core/raft-core.ts";
import type { LogIndex } from "../core/types.ts";
import type { RaftSettings } from "./settings.ts";

/**
 * While a member is receiving a snapshot, the log keeps this many times more entries than usual, because the member
 * will need the entries that follow the snapshot.
 */
const sendingFactor = 4;

/** The input of `compactableIndex`. */
export interface CompactionSituation {
  readonly view: Pick<RaftView, "appliedIndex" | "firstIndex">;
  readonly settings: Pick<RaftSettings, "retainedEntriesMin" | "laggingEntriesMax" | "retainedBytesMax">;
  /** The size of the log on disk. */
  readonly logBytes: number;
  /** All members have the log up to here. */
  readonly everyoneHasIndex: LogIndex;
  /** Whether the state machine supports snapshots. If it does not, entries must be kept until every member has them. */
  readonly hasSnapshots: boolean;
  /** Index of the oldest snapshot that is being sent. Its receiver will need the log after it. */
  readonly sendingIndex: LogIndex | undefined;
  /** See `StateMachine.neededAfterIndex`. */
  readonly neededAfterIndex?: LogIndex | undefined;
  /** See `StateMachine.obsoleteThroughIndex`. */
  readonly obsoleteThroughIndex?: LogIndex | undefined;
}

/**
 * Returns the index up to which the log can be deleted (dissertation §5.1), or undefined if compaction is not
 * worthwhile. Compaction is worthwhile if the log contains obsolete entries, or if it would delete at least half as
 * many entries as the log retains.
 */
export function compactableIndex(situation: CompactionSituation): LogIndex | undefined {
  const { view, settings, obsoleteThroughIndex } = situation;
  if (obsoleteThroughIndex !== undefined && obsoleteThroughIndex >= view.firstIndex) return obsoleteThroughIndex;
  const retained = Math.min(settings.retainedEntriesMin, Math.ceil(fittingEntries(situation) / 2));
  const throughIndex = Math.min(
    view.appliedIndex - retained,
    lastUnneeded(situation),
    situation.neededAfterIndex ?? Infinity,
  );
  if (throughIndex - view.firstIndex + 1 < Math.max(1, retained / 2)) return undefined;
  return throughIndex as LogIndex;
}

/** Returns the index of the last entry that no member still needs. */
function lastUnneeded(situation: CompactionSituation): number {
  const { view, settings, everyoneHasIndex, hasSnapshots, sendingIndex } = situation;
  if (!hasSnapshots) return everyoneHasIndex;
  const lagging = Math.max(settings.laggingEntriesMax, settings.retainedEntriesMin);
  const sending = Math.max(sendingIndex ?? Infinity, view.appliedIndex - sendingFactor * lagging);
  return Math.min(
    sending,
    Math.max(everyoneHasIndex, view.appliedIndex - Math.min(lagging, fittingEntries(situation))),
  );
}

/** Returns how many entries of average size fit into `retainedBytesMax`, or infinity if the whole log fits. */
function fittingEntries({ view, settings, logBytes }: CompactionSituation): number {
  if (logBytes <= settings.retainedBytesMax) return Infinity;
  return Math.ceil(((view.appliedIndex - view.firstIndex + 1) * settings.retainedBytesMax) / logBytes);
}
