/**
 * What a rewind knows about Cryptomator vaults. A vault keeps each folder's contents apart from the folder itself, and
 * connects the two through small files (https://docs.cryptomator.org/security/vault/).
 */
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import type { IdentifiedEntry } from "../../tree/past/past.ts";
import { childNamed } from "../../tree/places/children.ts";
import type { Step } from "./step.ts";

/** The file in which a vault's password protects its keys. */
export const vaultKeyFileName = "masterkey.cryptomator";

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
  const named = childNamed(draft.tables, parentId, "dir.c9r") ?? childNamed(draft.tables, parentId, "contents.c9r");
  return named !== undefined && stays(named);
}
