import { must } from "@holdfast/base";
import { rulesOfEvent } from "@holdfast/domain";
import { dateOf, type DomainEvent } from "@holdfast/domain/kernel";
import { defineTable, idPart, listOf, nested, record, text, uint, type TableReader } from "@holdfast/domain/store";
import type { Projection } from "../application/state-machine.ts";

/** The maximum number of batches in the event log. Older batches remain in the archive of the Raft log. */
export const listedBatchesMax = 10_000;
/** The maximum number of events that are listed for one batch. Additional events are only counted. */
const itemsMax = 64;

/** A batch as it appears in the event log that administrators read. */
export interface ListedBatch {
  readonly index: number;
  readonly atMs: number;
  readonly actor: string;
  readonly items: readonly ListedEvent[];
  /**
   * For each item, the id of the drill that the item is about or was caused by, or 0 if there is none. The list is
   * empty if no item involves a drill.
   */
  readonly drillIds: readonly number[];
}

/** A readable description of an event. It contains no secrets. */
export interface ListedEvent {
  /** The type of the event, such as "NodeDown" or "FileCreated". */
  readonly type: string;
  readonly summary: string;
}

/** The latest batches. The key is a running number, so that the oldest row can be deleted without a range read. */
export const eventLogTable = defineTable({
  name: "eventLog",
  tag: 0x60,
  keyParts: [idPart],
  value: record<ListedBatch>({
    index: uint,
    atMs: uint,
    actor: text,
    items: listOf(nested<ListedEvent>({ type: text, summary: text })),
    drillIds: listOf(uint),
  }),
});

/** The single row of this table holds the next running number. */
export const eventLogCursorTable = defineTable({
  name: "eventLogCursor",
  tag: 0x61,
  keyParts: [],
  value: record<{ readonly next: number }>({ next: uint }),
});

/** Adds a readable description of each batch to the event log, and deletes the oldest batch once the log is full. */
export const eventLogProjection: Projection = (tables, { index, batch }) => {
  if (batch.events.length === 0) return;
  const next = tables.get(eventLogCursorTable, [])?.next ?? 0;
  const items = batch.events
    .slice(0, itemsMax)
    .map((event) => ({ type: typeName(event.kind), summary: rulesOfEvent(event).describe(event, tables) }));
  const more = batch.events.length - items.length;
  if (more > 0) items.push({ type: "More", summary: `and ${more} more events` });
  const allDrillIds = batch.events.slice(0, itemsMax).map((event) => drillOf(event));
  const drillIds = allDrillIds.some((drillId) => drillId !== 0) ? allDrillIds : [];
  tables.set(eventLogTable, [next], { index, atMs: dateOf(batch), actor: batch.actor, items, drillIds });
  tables.set(eventLogCursorTable, [], { next: next + 1 });
  if (next >= listedBatchesMax) tables.delete(eventLogTable, [next - listedBatchesMax]);
};

/**
 * Returns a page of batches, newest first. The page starts before `beforeIndex`, or at the latest batch if
 * `beforeIndex` is 0. It ends as soon as it has `eventsMin` events, but a batch is never split.
 */
export function listBatches(
  tables: TableReader,
  page: { readonly beforeIndex: number; readonly eventsMin: number },
): readonly ListedBatch[] {
  const end = tables.get(eventLogCursorTable, [])?.next ?? 0;
  const start = Math.max(0, end - listedBatchesMax);
  const batchAt = (number: number) =>
    must(tables.get(eventLogTable, [number]), "every number of the ring has its batch");
  let number = page.beforeIndex === 0 ? end : firstRowFrom(page.beforeIndex, { start, end }, batchAt);
  const batches: ListedBatch[] = [];
  let events = 0;
  while (number > start && events < page.eventsMin) {
    number -= 1;
    const batch = batchAt(number);
    batches.push(batch);
    events += batch.items.length;
  }
  return batches;
}

/**
 * Searches a ring buffer for the first row whose log index is at least `index`. Returns that row's number, or `end` if
 * there is no such row.
 */
export function firstRowFrom(
  index: number,
  { start: low, end: high }: { readonly start: number; readonly end: number },
  rowAt: (number: number) => { readonly index: number } | undefined,
): number {
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if ((rowAt(middle)?.index ?? 0) < index) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns the id of the drill that an event is about or was caused by, or 0 if no drill is involved. */
export function drillOf(event: DomainEvent): number {
  return "drillId" in event ? event.drillId : 0;
}

/** Returns the displayed type of an event, such as "NodeDown" for the kind "nodeDown". */
export function typeName(kind: string): string {
  return kind.slice(0, 1).toUpperCase() + kind.slice(1);
}
