import { dayMs } from "@holdfast/base";
import { idPart, textPart } from "../store/key-codec.ts";
import { blob, later, optionalText, record, text, uint } from "../store/value-codec.ts";
import type { EventBatch } from "./events.ts";
import type { EvolveContext } from "./evolve-context.ts";
import { addToCounter, readCounter } from "./state.ts";
import { defineTable, type TableReader, type Tables } from "../store/tables.ts";

/** The maximum number of stored outcomes. The table can exceed it by the outcomes of one batch. */
export const dedupOutcomesMax = 100_000;
/**
 * Outcomes are kept at least this long, unless there are more than `dedupOutcomesMax`. A retry within this time gets
 * the same answer as the first request.
 */
export const dedupAgeMsMax = dayMs;
/**
 * The minimum number of outcomes that are kept, however old they are. Without this minimum, a jump of the leader's
 * clock could expire all outcomes, and a retried command would then run twice.
 */
export const dedupOutcomesMin = 10_000;
/**
 * The maximum number of old outcomes that are deleted for each new outcome. It is greater than 1, so that an oversized
 * table shrinks.
 */
const prunedMax = 4;

/** The outcome of a request. */
export interface DedupRecord {
  readonly index: number;
  readonly atMs: number;
  /** An encoded CommandOutcome. */
  readonly outcome: Uint8Array;
}

/** The outcomes of recent requests, by request id. */
export const dedupTable = defineTable({
  name: "dedup",
  tag: 0x10,
  keyParts: [textPart],
  value: record<DedupRecord>({ index: uint, atMs: uint, outcome: blob }),
});

interface RingRecord {
  readonly requestId: string;
  readonly atMs: number;
  /**
   * The ids of the other requests in the same batch, separated by spaces. These requests take the sequence numbers that
   * immediately follow this row's number.
   */
  readonly furtherIds?: string | undefined;
}

/** Request ids in the order in which they arrived. The key is a sequence number. */
export const dedupRingTable = defineTable({
  name: "dedupRing",
  tag: 0x11,
  keyParts: [idPart],
  value: record<RingRecord>({ requestId: text, atMs: uint, furtherIds: later(optionalText) }),
});

/** Returns the stored outcome of a request, or undefined if there is none. */
export function findOutcome(tables: TableReader, requestId: string): DedupRecord | undefined {
  return tables.get(dedupTable, [requestId]);
}

/** Stores the outcomes of a batch for retries, and deletes the oldest ones. */
export function evolveDedup(tables: Tables, batch: EventBatch, context: EvolveContext): void {
  if (batch.requestId === "") return;
  const { atMs } = batch;
  const further = batch.furtherOutcomes ?? [];
  const outcomes = [batch, ...further];
  for (const { requestId, outcome } of outcomes)
    tables.set(dedupTable, [requestId], { index: context.index, atMs, outcome });
  const start = readCounter(tables, "dedup:next");
  const furtherIds = further.length === 0 ? undefined : further.map(({ requestId }) => requestId).join(" ");
  tables.set(dedupRingTable, [start], { requestId: batch.requestId, atMs, furtherIds });
  addToCounter(tables, "dedup:next", outcomes.length);
  prune(tables, start + outcomes.length, atMs, prunedMax * outcomes.length);
}

/**
 * Deletes about `countMax` of the oldest outcomes, if they have expired or the table is too large. `next` is the next
 * sequence number.
 */
function prune(tables: Tables, next: number, atMs: number, countMax: number): void {
  const first = readCounter(tables, "dedup:first");
  let at = first;
  while (at < next && at - first < countMax) {
    const oldest = tables.get(dedupRingTable, [at]);
    const furtherIds = oldest?.furtherIds?.split(" ") ?? [];
    // The requests of a row are deleted together, so the newest of them determines whether the row can be deleted.
    const keptCount = next - at - furtherIds.length;
    const isOld = oldest !== undefined && keptCount > dedupOutcomesMin && oldest.atMs + dedupAgeMsMax < atMs;
    if (oldest !== undefined && !isOld && keptCount <= dedupOutcomesMax) break;
    if (oldest !== undefined) tables.delete(dedupTable, [oldest.requestId]);
    for (const requestId of furtherIds) tables.delete(dedupTable, [requestId]);
    tables.delete(dedupRingTable, [at]);
    at += 1 + furtherIds.length;
  }
  if (at > first) addToCounter(tables, "dedup:first", at - first);
}
