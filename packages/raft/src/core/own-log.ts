import { sumOf } from "@holdfast/base";
import { payloadBytes, type Entry, type Payload } from "./log/entries.ts";
import { header, sendAfterPersist, type RaftState } from "./state.ts";
import type { LogIndex } from "./types.ts";

/**
 * Whether another `addedBytes` fit within the limit on uncommitted data. Empty payloads always fit, and a payload of
 * any size fits if nothing is uncommitted.
 */
export function fitsUncommitted(state: RaftState, uncommittedBytes: number, addedBytes: number): boolean {
  return (
    uncommittedBytes === 0 || addedBytes === 0 || uncommittedBytes + addedBytes <= state.config.uncommittedBytesMax
  );
}

/**
 * Appends entries to the leader's own log. As on a follower, they are acknowledged once they are durable. Returns false
 * if there is too much uncommitted data.
 */
export function appendOwn(state: RaftState, payloads: readonly Payload[]): boolean {
  const bytes = sumOf(payloads, payloadBytes);
  if (!fitsUncommitted(state, state.uncommittedBytes, bytes)) return false;
  state.uncommittedBytes += bytes;
  const first = state.log.lastIndex + 1;
  const entries = payloads.map((payload, offset): Entry => ({
    term: state.term,
    index: (first + offset) as LogIndex,
    payload,
  }));
  state.log.write(entries);
  sendAfterPersist(state, {
    ...header(state, state.config.id),
    kind: "appendResponse",
    index: state.log.lastIndex,
  });
  return true;
}
