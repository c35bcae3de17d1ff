import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import type { EntryRecord } from "./entry-record.ts";
import { entryKind, entryTable } from "./state.ts";

/** See `holdfast.model.v1.Entry.tag`. */
export function etagOf(tables: TableReader, entryId: number, entry: EntryRecord): string {
  if (entry.kind === entryKind.file) return `v${entry.versionId}`;
  return hasLevel(tables, featureLevels.sharedContent) ? `f${entryId}-${entry.treeRevision ?? 0}` : "";
}

/** Changes the ETags of a folder and of all above it. Each is written once a batch, however many files it gets. */
export function touchFolders(tables: Tables, folderId: number, { index }: EvolveContext): void {
  for (let id = folderId; id !== 0;) {
    const folder = tables.get(entryTable, [id]);
    if (folder === undefined || folder.treeRevision === index || !hasLevel(tables, featureLevels.sharedContent)) return;
    tables.set(entryTable, [id], { ...folder, treeRevision: index });
    id = folder.parentId;
  }
}
