import type { Decision } from "../../kernel/decision.ts";
import type { TableReader } from "../../store/tables.ts";
import { purgesOfOneBatch } from "../changes/purge.ts";
import { entryTable } from "../tree/entries.ts";
import { locate } from "../tree/locate.ts";
import { thinnedOut } from "../tree/version-retention.ts";
import { versionsOf } from "../tree/versions.ts";

/** Deletes as many dispensable versions of one file as fit into a batch. Files in the trash stay as they are. */
export function decideThinVersions(tables: TableReader, entryId: number, nowMs: number): Decision {
  const entry = tables.get(entryTable, [entryId]);
  if (entry === undefined || locate(tables, entryId)?.isInTrash !== false) return { events: [], outcome: {} };
  // Versions without an author are from before the upgrade, when nobody could see or keep them.
  const dispensable = thinnedOut([...versionsOf(tables, entry)], nowMs).filter(
    ({ authorId }) => authorId !== undefined,
  );
  return { events: purgesOfOneBatch(dispensable), outcome: {} };
}
