/** Each queue is sent by one job at a time. Events leave the queue only when that job reports their delivery. */
import { backOffMs, equalBytes, minuteMs, secondMs } from "@holdfast/base";
import { shortFailure } from "../../cluster/jobs/decide.ts";
import { parseJobId, type JobRules } from "../../cluster/jobs/state.ts";
import type { Decision } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { batchCostMax } from "../../kernel/feature.ts";
import { isOutboundSuspended } from "../../kernel/suspension.ts";
import { idsIn, orderedRemove } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import {
  changeQueue,
  findDestination,
  listDestinations,
  queuedEventTable,
  queueOf,
  queuesSet,
  queueTable,
  withoutFailure,
  type Queue,
} from "./state.ts";

const retrying = { minMs: secondMs, maxMs: minuteMs };
const cursorBytesMax = 65_536;

/** Every queue with events is work for a gateway, unless it is suspended. The subject is the destination's id. */
export const webhookJobs: JobRules = {
  name: "webhook",
  listWork: (tables) =>
    listDestinations(tables).flatMap((destination) => {
      const { sequence, endSequence, dueAtMs } = queueOf(tables, destination.destinationId);
      const hasWork = sequence < endSequence && !isOutboundSuspended(tables, destination);
      return hasWork ? [{ subject: String(destination.destinationId), dueAtMs }] : [];
    }),
  describe: (tables, subject) => `Webhook delivery (${findDestination(tables, Number(subject))?.name ?? subject})`,
  record(tables, { jobId }, report, atMs) {
    if (report.case !== "webhook") return [];
    const destinationId = Number(parseJobId(jobId).subject);
    const queue = queueOf(tables, destinationId);
    const { sequence, cursor } = report.value.position ?? queue;
    // A report that was delayed in the network can be older than the stored position.
    if (sequence < queue.sequence || sequence > queue.endSequence || cursor.length > cursorBytesMax) return [];
    const error = shortFailure(report.value.error);
    const failureCount = hasAdvanced(queue, { sequence, cursor }) ? 0 : queue.failureCount;
    const dueAtMs = error === "" ? 0 : atMs + backOffMs(retrying, failureCount);
    return [{ kind: "webhookDeliveryReported", destinationId, sequence, cursor, error, leaseId: "", dueAtMs }];
  },
};

/** Tidies the first queue that has rows which it no longer needs. */
export function decideTidying(tables: TableReader): Decision {
  const destinationId = idsIn(tables, queuesSet).find((id) => {
    const { storedSequence, sequence } = queueOf(tables, id);
    return findDestination(tables, id) === undefined || storedSequence < sequence;
  });
  return { events: destinationId === undefined ? [] : [{ kind: "webhookQueueTidied", destinationId }], outcome: {} };
}

function hasAdvanced(queue: Queue, { sequence, cursor }: Pick<Queue, "sequence" | "cursor">): boolean {
  return sequence !== queue.sequence || !equalBytes(cursor, queue.cursor);
}

/** Removes the delivered events, and stores the outcome of the attempt. */
export function evolveDeliveryReported(
  tables: Tables,
  event: EventOf<"webhookDeliveryReported">,
  context: EvolveContext,
): void {
  const { destinationId, sequence, cursor, error, leaseId, dueAtMs } = event;
  const queue = queueOf(tables, destinationId);
  const before = hasAdvanced(queue, event) ? { ...queue, ...withoutFailure, deliveredAtMs: dateOf(context) } : queue;
  const failure = error !== "" && {
    failureCount: before.failureCount + 1,
    failingSinceMs: before.failingSinceMs || dateOf(context),
    lastError: error,
  };
  changeQueue(tables, destinationId, { ...before, ...failure, sequence, cursor, leaseId, dueAtMs });
  deleteOldRows(tables, destinationId);
}

/** Deletes a limited number of the rows that a queue no longer needs, and finally the queue of a removed destination. */
export function deleteOldRows(tables: Tables, destinationId: number): void {
  const queue = queueOf(tables, destinationId);
  const isRemoved = findDestination(tables, destinationId) === undefined;
  const storedSequence = Math.min(isRemoved ? queue.endSequence : queue.sequence, queue.storedSequence + batchCostMax);
  for (let sequence = queue.storedSequence; sequence < storedSequence; sequence++)
    tables.delete(queuedEventTable, [destinationId, sequence]);
  if (!isRemoved || storedSequence < queue.endSequence)
    return changeQueue(tables, destinationId, { storedSequence, sequence: Math.max(queue.sequence, storedSequence) });
  tables.delete(queueTable, [destinationId]);
  orderedRemove(tables, queuesSet, idKey(destinationId));
}
