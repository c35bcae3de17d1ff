/** The format of the audit log. docs/reference/audit-log.md describes it, and collectors rely on it. */

/** The actions that the audit log records. Add to this list, but never rename or remove an action. */
export const auditActions = [
  "file.read",
  "file.preview",
  "file.created",
  "file.updated",
  "file.copied",
  "file.hidden",
  "file.revealed",
  "folder.created",
  "folder.configured",
  "folder.rewound",
  "folder.restored",
  "item.moved",
  "item.trashed",
  "item.restored",
  "item.deleted",
  "item.attributes_set",
  "version.deleted",
  "version.configured",
  "trash.emptied",
  "lock.broken",
  "comment.added",
  "comment.edited",
  "comment.deleted",
  "share.set",
  "share.removed",
  "access.requested",
  "access.declined",
  "transfer.offered",
  "link.created",
  "link.changed",
  "link.revoked",
  "link.visited",
  "sign_in.succeeded",
  "sign_in.failed",
  "session.ended",
  "credential.used",
  "credential.created",
  "credential.revoked",
  "credential.confirmed",
  "user.created",
  "user.changed",
  "user.deleted",
  "group.created",
  "group.changed",
  "group.deleted",
  "team.created",
  "team.changed",
  "team.deleted",
  "setting.changed",
  "machine.changed",
  "node.changed",
  "backup.accessed",
  "cluster.suspended",
  "cluster.resumed",
  "cluster.restored",
  "audit.enabled",
  "audit.disabled",
  "audit.gap",
  "audit.gap_dismissed",
] as const;

export type AuditAction = (typeof auditActions)[number];

/** The values that only some actions have. They never include a secret or the text of a comment. */
export type AuditDetails = Readonly<Record<string, string | number | boolean | readonly number[] | undefined>>;

/** One line of the audit log. A field is absent if it does not apply or is unknown. */
export type AuditLine = {
  readonly seq: number;
  readonly at: string;
  readonly action: AuditAction;
  readonly details?: AuditDetails | undefined;
} & { readonly [Name in TextField]?: string | undefined } & { readonly [Name in IdField]?: number | undefined };

type TextField = "user" | "device" | "task" | "address" | "protocol" | "owner" | "path" | "toOwner" | "to" | "target";
type IdField = "userId" | "deviceId" | "sessionId" | "linkId" | "entryId" | "versionId" | "targetId";

/** Matches the name of a file of the audit log, and captures its epoch and the `seq` of its first line. */
export const auditFilePattern = /^(\d+)-(\d+)(?:-\d+)?\.jsonl\.gz$/;

/** Returns the name of a file of the audit log. `attempt` is above 1 only if another file has taken the usual name. */
export function auditFileName(epoch: number, firstSeq: number, attempt: number): string {
  return `${epoch}-${firstSeq}${attempt === 1 ? "" : `-${attempt}`}.jsonl.gz`;
}
