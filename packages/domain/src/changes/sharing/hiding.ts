import { phrase } from "@holdfast/base";
import type { DecideResult } from "../../kernel/decision.ts";
import { decided, invalid, unchanged } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { hiddenFor } from "../../tree/access/held-shares.ts";
import type { Sharing } from "./sharing.ts";

/** Hides a received share from one person's "Shared with me", or shows it again. */
export function decideSetShareHidden(
  tables: TableReader,
  isHidden: boolean,
  { account, found }: Sharing,
): DecideResult {
  const { userId } = account;
  const { entryId, entry, shares } = found;
  if (shares?.[0]?.entryId !== entryId)
    return invalid(
      phrase('"{name}" is not shared with you directly, so it can only be hidden with the folder that contains it.', {
        name: entry.name,
      }),
    );
  if (hiddenFor(tables, userId)(entryId) === isHidden) return unchanged;
  return decided({ kind: "shareHidden", userId, entryId, isHidden });
}
