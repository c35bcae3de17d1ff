import type { Label } from "@holdfast/proto/machines/v1/machines";
import type { LogIndex, Term } from "@holdfast/raft";
import type { KeyValueStore } from "@holdfast/runtime";
import { readProgress } from "../application/fold-entry.ts";
import type { ProjectionsStateMachine } from "../application/state-machine.ts";
import type { DomainEvent } from "../domain/events.ts";
import { eventsToReach, newestFeatureLevel } from "../domain/feature-level.ts";
import { recoveryPosition } from "../domain/recovery.ts";
import { readCounter, usageTable } from "../domain/state.ts";
import { readerOf } from "../domain/tables.ts";
import { encodeBatch } from "../event-codec/event-codec.ts";
import { planMoved, planRecovered } from "../labels/plan.ts";

interface State {
  readonly store: KeyValueStore;
  readonly machine: ProjectionsStateMachine;
}

export interface RecoveredFiles {
  readonly fileCount: number;
  /** Records of labels that could not be read. */
  readonly damagedCount: number;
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
 * Repeats the compactions since the restored state, and adds the newest version of every labelled file that is newer than
 * it. The labels are read twice.
 */
export async function recoverFiles(
  state: State,
  labels: () => AsyncIterable<Label | undefined>,
  nowMs: number,
): Promise<RecoveredFiles> {
  const tables = readerOf(state.store);
  const countFiles = (): number => tables.get(usageTable, [0])?.fileCount ?? 0;
  const before = { fileCount: countFiles(), versionId: readCounter(tables, "id:version") };
  const newestByEntry = new Map<bigint, bigint>();
  const moveByVersion = new Map<bigint, Label>();
  let damagedCount = 0;
  for await (const label of labels()) {
    if (label === undefined) damagedCount++;
    else if (label.compactionId > before.versionId) moveByVersion.set(label.versionId, label);
    else if (label.compactionId === 0n && label.versionId > before.versionId)
      newestByEntry.set(label.entryId, label.versionId);
  }
  if (newestByEntry.size + moveByVersion.size === 0) return { fileCount: 0, damagedCount };
  const idFloor = recoveryPosition({ term: 0, index: state.machine.appliedIndex() }, nowMs).index;
  // The backup may be from before an upgrade, and the labels from after it.
  const raised = eventsToReach(tables, newestFeatureLevel);
  await applyWithoutLog(state, [...raised, { kind: "clusterRecovered", idFloor, grantedChunkIds: [] }], nowMs);
  for (const moves of Map.groupBy(moveByVersion.values(), ({ compactionId }) => compactionId).values())
    await applyWithoutLog(state, planMoved(tables, moves), nowMs);
  for await (const label of labels()) {
    if (label === undefined || newestByEntry.get(label.entryId) !== label.versionId) continue;
    newestByEntry.delete(label.entryId);
    const { chunks, offsetBytes } = moveByVersion.get(label.versionId) ?? label;
    for (const events of planRecovered(tables, { ...label, chunks, offsetBytes }))
      await applyWithoutLog(state, events, nowMs);
  }
  return { fileCount: countFiles() - before.fileCount, damagedCount };
}
