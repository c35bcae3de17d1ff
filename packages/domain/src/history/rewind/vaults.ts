/**
 * What a rewind knows about Cryptomator vaults. A vault keeps each folder's contents apart from the folder itself, and
 * connects the two through small files (https://docs.cryptomator.org/security/vault/).
 */
import type { EntryRecord } from "../../tree/entries/entry-record.ts";
import { childNamed } from "../../tree/places/children.ts";
import type { Step } from "./step.ts";

/** The file in which a vault's password protects its keys. */
export const vaultKeyFileName = "masterkey.cryptomator";

/**
 * Whether a new file must stay because it defines a folder of a vault. If a rewind keeps some changes, these may include
 * files in that folder, which would otherwise become unreachable.
 */
export function isNeededByVault({ selection, draft }: Step, { name, parentId }: EntryRecord): boolean {
  if (!selection.isPartial) return false;
  if (name === "name.c9s") return childNamed(draft.tables, parentId, "dir.c9r") !== undefined;
  return name === "dir.c9r" || name === "dirid.c9r";
}
