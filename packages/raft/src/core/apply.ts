import { assert, sumOf } from "@holdfast/base";
import { activateThrough, leaveJointWhenDue } from "./configuration.ts";
import { entryBytes, payloadBytes, type Entry } from "./log/entries.ts";
import { emitEvent, type RaftState } from "./state.ts";
import type { LogIndex } from "./types.ts";

/** Returns the next entries for the state machine: committed, durable on this node, and limited in size. */
export function takeApply(state: RaftState): readonly Entry[] {
  const { log, config } = state;
  if (state.isApplyPaused || log.pendingSnapshot !== undefined || !log.isWhole) return [];
  if (state.openFetches.some((fetch) => fetch.peer === undefined)) return [];
  const fromIndex = (log.applying + 1) as LogIndex;
  const toIndex = appliableThrough(state);
  if (fromIndex > toIndex) return [];
  const bytesMax = config.applyBytesMax - state.applyingBytes;
  const entries = log.read({ fromIndex, toIndex, bytesMax });
  if (entries !== undefined) return accept(state, entries);
  const request = {
    ref: state.nextFetchRef++,
    fromIndex,
    toIndex: Math.min(toIndex, log.windowStart - 1) as LogIndex,
    bytesMax,
  };
  state.openFetches.push({ ...request, peer: undefined });
  state.outbox.fetches.push(request);
  return [];
}

function appliableThrough(state: RaftState): LogIndex {
  const { log } = state;
  if (state.config.switches.applyUndurable) return log.committed;
  return Math.min(log.committed, log.durable) as LogIndex;
}

/** Records entries as handed to the state machine. Pauses when the size limit is reached. */
function accept(state: RaftState, entries: readonly Entry[]): readonly Entry[] {
  const last = entries.at(-1);
  if (last === undefined) return [];
  const bytes = sumOf(entries, entryBytes);
  const payload = sumOf(entries, (entry) => payloadBytes(entry.payload));
  state.log.applying = last.index;
  state.openApplies.push({ lastIndex: last.index, bytes, payloadBytes: payload });
  state.applyingBytes += bytes;
  state.isApplyPaused = state.applyingBytes >= state.config.applyBytesMax || last.index < appliableThrough(state);
  return entries;
}

/**
 * Passes entries that were fetched from the log store to the state machine, if they are still the next entries to
 * apply.
 */
export function applyFetched(state: RaftState, entries: readonly Entry[] | "compacted"): void {
  // A snapshot has replaced the log meanwhile.
  if (state.log.pendingSnapshot !== undefined) return;
  if (entries === "compacted") {
    emitEvent(state, {
      kind: "inputDropped",
      reason: `entries after ${state.log.applying} are gone before they were applied`,
    });
    return;
  }
  if (entries[0]?.index !== state.log.applying + 1) return;
  state.outbox.apply.push(...accept(state, entries));
}

/** The state machine has applied all entries up to `index`. */
export function onApplied(state: RaftState, index: LogIndex): void {
  assert(index <= Math.max(state.log.applying, state.log.applied), "the state machine only applies what it was given");
  activateThrough(state, index);
  advanceApplied(state, index);
}

/** Advances the applied index and everything that depends on it. */
export function advanceApplied(state: RaftState, index: LogIndex): void {
  const { log } = state;
  if (index > log.applied) log.applied = index;
  if (log.applying < log.applied) log.applying = log.applied;
  if (index > state.snapshotIndex) state.snapshotIndex = index;
  finishBatches(state);
  if (state.role === "leader" && state.readyTerm !== state.term && log.termAt(log.applied) === state.term) {
    state.readyTerm = state.term;
    emitEvent(state, { kind: "readyToLead", term: state.term });
  }
  leaveJointWhenDue(state);
}

function finishBatches(state: RaftState): void {
  let done = 0;
  for (const batch of state.openApplies) {
    if (batch.lastIndex > state.log.applied) break;
    done++;
    state.applyingBytes -= batch.bytes;
    state.uncommittedBytes = Math.max(0, state.uncommittedBytes - batch.payloadBytes);
  }
  state.openApplies.splice(0, done);
  state.isApplyPaused = state.applyingBytes >= state.config.applyBytesMax;
}
