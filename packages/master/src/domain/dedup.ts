import { idPart, textPart } from "./codec/key-codec.ts";
import { blob, record, text, uint } from "./codec/value-codec.ts";
import type { EventBatch } from "./events.ts";
import type { EvolveContext } from "./evolve-context.ts";
import { addToCounter, readCounter } from "./state.ts";
import { defineTable, type TableReader, type Tables } from "./tables.ts";

/** Maximum number of stored outcomes. */
export const dedupOutcomesMax = 100_000;
/**
 * While there are fewer, outcomes are kept at least this long, so that a retry within this time gets the first answer.
 */
export const dedupAgeMsMax = 24 * 3_600_000;
/**
 * So many of the newest outcomes are kept whatever their age. Otherwise a jump of the leader's clock could make a retry
 * execute twice.
 */
export const dedupOutcomesMin = 10_000;
/** Maximum number of outcomes deleted for each new one. More than one, so that the table shrinks when it is too large. */
const prunedMax = 4;

/** The outcome of a request. */
export interface DedupRecord {
  readonly index: number;
  readonly atMs: number;
  /** An encoded CommandOutcome. */
  readonly outcome: Uint8Array;
}

/** Outcomes; key: request id. */
export const dedupTable = defineTable({
  name: "dedup",
  tag: 0x10,
  keyParts: [textPart],
  value: record<DedupRecord>({ index: uint, atMs: uint, outcome: blob }),
});

/** Request ids in the order of their arrival; key: a running number. */
export const dedupRingTable = defineTable({
  name: "dedupRing",
  tag: 0x11,
  keyParts: [idPart],
  value: record<{ readonly requestId: string; readonly atMs: number }>({ requestId: text, atMs: uint }),
});

/** The stored outcome of a request, if it was not deleted yet. */
export function findOutcome(tables: TableReader, requestId: string): DedupRecord | undefined {
  return tables.get(dedupTable, [requestId]);
}

/** Stores the outcomes of a batch for retries, and deletes the oldest ones. */
export function evolveDedup(tables: Tables, batch: EventBatch, context: EvolveContext): void {
  if (batch.requestId === "") return;
  const { atMs } = batch;
  const kept = [batch, ...(batch.furtherOutcomes ?? [])];
  let next = readCounter(tables, "dedup:next");
  for (const { requestId, outcome } of kept) {
    tables.set(dedupTable, [requestId], { index: context.index, atMs, outcome });
    tables.set(dedupRingTable, [next++], { requestId, atMs });
  }
  addToCounter(tables, "dedup:next", kept.length);
  prune(tables, next, atMs, prunedMax * kept.length);
}

function prune(tables: Tables, next: number, atMs: number, countMax: number): void {
  const first = readCounter(tables, "dedup:first");
  let at = first;
  while (at < next && at - first < countMax) {
    const oldest = tables.get(dedupRingTable, [at]);
    const isOld = oldest !== undefined && next - at > dedupOutcomesMin && oldest.atMs + dedupAgeMsMax < atMs;
    if (oldest !== undefined && !isOld && next - at <= dedupOutcomesMax) break;
    if (oldest !== undefined) tables.delete(dedupTable, [oldest.requestId]);
    tables.delete(dedupRingTable, [at]);
    at += 1;
  }
  if (at > first) addToCounter(tables, "dedup:first", at - first);
}
