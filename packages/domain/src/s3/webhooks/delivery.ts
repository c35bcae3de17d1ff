/**
 * Hands each queue to one gateway at a time. The leader marks a queue as due, a gateway claims it, and events leave the
 * queue only when that gateway reports that they were delivered. If the gateway disappears, its lease ends and the queue
 * falls due again.
 */
import { backOffMs, equalBytes, minuteMs, ok, secondMs, type Result } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { batchCostMax } from "../../kernel/feature.ts";
import { decided, invalid, refuse } from "../../kernel/refusals.ts";
import { isOutboundSuspended } from "../../kernel/suspension.ts";
import { idsIn, orderedRemove } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import {
  changeQueue,
  findDestination,
  queuedEventTable,
  queueOf,
  queuesSet,
  queueTable,
  withoutFailure,
  type Destination,
  type Queue,
} from "./state.ts";

/** Gateways rely on this length. See `sendingMsMax` in `packages/gateway/src/webhooks/sender.ts`. */
const leaseMs = 30 * secondMs;
const retrying = { minMs: secondMs, maxMs: minuteMs };
const leaseIdLengthMax = 64;
const errorLengthMax = 500;
const cursorBytesMax = 65_536;

/** Returns the next thing that the leader has to do for any queue, with the leader time at which it is due. */
export function nextStep(tables: TableReader): { readonly event: DomainEvent; readonly dueAtMs: number } | undefined {
  const steps = idsIn(tables, queuesSet).flatMap((destinationId) => {
    const [destination, queue] = [findDestination(tables, destinationId), queueOf(tables, destinationId)];
    const isWaiting = queue.sequence < queue.endSequence && !queue.isDue;
    const fallsDue = destination !== undefined && isWaiting && !isOutboundSuspended(tables, destination);
    const isUntidy = destination === undefined || queue.storedSequence < queue.sequence;
    return [
      ...(fallsDue ? [{ event: { kind: "webhookQueueFellDue", destinationId } as const, dueAtMs: queue.dueAtMs }] : []),
      ...(isUntidy ? [{ event: { kind: "webhookQueueTidied", destinationId } as const, dueAtMs: 1 }] : []),
    ];
  });
  return steps.sort((one, other) => one.dueAtMs - other.dueAtMs)[0];
}

/** Returns a queue if this lease is still the current one. Errors: `versionConflict`. */
export function leasedQueue(
  tables: TableReader,
  { destinationId, leaseId }: { readonly destinationId: number; readonly leaseId: string },
): Result<{ readonly destination: Destination; readonly queue: Queue }, Refusal> {
  const [destination, queue] = [findDestination(tables, destinationId), queueOf(tables, destinationId)];
  if (
    destination === undefined ||
    isOutboundSuspended(tables, destination) ||
    leaseId === "" ||
    queue.leaseId !== leaseId
  )
    return refuse("versionConflict", "The lease on this webhook destination has expired.");
  return ok({ destination, queue });
}

/** Gives a gateway the lease on a queue that is due. Errors: `versionConflict`, `invalidArgument`. */
export function decideClaim(
  tables: TableReader,
  { destinationId, leaseId }: CommandOf<"claimWebhookQueue">,
  { atMs }: DecideContext,
): DecideResult {
  if (leaseId === "" || leaseId.length > leaseIdLengthMax) return invalid("The lease id is not valid.");
  if (!queueOf(tables, destinationId).isDue)
    return refuse("versionConflict", "The events of this webhook destination are not due.");
  return decided({ kind: "webhookQueueClaimed", destinationId, leaseId, leaseEndsAtMs: atMs + leaseMs });
}

/** Records a gateway's progress, and renews or ends its lease. Errors: `versionConflict`, `invalidArgument`. */
export function decideReport(
  tables: TableReader,
  command: CommandOf<"reportWebhookDelivery">,
  { atMs }: DecideContext,
): DecideResult {
  const leased = leasedQueue(tables, command);
  if (!leased.ok) return leased;
  const { queue } = leased.value;
  const { destinationId, leaseId, error, isLast } = command;
  const { sequence, cursor } = command.position ?? queue;
  if (sequence < queue.sequence || sequence > queue.endSequence || cursor.length > cursorBytesMax)
    return invalid("The position is not in the queue.");
  const progress = { kind: "webhookDeliveryReported", destinationId, sequence, cursor } as const;
  if (error === "")
    return decided({ ...progress, error, ...(isLast ? released : { leaseId, dueAtMs: atMs + leaseMs }) });
  const delayMs = backOffMs(retrying, hasAdvanced(queue, progress) ? 0 : queue.failureCount);
  return decided({
    ...progress,
    error: error.slice(0, errorLengthMax).toWellFormed(),
    leaseId: "",
    dueAtMs: atMs + delayMs,
  });
}

const released = { leaseId: "", dueAtMs: 0 } as const;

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
