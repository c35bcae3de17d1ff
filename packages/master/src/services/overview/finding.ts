import { dayMs, type Advice } from "@holdfast/base";

/** The severities of problems, the most urgent first. */
export const severities = ["critical", "warning", "notice"] as const;

/** How long a past incident, such as a repair or a rollback, stays in the list of problems. */
export const incidentShownMs = 7 * dayMs;

/** The documentation page about lost machines, masters and data. */
export const recoveryHelpPage = "administration/recover-from-a-failure";

/** The kinds of problem. Scripts and the Admin pages rely on these names, so they must not change. */
type FindingKind =
  | "access_suspended"
  | "alerts_failing"
  | "audit_failing"
  | "audit_gap"
  | "backup_damaged"
  | "backup_key"
  | "backup_key_damaged"
  | "backup_key_lost"
  | "backup_key_unconfirmed"
  | "backup_off"
  | "archive_behind"
  | "restore_incomplete"
  | "backup_old"
  | "certificate_ending"
  | "checksum_wrong"
  | "chunks_missing"
  | "clock_off"
  | "connections_failing"
  | "conversion_failing"
  | "converting"
  | "copies_short"
  | "copy_unconfirmed"
  | "core_dumps_allowed"
  | "directory_failing"
  | "directory_recreated"
  | "directory_waiting"
  | "disk_absent"
  | "disk_failed"
  | "disk_filling"
  | "disk_unchecked"
  | "drain_blocked"
  | "duplicate_refused"
  | "encryption_failing"
  | "files_staged"
  | "gateway_unreachable"
  | "gateways_differ"
  | "keys_readable"
  | "machine_away"
  | "machine_locked"
  | "master_away"
  | "master_behind"
  | "master_repaired"
  | "master_unreachable"
  | "no_redundancy"
  | "node_away"
  | "node_failed"
  | "node_unreachable"
  | "not_encrypted"
  | "old_backup_key_needed"
  | "offsite_damaged"
  | "offsite_diverged"
  | "offsite_empty"
  | "offsite_failed"
  | "offsite_incomplete"
  | "offsite_key_old"
  | "offsite_none"
  | "offsite_not_locked"
  | "offsite_not_pruned"
  | "offsite_snapshots_missing"
  | "offsite_overdue"
  | "offsite_same_disk"
  | "offsite_unverified"
  | "one_disk"
  | "process_failing"
  | "provider_disabled"
  | "provider_failing"
  | "provider_skipped"
  | "provider_unchecked"
  | "provider_waiting"
  | "replicas_lost"
  | "replication_failing"
  | "reports_pending"
  | "restore_running"
  | "rolled_back"
  | "scrub_overdue"
  | "supervisor_silent"
  | "swap_not_encrypted"
  | "tables_differ"
  | "task_failing"
  | "too_few_machines"
  | "uploads_stopped"
  | "unlock_needs_key"
  | "unlock_secret_remains"
  | "versions_mixed"
  | "webhook_backlog"
  | "webhook_dropped"
  | "webhook_failing";

/** A problem before it is converted to a `Problem` message. machines.proto describes the fields. */
export interface Finding extends Advice {
  readonly kind: FindingKind;
  readonly severity: (typeof severities)[number];
  /** Absent if the problem concerns the whole cluster. */
  readonly subject?: string;
  readonly sinceMs?: bigint;
}

/** Whether a problem reports that a node or a machine is offline. */
export function isOutage({ kind, severity }: { readonly kind: string; readonly severity: string }): boolean {
  return kind === "node_away" || kind === "node_unreachable" || (kind === "machine_away" && severity === "warning");
}
