import { normaliseGranteeName } from "@holdfast/base";
import { ProfileKind, type Profile } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { idPart } from "../store/key-codec.ts";
import { orderedCount, orderedFamily, orderedIds, type OrderedSet } from "../store/ordered-index.ts";
import { defineTable, type TableReader } from "../store/tables.ts";
import { later, listOf, nested, optionalFlag, record, text, uint } from "../store/value-codec.ts";
import { teamOf, teamsSet, usersTable } from "./users.ts";

/** A named set of people. */
export interface GroupRecord {
  readonly name: string;
  /** Whether the sign-in provider manages the members. */
  readonly isFromProvider?: boolean | undefined;
}

/** Groups by id. Groups and users share one sequence of ids, so a single number identifies any grantee. */
export const groupTable = defineTable({
  name: "group",
  tag: 0x1a,
  keyParts: [idPart],
  value: record<GroupRecord>({ name: text, isFromProvider: later(optionalFlag) }),
});

/** The set of all groups. Its keys are created with `idKey`. */
export const groupsSet: OrderedSet = { family: orderedFamily.groups, group: 0 };

/** Returns the set of a group's members. Its keys are created with `idKey`. */
export function membersSet(groupId: number): OrderedSet {
  return { family: orderedFamily.groupMembers, group: groupId };
}

export interface Membership {
  readonly groupId: number;
  /** The leader time at which the user joined the group. */
  readonly sinceMs: number;
}

/**
 * Each user's groups, by user id. They are stored in one row, because every access to another user's entry reads them.
 */
export const membershipsTable = defineTable({
  name: "memberships",
  tag: 0x1b,
  keyParts: [idPart],
  value: record<{ readonly memberships: readonly Membership[] }>({
    memberships: listOf(nested<Membership>({ groupId: uint, sinceMs: uint })),
  }),
});

/** Returns a user's groups, in the order in which the user joined them. */
export function membershipsOf(tables: TableReader, userId: number): readonly Membership[] {
  return tables.get(membershipsTable, [userId])?.memberships ?? [];
}

/** Returns the ids in an ordered set whose keys end with an id. */
export function idsIn(tables: TableReader, set: OrderedSet): readonly number[] {
  return orderedIds(tables, set, { offset: 0, limit: Infinity });
}

/** Returns the ids of all groups, by their names in lower case. */
export function groupIdsByName(tables: TableReader): ReadonlyMap<string, number> {
  return new Map(idsIn(tables, groupsSet).map((id) => [tables.get(groupTable, [id])?.name.toLowerCase() ?? "", id]));
}

/** Returns the id of the team folder with this name, ignoring case. */
export function teamIdNamed(tables: TableReader, name: string): number | undefined {
  const wanted = normaliseGranteeName(name).toLowerCase();
  return idsIn(tables, teamsSet).find((teamId) => teamOf(tables, teamId)?.name.toLowerCase() === wanted);
}

/** Returns the members of a group. If the id does not belong to a group, it returns only that id. */
export function peopleOf(tables: TableReader, granteeId: number): readonly number[] {
  return tables.get(groupTable, [granteeId]) === undefined ? [granteeId] : idsIn(tables, membersSet(granteeId));
}

/** Returns the details of a user, group or team folder that all users may see, or undefined if it has been deleted. */
export function profileOf(tables: TableReader, id: number): PlainOf<Profile> | undefined {
  const user = tables.get(usersTable, [id]);
  if (user !== undefined) {
    const { name, email, isDisabled } = user;
    const kind = user.isTeam === true ? ProfileKind.TEAM : ProfileKind.PERSON;
    return { id, kind, name, email, isDisabled, memberCount: 0 };
  }
  const name = tables.get(groupTable, [id])?.name;
  if (name === undefined) return undefined;
  const memberCount = orderedCount(tables, membersSet(id));
  return { id, kind: ProfileKind.GROUP, name, email: "", isDisabled: false, memberCount };
}

/** Names a person by their e-mail address, and a group or team folder by its name. */
export function profileName(tables: TableReader, id: number): string {
  const profile = profileOf(tables, id);
  return profile === undefined ? "a deleted account or group" : profile.email || profile.name;
}
