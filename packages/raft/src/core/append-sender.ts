import { sumOf } from "@holdfast/base";
import { payloadBytes, type Entry, type Membership } from "./log/entries.ts";
import type { Progress } from "./progress.ts";
import { header, send, type RaftState } from "./state.ts";
import type { LogIndex, PeerId } from "./types.ts";

/** Sends each member its missing entries. A member that is up to date receives only the commit index. */
export function broadcastAppend(state: RaftState): void {
  for (const id of state.peerIds) if (id !== state.config.id) sendAppend(state, id);
}

/** Sends an append, which may be empty. Returns false if the follower must wait. */
export function sendAppend(state: RaftState, to: PeerId): boolean {
  return trySend(state, to, true);
}

/** Sends appends with entries until the follower's window is full. */
export function sendAllAppends(state: RaftState, to: PeerId): void {
  while (trySend(state, to, false));
}

/** Sends an append unless there are no entries for the follower. */
export function sendAppendWithEntries(state: RaftState, to: PeerId): boolean {
  return trySend(state, to, false);
}

/** Sends entries that were fetched from the log store, if the follower still needs them. */
export function sendFetched(state: RaftState, to: PeerId, fetched: FetchedEntries): void {
  const progress = state.progress.get(to);
  if (state.role !== "leader" || progress === undefined || progress.fetchRef !== fetched.ref) return;
  progress.fetchRef = 0;
  // The follower may have advanced meanwhile and need other entries.
  const isStillWanted = fetched.fromIndex === progress.next;
  if (fetched.entries === "compacted" && isStillWanted) {
    sendSnapshot(state, to, progress);
    return;
  }
  const isUsable = isStillWanted && !progress.isPaused;
  if (fetched.entries === "compacted" || !isUsable || fetched.entries[0]?.index !== progress.next) {
    sendAppend(state, to);
    return;
  }
  sendEntries(state, { to, progress, entries: fetched.entries });
  sendAllAppends(state, to);
}

/** Entries fetched from the log store. */
export interface FetchedEntries {
  readonly ref: number;
  /** First requested index. */
  readonly fromIndex: LogIndex;
  readonly entries: readonly Entry[] | "compacted";
}

function trySend(state: RaftState, to: PeerId, evenIfEmpty: boolean): boolean {
  const progress = state.progress.get(to);
  if (progress === undefined || progress.isPaused) return false;
  if (state.log.termAt((progress.next - 1) as LogIndex) === undefined) return sendSnapshot(state, to, progress);
  const entries = readOrFetch(state, to, progress);
  if (entries === "fetching") return false;
  if (entries.length === 0 && !evenIfEmpty) return false;
  sendEntries(state, { to, progress, entries });
  return true;
}

/**
 * Returns the next entries for a follower, or requests them from the log store if they are not in memory. No entries
 * are returned while the follower's window is full. The resulting empty append is still useful, because the response
 * shows whether earlier appends were lost.
 */
function readOrFetch(state: RaftState, to: PeerId, progress: Progress): readonly Entry[] | "fetching" {
  if (progress.state === "replicate" && progress.inflights.isFull) return [];
  const { log, config } = state;
  const range = { fromIndex: progress.next, toIndex: log.lastIndex, bytesMax: config.appendBytesMax };
  const entries = log.read(range);
  if (entries !== undefined) return entries;
  const ref = state.nextFetchRef++;
  progress.fetchRef = ref;
  const request = { ref, ...range, toIndex: (log.windowStart - 1) as LogIndex };
  state.openFetches.push({ ...request, peer: to });
  state.outbox.fetches.push(request);
  return "fetching";
}

function sendEntries(state: RaftState, append: { to: PeerId; progress: Progress; entries: readonly Entry[] }): void {
  const { to, progress, entries } = append;
  const { log } = state;
  const index = (progress.next - 1) as LogIndex;
  const term = log.termAt(index);
  if (term === undefined) return;
  const commit = log.committed;
  send(state, { ...header(state, to), kind: "appendRequest", previous: { term, index }, entries, commit });
  const bytes = sumOf(entries, (entry) => payloadBytes(entry.payload));
  progress.sentEntries({ count: entries.length, bytes });
  progress.sentCommit = commit;
}

/**
 * Sends a snapshot to a follower that needs compacted entries or has no configuration yet. An inactive member gets the
 * snapshot only after it responds again.
 */
export function sendSnapshot(state: RaftState, to: PeerId, progress: Progress): boolean {
  const index = state.snapshotIndex;
  if (!progress.isActive || index <= progress.match) return false;
  const term = state.log.termAt(index);
  const membership = membershipAt(state, index);
  if (index === 0 || term === undefined || membership === undefined) return false;
  progress.becomeSnapshot(index);
  send(state, { ...header(state, to), kind: "snapshotRequest", snapshot: { index, term, membership } });
  return true;
}

/**
 * Returns the configuration that was active when `index` was applied. Returns undefined if that index has been
 * compacted or has not been applied yet.
 */
export function membershipAt(state: RaftState, index: LogIndex): Membership | undefined {
  if (index < state.log.start.index || index > Math.max(state.log.applied, state.snapshotIndex)) return undefined;
  return state.membershipHistory.findLast((at) => at.index <= index)?.membership;
}
