import { counted, minuteMs, spanText } from "@holdfast/base";
import { listDestinations, statusOf, type Destination } from "@holdfast/domain/s3";
import type { TableReader } from "@holdfast/domain/store";
import type { Finding } from "./finding.ts";

/** A destination that is only restarting causes no warning. */
const patienceMs = 5 * minuteMs;
const nearlyFullShare = 0.8;

/** Finds the problems of the webhook destinations. `nowMs` is the current date. */
export function findWebhookProblems(tables: TableReader, nowMs: number): readonly Finding[] {
  return listDestinations(tables).flatMap((destination) =>
    [...checkDestination(tables, destination, nowMs)].map((finding) => ({
      ...finding,
      subject: destination.name,
      helpPage: "how-to/send-webhooks",
    })),
  );
}

function* checkDestination(tables: TableReader, destination: Destination, nowMs: number): Generator<Finding> {
  const { name, backlogMax } = destination;
  const { backlogCount, droppedCount, droppedSinceMs, failingSinceMs, lastError, isSuspended } = statusOf(
    tables,
    destination,
  );
  if (droppedCount > 0)
    yield {
      kind: "webhook_dropped",
      severity: "warning",
      sinceMs: BigInt(droppedSinceMs),
      title: `The webhook destination ${name} has missed ${counted(droppedCount, "event")}`,
      cause: "Its backlog was full, so new events were dropped. The files themselves were stored as usual.",
      action: "Let the receiving app compare its records with the bucket. Then dismiss this warning:",
      command: `holdfast admin webhook dismiss ${name}`,
    };
  if (backlogCount >= nearlyFullShare * backlogMax)
    yield {
      kind: "webhook_backlog",
      severity: "warning",
      title: `The backlog of the webhook destination ${name} is ${backlogCount < backlogMax ? "nearly " : ""}full`,
      cause: `It holds ${backlogCount} of at most ${backlogMax} events. New events are dropped while it is full.`,
      action: "Make sure that the destination accepts events quickly enough, or raise the limit:",
      command: `holdfast admin webhook set ${name} --backlog-limit N`,
    };
  if (!isSuspended && lastError !== "")
    yield {
      kind: "webhook_failing",
      severity: nowMs - failingSinceMs < patienceMs ? "notice" : "warning",
      sinceMs: BigInt(failingSinceMs),
      title: `Webhooks to ${name} have been failing for ${spanText(Math.max(0, nowMs - failingSinceMs))}`,
      cause: lastError,
      action: "Holdfast keeps the events and retries automatically. To try the destination now, run:",
      command: `holdfast admin webhook test ${name}`,
    };
}
