/** A team folder has no owner who could sign in, so it must always keep a manager who can. */
import { roles } from "@holdfast/base";
import { idsIn, peopleOf } from "../../kernel/groups.ts";
import { refuse, type Refused } from "../../kernel/refusals.ts";
import { personOf } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import type { LocatedEntry } from "../tree/locate.ts";
import { granteesSet, shareTable } from "../tree/shares.ts";

/** The people and groups that manage a team folder and have an enabled account, not counting the person `exceptId`. */
export function managersOf(tables: TableReader, rootEntryId: number, exceptId = 0): readonly number[] {
  const canAct = (userId: number) => userId !== exceptId && personOf(tables, userId)?.isDisabled === false;
  const isManager = (granteeId: number) => tables.get(shareTable, [rootEntryId, granteeId])?.role === roles.manager;
  return idsIn(tables, granteesSet(rootEntryId)).filter((id) => isManager(id) && peopleOf(tables, id).some(canAct));
}

/** The refusal if a team folder would have no manager without the present roles of these grantees; otherwise undefined. */
export function checkManagerLeft(
  tables: TableReader,
  { entryId, entry }: LocatedEntry,
  granteeIds: ReadonlySet<number>,
): Refused | undefined {
  if (entry.parentId !== 0 || managersOf(tables, entryId).some((id) => !granteeIds.has(id))) return undefined;
  return refuse("precondition", `"${entry.name}" would have no manager. Make somebody else one first.`);
}
