import { must } from "@holdfast/base";
import { entryTable } from "../../files/tree/entries.ts";
import { entryKind } from "../../files/tree/entry-record.ts";
import { entryOf, newRecord, stamp } from "../../files/tree/evolve-entries.ts";
import { reindexName } from "../../files/tree/share-indexes.ts";
import type { EventOf } from "../../kernel/events.ts";
import { dateOf, type EvolveContext } from "../../kernel/evolve-context.ts";
import { noteId } from "../../kernel/state.ts";
import { teamOf, teamsSet, usersTable, type UserRecord } from "../../kernel/users.ts";
import { orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { Tables } from "../../store/tables.ts";
import { idKey } from "../../store/time-key.ts";
import { passFilesToHeir } from "../users/remove-user.ts";

/** An owner that nobody signs in as, with a root folder that has its name. */
export function evolveTeamFolderCreated(
  tables: Tables,
  { teamId, rootEntryId, name, quotaBytes }: EventOf<"teamFolderCreated">,
  context: EvolveContext,
): void {
  noteId(tables, "user", teamId);
  noteId(tables, "entry", rootEntryId);
  const ofPeople = { email: "", passwordHash: "", phone: "", channels: [], isAdmin: false, isDisabled: false };
  const times = { createdAtMs: dateOf(context), lastSignInAtMs: 0 };
  const limits = { quotaBytes, entriesMax: 0, uploadsMax: 0 };
  tables.set(usersTable, [teamId], { ...ofPeople, ...times, ...limits, name, rootEntryId, isTeam: true });
  orderedInsert(tables, teamsSet, idKey(teamId));
  const root = newRecord({ parentId: 0, name, kind: entryKind.folder, ownerId: teamId }, context);
  tables.set(entryTable, [rootEntryId], root);
}

/** Another name, also of the folder, or other limits. */
export function evolveTeamFolderChanged(
  tables: Tables,
  { teamId, name, quotaBytes, entriesMax }: EventOf<"teamFolderChanged">,
  context: EvolveContext,
): void {
  const { rootEntryId } = changeTeam(tables, teamId, { name, quotaBytes, entriesMax });
  const before = entryOf(tables, rootEntryId);
  if (before.name === name) return;
  const after = { ...before, name, ...stamp(context) };
  tables.set(entryTable, [rootEntryId], after);
  reindexName(tables, rootEntryId, { before, after }, context);
}

/** Keeps the appointment where no manager can remove it. */
export function evolveManagerAppointed(
  tables: Tables,
  { teamId, managerId, userId }: EventOf<"managerAppointed">,
  { atMs }: EvolveContext,
): void {
  changeTeam(tables, teamId, { appointedId: managerId, appointedById: userId, appointedAtMs: atMs });
}

/** No team folder any more. Its members' shares stay on the heir's folder. */
export function evolveTeamFolderRemoved(
  tables: Tables,
  event: EventOf<"teamFolderRemoved">,
  context: EvolveContext,
): void {
  const { teamId } = event;
  tables.delete(usersTable, [teamId]);
  orderedRemove(tables, teamsSet, idKey(teamId));
  passFilesToHeir(tables, { ...event, userId: teamId }, context);
}

function changeTeam(tables: Tables, teamId: number, change: Partial<UserRecord>): UserRecord {
  const team = { ...must(teamOf(tables, teamId), "an event changes a team folder that is there"), ...change };
  tables.set(usersTable, [teamId], team);
  return team;
}
