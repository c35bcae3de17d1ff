/** One job at a time writes the oldest lines to a file. They leave the queue only when that job reports the file. */
import { backOffMs, minuteMs, must, secondMs } from "@holdfast/base";
import { ListAuditLinesResponseSchema, type ListAuditLinesResponse } from "@holdfast/proto/master/v1/audit";
import { messageOf } from "@holdfast/proto/plain";
import { shortFailure } from "../cluster/jobs/decide.ts";
import { leasedWork, type JobRules } from "../cluster/jobs/state.ts";
import { auditSettingsTable, isAuditOn } from "../kernel/audit.ts";
import type { EventOf } from "../kernel/events.ts";
import type { EvolveContext } from "../kernel/evolve-context.ts";
import type { Slices } from "../kernel/feature.ts";
import { queryError } from "../kernel/refusals.ts";
import type { TableReader, Tables } from "../store/tables.ts";
import { locate, type LocatedEntry } from "../tree/places/locate.ts";
import {
  blockAt,
  changeQueue,
  closeGap,
  deleteWrittenBlocks,
  isBlockBoundary,
  readQueue,
  withoutFailure,
} from "./queue.ts";

/** A file is written when its first line has waited for this long, or when it is full. */
const waitMs = 5 * minuteMs;
const fileLinesMax = 10_000;
/** The lines of a file must fit into one message. */
const fileBytesMax = 8 * 2 ** 20;
const retrying = { minMs: secondMs, maxMs: waitMs };

/** Returns the folder of the audit log, unless it is in the trash or has been deleted. */
export function findAuditFolder(tables: TableReader): LocatedEntry | undefined {
  const folder = locate(tables, tables.get(auditSettingsTable, [])?.folderId ?? 0);
  return folder?.isInTrash === false ? folder : undefined;
}

/** Returns the leader time since which the oldest line has been waiting, or undefined if no line is. */
export function auditWaitingSinceMs(tables: TableReader): number | undefined {
  const { position, endPosition } = readQueue(tables);
  return position < endPosition ? blockAt(tables, position).queuedAtMs : undefined;
}

/** Waiting lines are work for a gateway. The work is blocked until a deleted folder is restored or replaced. */
export const auditJobs: JobRules = {
  name: "audit",
  listWork(tables) {
    const sinceMs = auditWaitingSinceMs(tables);
    if (sinceMs === undefined) return [];
    if (findAuditFolder(tables) === undefined) return [{ subject: "", dueAtMs: Infinity }];
    const { position, endPosition, retryAtMs } = readQueue(tables);
    const isUrgent = endPosition - position >= fileLinesMax || !isAuditOn(tables);
    return [{ subject: "", dueAtMs: Math.max(retryAtMs, isUrgent ? 0 : sinceMs + waitMs) }];
  },
  describe: () => "Audit log",
  record(tables, _job, report, atMs) {
    if (report.case !== "audit") return [];
    const queue = readQueue(tables);
    const position = Math.max(report.value.position, queue.position);
    if (!isBlockBoundary(tables, position)) return [];
    const error = shortFailure(report.value.error);
    const retryAtMs = error === "" ? 0 : atMs + backOffMs(retrying, queue.failureCount);
    return [{ kind: "auditLinesWritten", position, error, retryAtMs }];
  },
};

/** Returns the lines of the next file to the job that holds the lease. Errors: `precondition` (the lease is lost). */
export function* listAuditLines(
  tables: TableReader,
  { leaseId }: { readonly leaseId: string },
): Slices<ListAuditLinesResponse> {
  const leased = leasedWork(tables, [auditJobs], leaseId);
  if (!leased.ok) throw queryError(leased.error);
  const queue = readQueue(tables);
  const { epoch, firstSeq, firstAtMs } = blockAt(tables, queue.position);
  const { folderId } = must(tables.get(auditSettingsTable, []), "a log with lines has a folder");
  const blocks = [];
  const endPositionMax = Math.min(queue.endPosition, queue.position + fileLinesMax);
  for (let [endPosition, bytes] = [queue.position, 0]; endPosition < endPositionMax && bytes < fileBytesMax;) {
    yield;
    const block = blockAt(tables, endPosition);
    if (block.epoch !== epoch) break;
    endPosition += block.lineCount;
    bytes += block.text.length;
    blocks.push({ text: block.text, endPosition });
  }
  const ownerId = findAuditFolder(tables)?.ownerId;
  return messageOf(ListAuditLinesResponseSchema, { folderId, ownerId, epoch, firstSeq, firstAtMs, blocks });
}

/** Stores the outcome of an attempt. After a success the queue has room, so a gap gets its line. */
export function evolveLinesWritten(tables: Tables, event: EventOf<"auditLinesWritten">, context: EvolveContext): void {
  const { position, error: lastError, retryAtMs } = event;
  const failureCount = readQueue(tables).failureCount + 1;
  if (lastError !== "") return changeQueue(tables, { failureCount, lastError, retryAtMs });
  changeQueue(tables, { position, ...withoutFailure });
  closeGap(tables, context);
  deleteWrittenBlocks(tables);
}
