import { counted, minuteMs } from "@holdfast/base";
import { auditWaitingSinceMs, findAuditFolder, readAuditQueue } from "@holdfast/domain/audit";
import type { TableReader } from "@holdfast/domain/store";
import type { Finding } from "./finding.ts";

/** Lines normally wait for five minutes. */
const patienceMs = 15 * minuteMs;
const helpPage = "administration/keep-an-audit-log";

/** Finds the problems of the audit log. `atMs` is the current leader time. */
export function* findAuditProblems(tables: TableReader, atMs: number): Generator<Finding> {
  const { missed, lastError } = readAuditQueue(tables);
  const sinceMs = auditWaitingSinceMs(tables);
  if (sinceMs !== undefined && atMs - sinceMs >= patienceMs)
    yield {
      kind: "audit_failing",
      severity: "warning",
      sinceMs: BigInt(sinceMs),
      title: "The audit log is not being written",
      cause:
        findAuditFolder(tables) === undefined
          ? "Its folder has been deleted."
          : lastError || "No gateway has written the waiting lines.",
      action:
        "Holdfast keeps the lines and retries automatically. Restore the folder, free up space, or choose another:",
      command: "holdfast admin audit enable FOLDER",
      helpPage,
    };
  if (missed.count > 0)
    yield {
      kind: "audit_gap",
      severity: "warning",
      sinceMs: BigInt(missed.fromMs),
      title: `The audit log has missed ${counted(missed.count, "action")}`,
      cause: "Too many lines were waiting to be written. The log's `audit.gap` lines say when this happened.",
      action: "Make sure that the log is being written again. Then dismiss this warning:",
      command: "holdfast admin audit dismiss",
      helpPage,
    };
}
