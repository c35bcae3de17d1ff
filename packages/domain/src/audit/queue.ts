/** The lines of the audit log that are waiting to be written to its folder. */
import { encodeUtf8, must, type AuditLine } from "@holdfast/base";
import type { AuditGap } from "@holdfast/proto/events/v1/audit";
import type { PlainOf } from "@holdfast/proto/plain";
import { dateOf, type BatchTime } from "../kernel/evolve-context.ts";
import { batchCostMax } from "../kernel/feature.ts";
import { clusterEpoch } from "../kernel/state.ts";
import { idPart, textPart } from "../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../store/tables.ts";
import { blob, listOf, nested, record, text, uint } from "../store/value-codec.ts";

/** Reads and failed sign-ins are dropped while the queue has this many lines. */
export const readLinesMax = 500_000;
/** Changes are dropped only when the queue has this many lines. */
export const linesMax = 2 * readLinesMax;
/** The most lines that one source may have in the queue. */
export const sourceLinesMax = readLinesMax / 10;
/** A block ends when it has this many characters. */
const blockLengthMax = 16_384;

type Gap = PlainOf<AuditGap>;

/** Positions count the lines of all epochs. The lines from `position` up to `endPosition` are waiting. */
export interface Queue {
  /** The oldest line that still has a row. The rows before `position` are waiting to be deleted. */
  readonly storedPosition: number;
  readonly position: number;
  readonly endPosition: number;
  /** The epoch and the `seq` of the newest line. */
  readonly epoch: number;
  readonly lastSeq: number;
  /** The dropped actions that have no `audit.gap` line yet. */
  readonly openGap: Gap;
  /** The dropped actions since an administrator last dismissed the warning. */
  readonly missed: Gap;
  /** The number of consecutive failed attempts to write a file, the last error, and the leader time of the next one. */
  readonly failureCount: number;
  readonly lastError: string;
  readonly retryAtMs: number;
}

const gapField = nested<Gap>({ count: uint, fromMs: uint, toMs: uint });

/** The value of a gap that has no actions. */
export const noGap: Gap = { count: 0, fromMs: 0, toMs: 0 };

/** The fields of a queue whose last attempt did not fail. */
export const withoutFailure = { failureCount: 0, lastError: "", retryAtMs: 0 } as const;

/** The state of the queue. The table has one row, or none if the log has never been on. */
const queueTable = defineTable({
  name: "auditQueue",
  tag: 0xe6,
  keyParts: [],
  value: record<Queue>({
    storedPosition: uint,
    position: uint,
    endPosition: uint,
    epoch: uint,
    lastSeq: uint,
    openGap: gapField,
    missed: gapField,
    failureCount: uint,
    lastError: text,
    retryAtMs: uint,
  }),
});

const emptyQueue: Queue = {
  storedPosition: 0,
  position: 0,
  endPosition: 0,
  epoch: 0,
  lastSeq: 0,
  openGap: noGap,
  missed: noGap,
  ...withoutFailure,
};

interface SourceCount {
  readonly source: string;
  readonly count: number;
}

/** Consecutive lines of one event. Reads share a row, because a row for each would cost more than the download. */
interface Block {
  readonly epoch: number;
  readonly firstSeq: number;
  readonly firstAtMs: number;
  readonly lineCount: number;
  /** The leader time at which the lines were added. */
  readonly queuedAtMs: number;
  readonly sources: readonly SourceCount[];
  readonly text: Uint8Array;
}

/** The lines in the queue; key: the position of the block's first line. */
const blockTable = defineTable({
  name: "auditBlock",
  tag: 0xe7,
  keyParts: [idPart],
  value: record<Block>({
    epoch: uint,
    firstSeq: uint,
    firstAtMs: uint,
    lineCount: uint,
    queuedAtMs: uint,
    sources: listOf(nested<SourceCount>({ source: text, count: uint })),
    text: blob,
  }),
});

/** The number of lines that each source has in the queue; key: `NewLine.source`. */
const sourceTable = defineTable({
  name: "auditSource",
  tag: 0xe8,
  keyParts: [textPart],
  value: record<{ readonly count: number }>({ count: uint }),
});

/** Returns the state of the queue. */
export function readQueue(tables: TableReader): Queue {
  return tables.get(queueTable, []) ?? emptyQueue;
}

/** Changes some fields of the queue. */
export function changeQueue(tables: Tables, change: Partial<Queue>): void {
  tables.set(queueTable, [], { ...readQueue(tables), ...change });
}

/** Returns the block that begins at a position. */
export function blockAt(tables: TableReader, position: number): Block {
  return must(tables.get(blockTable, [position]), "the queue has a block at each position that it names");
}

