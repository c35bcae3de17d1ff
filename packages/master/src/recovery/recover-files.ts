import type { Label } from "@holdfast/proto/machines/v1/machines";
import type { LogIndex, Term } from "@holdfast/raft";
import type { KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import type { ProjectionsStateMachine } from "../application/state-machine.ts";
import { tableRange } from "../application/table-range.ts";
import type { DomainEvent } from "../domain/kernel/events.ts";
import { eventsToReach, newestFeatureLevel } from "../domain/kernel/feature-level.ts";
import { lineageOf } from "../domain/files/entries/lookup.ts";
import { entryTable } from "../domain/files/entries/state.ts";
import { recoveryPosition } from "../domain/cluster/setup/recovery.ts";
import { usageTable } from "../domain/kernel/state.ts";
import { readerOf } from "../domain/store/tables.ts";
import { encodeBatch } from "../event-codec/event-codec.ts";
import { RecoveryTree } from "../recovery-records/recovery-tree.ts";
import { planMoved, planRecovered, planReplaced, type Steps } from "../recovery-records/plan.ts";
import { findDeleted, replayDeletions, replayMoves } from "../recovery-records/replay-changes.ts";

interface State {
  readonly store: KeyValueStore;
  readonly machine: ProjectionsStateMachine;
}

/** What the recovery records added to a backup. A folder that was moved or deleted may count as one. */
export interface RecoveredFiles {
  /** Files that the backup lacked. */
  readonly fileCount: number;
  readonly replacedCount: number;
  readonly movedCount: number;
  readonly deletedCount: number;
  /** Recovery records that could not be read. */
  readonly damagedCount: number;
  /** See `RecoveryTree.knownVersionId`. */
  readonly knownVersionId: number;
}

/** Applies events to a state that has no log yet. */
export function applyWithoutLog(
  { store, machine }: State,
  events: readonly DomainEvent[],
  datedAtMs: number,
): Promise<void> {
  const { appliedIndex, leadTerm, leadSequence, atMs } = readProgress(readerOf(store));
  const index = (appliedIndex + 1) as LogIndex;
  const data = encodeBatch({
    requestId: "",
    actor: "recovery",
    atMs,
    datedAtMs,
    events,
    outcome: new Uint8Array(),
    sequence: leadSequence + 1,
  });
  return machine.apply([{ index, term: leadTerm as Term, data }], index);
}

/**
 * Repeats in the restored state what the recovery records know of the time after it: compactions, moves, new content
 * and deletions. The recovery records are read twice.
 */
export async function recoverFiles(
  state: State,
  records: () => AsyncIterable<Label | undefined>,
  nowMs: number,
): Promise<RecoveredFiles> {
  const tables = readerOf(state.store);
  const tree = new RecoveryTree(tables);
  for await (const record of records()) tree.add(record);
  const absentIds: number[] = [];
  for await (const [[entryId]] of tableRange(state.store, entryTable))
    if (tree.isAbsent(entryId)) absentIds.push(entryId);
  const deletedIds = findDeleted(tables, tree, absentIds, nowMs);

  const idFloor = recoveryPosition({ term: 0, index: state.machine.appliedIndex() }, nowMs).index;
  // The backup may be from before an upgrade, and the recovery records from after it.
  const opening: DomainEvent[] = [
    ...eventsToReach(tables, newestFeatureLevel),
    { kind: "clusterRecovered", idFloor, grantedChunkIds: [] },
  ];
  const open = async (): Promise<void> => {
    if (opening.length === 0) return;
    // Tags and revisions are log indexes, and clients still have those that the lost masters gave after the backup.
    await state.machine.apply([], idFloor as LogIndex);
    await applyWithoutLog(state, opening.splice(0), nowMs);
  };
  const apply = async (events: readonly DomainEvent[]): Promise<void> => {
    await open();
    if (events.length > 0) await applyWithoutLog(state, events, nowMs);
  };
  const applyAll = async <T>(steps: Steps<T>): Promise<T> => {
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done === true) return step.value;
      await apply(step.value);
    }
  };

  // New ids are drawn before their events are applied, so they have to be above the floor by then.
  if (tree.compactions.size + tree.newestRecordPositions.size + tree.changedIds.size > 0) await open();
  for (const moves of Map.groupBy(tree.compactions.values(), ({ compactionId }) => compactionId).values())
    await apply(planMoved(tables, moves));
  const movedCount = await applyAll(replayMoves(tables, tree, deletedIds, nowMs));
  const countFiles = (): number => tables.get(usageTable, [0])?.fileCount ?? 0;
  const fileCountBefore = countFiles();
  let replacedCount = 0;
  for await (const record of newestRecords(records(), tree)) {
    const { state: fate, folders, owner } = tree.locateFile(record);
    const isInBackup = lineageOf(tables, Number(record.entryId)).length > 0;
    if (fate === "deleted") continue;
    if (isInBackup) {
      await apply(planReplaced(tables, record));
      replacedCount++;
    } else if (fate === "alive") {
      await applyAll(planRecovered(tables, record, { folders, owner }));
    }
  }
  const fileCount = countFiles() - fileCountBefore;
  const deletedCount = await applyAll(replayDeletions(tables, tree, deletedIds));
  return {
    fileCount,
    replacedCount,
    movedCount,
    deletedCount,
    damagedCount: tree.damagedCount,
    knownVersionId: tree.knownVersionId(),
  };
}

/**
 * The last recovery record of each file that has newer content than the backup, with the place where compaction left
 * that.
 */
async function* newestRecords(records: AsyncIterable<Label | undefined>, tree: RecoveryTree): AsyncGenerator<Label> {
  let position = 0;
  for await (const record of records) {
    if (record !== undefined && tree.newestRecordPositions.get(record.entryId) === position) {
      const { chunks, offsetBytes } = tree.compactions.get(record.versionId) ?? record;
      yield { ...record, chunks, offsetBytes };
    }
    position++;
  }
}
