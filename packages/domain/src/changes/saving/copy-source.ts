import { ok } from "@holdfast/base";
import { isAuditOn } from "../../kernel/audit.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { TableReader } from "../../store/tables.ts";

/**
 * Tells the audit log which version a decision copies. Otherwise a thief could copy a file, download the copy, and leave
 * no line that names the original.
 */
export function withCopySource(
  tables: TableReader,
  copied: DecideResult,
  { entryId, versionId }: { readonly entryId: number; readonly versionId: number },
): DecideResult {
  if (!copied.ok || !isAuditOn(tables)) return copied;
  const events = copied.value.events.map((event) =>
    event.kind === "versionCommitted" ? { ...event, sourceEntryId: entryId, sourceVersionId: versionId } : event,
  );
  return ok({ ...copied.value, events });
}