/** Whether a position is between two blocks, or at the end of the queue. */
export function isBlockBoundary(tables: TableReader, position: number): boolean {
  return position === readQueue(tables).endPosition || tables.get(blockTable, [position]) !== undefined;
}

/** A line that has no number yet. */
export interface NewLine {
  readonly atMs: number;
  readonly fields: Omit<AuditLine, "seq" | "at">;
  /** For a read or a failed sign-in, the party whose share of the queue it uses. */
  readonly source?: string;
}

/** Adds lines to the queue, and counts those for which it has no room as a gap. */
export function appendLines(tables: Tables, lines: readonly NewLine[], time: BatchTime): void {
  const { position, endPosition } = readQueue(tables);
  const counts = new Map<string, number>();
  const admitted: NewLine[] = [];
  for (const line of lines) {
    const { source, atMs } = line;
    const waitingCount = endPosition - position + admitted.length;
    const ownCount = source === undefined ? 0 : (counts.get(source) ?? tables.get(sourceTable, [source])?.count ?? 0);
    if (waitingCount >= (source === undefined ? linesMax : readLinesMax) || ownCount >= sourceLinesMax) {
      noteGap(tables, { count: 1, fromMs: atMs, toMs: atMs });
      continue;
    }
    admitted.push(line);
    if (source !== undefined) counts.set(source, ownCount + 1);
  }
  for (const [source, count] of counts) tables.set(sourceTable, [source], { count });
  storeLines(tables, admitted, time);
}

/** Adds lines even if the queue is full. Use it only for the rare lines that describe the log itself. */
export function storeLines(tables: Tables, lines: readonly NewLine[], { atMs: queuedAtMs }: BatchTime): void {
  const epoch = clusterEpoch(tables);
  for (let next = 0; next < lines.length;) {
    const queue = readQueue(tables);
    const firstSeq = queue.epoch === epoch ? queue.lastSeq + 1 : 1;
    const firstAtMs = lines[next]?.atMs ?? 0;
    const counts = new Map<string, number>();
    let [joined, lineCount] = ["", 0];
    for (let line = lines[next]; line !== undefined && joined.length < blockLengthMax; line = lines[++next]) {
      // The fields follow without their opening brace, because copying them to another object costs more than the JSON.
      joined += `{"seq":${firstSeq + lineCount++},"at":"${timeText(line.atMs)}",${JSON.stringify(line.fields).slice(1)}\n`;
      if (line.source !== undefined) counts.set(line.source, (counts.get(line.source) ?? 0) + 1);
    }
    const sources = Array.from(counts, ([source, count]) => ({ source, count }));
    const block = { epoch, firstSeq, firstAtMs, lineCount, queuedAtMs, sources, text: encodeUtf8(joined) };
    tables.set(blockTable, [queue.endPosition], block);
    changeQueue(tables, { endPosition: queue.endPosition + lineCount, epoch, lastSeq: firstSeq + lineCount - 1 });
  }
}

function timeText(atMs: number): string {
  return new Date(atMs).toISOString();
}

/** Counts actions that were not recorded. `closeGap` writes their line later. */
export function noteGap(tables: Tables, added: Gap): void {
  const widen = ({ count, fromMs, toMs }: Gap): Gap => ({
    count: count + added.count,
    fromMs: count === 0 ? added.fromMs : Math.min(fromMs, added.fromMs),
    toMs: Math.max(toMs, added.toMs),
  });
  const { openGap, missed } = readQueue(tables);
  changeQueue(tables, { openGap: widen(openGap), missed: widen(missed) });
}

/** Adds the `audit.gap` line for the actions that have been dropped since the last such line, if there are any. */
export function closeGap(tables: Tables, time: BatchTime): void {
  const { count, fromMs, toMs } = readQueue(tables).openGap;
  if (count === 0) return;
  const details = { count, from: timeText(fromMs), until: timeText(toMs) };
  storeLines(tables, [{ atMs: dateOf(time), fields: { action: "audit.gap", details } }], time);
  changeQueue(tables, { openGap: noGap });
}

/** Deletes a limited number of the blocks that have been written to the folder. */
export function deleteWrittenBlocks(tables: Tables): void {
  const queue = readQueue(tables);
  let { storedPosition } = queue;
  for (let cost = 0; cost < batchCostMax && storedPosition < queue.position;) {
    const { lineCount, sources } = blockAt(tables, storedPosition);
    for (const { source, count } of sources) {
      const leftCount = (tables.get(sourceTable, [source])?.count ?? 0) - count;
      if (leftCount > 0) tables.set(sourceTable, [source], { count: leftCount });
      else tables.delete(sourceTable, [source]);
    }
    tables.delete(blockTable, [storedPosition]);
    storedPosition += lineCount;
    cost += 1 + sources.length;
  }
  changeQueue(tables, { storedPosition });
}
