import { taskActors, type RecoveredCounts, type SuspensionReason } from "@holdfast/base";
import { encodeBatch } from "@holdfast/domain";
import type { LogPosition } from "@holdfast/domain/accounts";
import { lastIssuedId, listMachines, recoveryPosition, type MachineRow } from "@holdfast/domain/cluster";
import { clusterUsageOf, eventsToReach, newestFeatureLevel, type DomainEvent } from "@holdfast/domain/kernel";
import { readerOf, type TableReader } from "@holdfast/domain/store";
import { entryTable } from "@holdfast/domain/tree";
import type { Label } from "@holdfast/proto/machines/v1/machines";
import type { LogIndex, Term } from "@holdfast/raft";
import type { KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import type { ProjectionsStateMachine } from "../application/state-machine.ts";
import { tableRange } from "../indexes/table-range.ts";
import { planMoved, type Step, type Steps } from "../recovery-records/plan.ts";
import { positionOf } from "../recovery-records/recorded-state.ts";
import { RecoveryTree } from "../recovery-records/recovery-tree.ts";
import { replayAccounts, replaySharing } from "../recovery-records/replay-access.ts";
import { replayBucketSettings, replayMarkers } from "../recovery-records/replay-buckets.ts";
import { findDeleted, replayDeletions, replayMoves, replayNewFolders } from "../recovery-records/replay-changes.ts";
import { replayCluster, replayStorageClasses } from "../recovery-records/replay-cluster.ts";
import { replayFile, type RecordedFile } from "../recovery-records/replay-files.ts";

interface State {
  readonly store: KeyValueStore;
  readonly machine: ProjectionsStateMachine;
}

/** The outcome of applying the recovery records to a backup. */
export interface RecoveredFiles extends RecoveredCounts {
  /** See `RecoveryTree.knownVersionId`. */
  readonly knownVersionId: number;
}

/** Describes how complete a restore's information about accounts, credentials and shares is. */
export interface RecoveredAccess {
  /**
   * The position up to which access changes are known. It includes `atMs` if it comes from the recovery records instead
   * of the backup.
   */
  readonly position: LogPosition & { readonly atMs?: number };
  /** The reason why the restore may have lost revocations, or undefined if the recovery records show no such reason. */
  readonly flaw: SuspensionReason | undefined;
  /** The machines that belonged to the cluster at `position`. */
  readonly machines: readonly MachineRow[];
}

/** Applies events directly to the tables of a restored master, which has no log yet. */
export function applyWithoutLog(
  { store, machine }: State,
  events: readonly DomainEvent[],
  datedAtMs: number,
): Promise<void> {
  const { appliedIndex, leadTerm, leadSequence, atMs } = readProgress(readerOf(store));
  const index = (appliedIndex + 1) as LogIndex;
  const data = encodeBatch({
    requestId: "",
    actor: taskActors.recovery,
    atMs,
    datedAtMs,
    events,
    outcome: new Uint8Array(),
    sequence: leadSequence + 1,
  });
  return machine.apply([{ index, term: leadTerm as Term, data }], index);
}

/**
 * Brings the restored state up to date by replaying the changes made since the backup. The changes come from the
 * recovery records, which are read twice. They cover access changes, compactions, moves, new files and versions, locks,
 * delete markers and deletions.
 */
export async function recoverFiles(
  state: State,
  records: () => AsyncIterable<Label | undefined>,
  nowMs: number,
): Promise<RecoveredFiles & { readonly access: RecoveredAccess }> {
  const { store } = state;
  const tables = readerOf(store);
  const tree = new RecoveryTree(tables);
  await tree.read(records());
  const { rows, flaw } = tree;
  const access = {
    position: rows?.position ?? positionOf(tables),
    flaw,
    machines: listMachines(rows?.tables ?? tables),
  };
  const absentIds: number[] = [];
  if (tree.listsAllEntries())
    for await (const [[entryId]] of tableRange(store, entryTable)) if (tree.isAbsent(entryId)) absentIds.push(entryId);

  const { open, applyAll } = stepRunner(state, nowMs);
  // The replay allocates new ids before it applies their events, so the id counters must be raised above the id floor
  // first.
  if (tree.hasChanges()) await open();
  if (rows !== undefined) {
    await applyAll(replayAccounts(store, rows));
    await applyAll(replayCluster(tables, rows));
  }
  const deletedIds = findDeleted(tables, tree, absentIds, nowMs);
  const replay = { tables, tree, deletedIds };
  await applyAll(replayCompactions(tables, tree));
  const movedCount = await applyAll(replayMoves(tables, tree, deletedIds, nowMs));
  await applyAll(replayNewFolders(replay));
  if (rows !== undefined) await applyAll(replayBucketSettings(store, rows));
  const countFiles = (): number => clusterUsageOf(tables).fileCount;
  const fileCountBefore = countFiles();
  let replacedCount = 0;
  for await (const file of changedFiles(records(), tree)) if (await applyAll(replayFile(replay, file))) replacedCount++;
  const fileCount = countFiles() - fileCountBefore;
  const deletedCount = await applyAll(replayDeletions(tables, tree, deletedIds));
  if (rows !== undefined) {
    await applyAll(replayMarkers(tables, tree, rows));
    await applyAll(replaySharing(store, rows));
    await applyAll(replayStorageClasses(tables, rows));
  }
  const { damagedCount } = tree;
  const knownVersionId = tree.knownVersionId();
  return { fileCount, replacedCount, movedCount, deletedCount, damagedCount, knownVersionId, access };
}

/**
 * Returns two functions. `applyAll` applies a sequence of steps to the tables. `open` prepares the tables before the
 * first step: it raises the feature level and skips all ids that the lost masters may have issued. Only its first call
 * has an effect.
 */
function stepRunner(state: State, nowMs: number) {
  const index = Math.max(state.machine.appliedIndex(), lastIssuedId(readerOf(state.store)));
  const idFloor = recoveryPosition({ term: 0, index }, nowMs).index;
  // The backup may have been made before an upgrade and the recovery records written after it, so the feature level is
  // raised first.
  const opening: DomainEvent[] = [
    ...eventsToReach(readerOf(state.store), newestFeatureLevel),
    { kind: "clusterRecovered", idFloor, grantedChunkIds: [] },
  ];
  const open = async (): Promise<void> => {
    if (opening.length === 0) return;
    // The log index skips ahead too. ETags and revisions are log indexes, and clients still hold the indexes that the
    // lost masters issued after the backup.
    await state.machine.apply([], idFloor as LogIndex);
    await applyWithoutLog(state, opening.splice(0), nowMs);
  };
  const applyAll = async <T>(steps: Steps<T> | AsyncGenerator<Step, T>): Promise<T> => {
    for (let next = await steps.next(); ; next = await steps.next()) {
      if (next.done === true) return next.value;
      const { events, datedAtMs } = "events" in next.value ? next.value : { events: next.value, datedAtMs: nowMs };
      if (events.length === 0) continue;
      await open();
      await applyWithoutLog(state, events, datedAtMs);
    }
  };
  return { open, applyAll };
}

function* replayCompactions(tables: TableReader, tree: RecoveryTree): Steps<void> {
  for (const moves of Map.groupBy(tree.compactions.values(), ({ compactionId }) => compactionId).values())
    yield planMoved(tables, moves);
}

/** Yields the last recovery records of each file that differs from the backup, updated for later compactions. */
async function* changedFiles(
  records: AsyncIterable<Label | undefined>,
  tree: RecoveryTree,
): AsyncGenerator<RecordedFile> {
  const unfinished = new Map<bigint, RecordedFile>();
  let position = -1;
  for await (const record of records) {
    position++;
    const lastPosition = record && tree.lastRecordPositions.get(record.entryId);
    if (record === undefined || lastPosition === undefined || record.versionId === 0n) continue;
    const recorded: RecordedFile = unfinished.get(record.entryId) ?? { olderVersions: new Map() };
    const { chunks, offsetBytes, inlineContent } = tree.compactions.get(record.versionId) ?? record;
    const moved = { ...record, chunks, offsetBytes, inlineContent };
    if (record.isOlderVersion) recorded.olderVersions.set(record.versionId, moved);
    else recorded.file = moved;
    if (position < lastPosition) unfinished.set(record.entryId, recorded);
    else {
      unfinished.delete(record.entryId);
      yield recorded;
    }
  }
}
