/**
 * What a rewind knows about Cryptomator vaults. A vault keeps each folder's contents apart from the folder itself, and
 * connects the two through small files (https://docs.cryptomator.org/security/vault/).
 */
import { orderedPage } from "../../store/ordered-index.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { childrenSet, entryTable } from "../../tree/entries/entries.ts";
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import type { IdentifiedEntry } from "../../tree/past/past.ts";
import type { Step } from "./step.ts";

/** The file in which a vault's password protects its keys. */
export const vaultKeyFileName = "masterkey.cryptomator";

/** Matches the files that `name.c9s` gives a long name to, including the conflicted copies of sync clients. */
const namedFilePattern = /^(contents|dir|symlink).*\.c9r$/s;
/** The most files that are examined beside `name.c9s`. Without conflicts, there is only one. */
const siblingsMax = 8;

/**
 * Whether a new file must stay because it holds the keys of a vault, defines one of its folders, or names an item that
 * stays. If a rewind keeps some changes, these may include files that would otherwise become unreachable.
 */
export function isNeededByVault(
  { selection, draft }: Step,
  { name, parentId }: EntryRecord,
  stays: (sibling: IdentifiedEntry) => boolean,
): boolean {
  if (!selection.isPartial) return false;
  if (name !== "name.c9s") return name === "dir.c9r" || name === "dirid.c9r" || name.endsWith(".cryptomator");
  return orderedPage(draft.tables, childrenSet(parentId), { offset: 0, limit: siblingsMax }).some((key) => {
    const entryId = idAtEnd(key);
    const entry = draft.tables.get(entryTable, [entryId]);
    return entry !== undefined && namedFilePattern.test(entry.name) && stays({ entryId, entry });
  });
}
