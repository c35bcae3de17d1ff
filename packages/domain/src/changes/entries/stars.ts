import type { EventOf } from "../../kernel/events.ts";
import { idPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { listOf, record, uint } from "../../store/value-codec.ts";

/**
 * The entries that an account has starred, newest star first; key: user id. Deleting an entry does not update this
 * table. A deleted entry's id is removed only when the account reaches its star limit.
 */
export const starsTable = defineTable({
  name: "stars",
  tag: 0x15,
  keyParts: [idPart],
  value: record<{ readonly entryIds: readonly number[] }>({ entryIds: listOf(uint) }),
});

/** Returns the ids that an account has starred, newest star first. Some of the entries may no longer exist. */
export function starredIds(tables: TableReader, userId: number): readonly number[] {
  return tables.get(starsTable, [userId])?.entryIds ?? [];
}

/**
 * Returns the events that move a user's star from a replaced entry to its replacement. The list is empty if the
 * replaced entry is not starred.
 */
export function starHandedOver(
  tables: TableReader,
  userId: number,
  { fromId, toId }: { readonly fromId: number; readonly toId: number },
): readonly EventOf<"starChanged">[] {
  if (!starredIds(tables, userId).includes(fromId)) return [];
  return [fromId, toId].map((entryId) => ({ kind: "starChanged", userId, entryId, isStarred: entryId === toId }));
}
