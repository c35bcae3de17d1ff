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

/** Groups; key: group id. The ids are of the kind "user", so that one number names any grantee. */
export const groupTable = defineTable({
  name: "group",
  tag: 0x1a,
  keyParts: [idPart],
  value: record<GroupRecord>({ name: text, isFromProvider: later(optionalFlag) }),
});

/** All groups; keys by `idKey`. */
export const groupsSet: OrderedSet = { family: orderedFamily.groups, group: 0 };

/** The people in a group; keys by `idKey`. */
export function membersSet(groupId: number): OrderedSet {
  return { family: orderedFamily.groupMembers, group: groupId };
}

export interface Membership {
  readonly groupId: number;
  /** Leader time. */
  readonly sinceMs: number;
}

/** The groups of a person; key: user id. It is one row, because every access to somebody else's entry reads it. */
export const membershipsTable = defineTable({
  name: "memberships",
  tag: 0x1b,
  keyParts: [idPart],
  value: record<{ readonly memberships: readonly Membership[] }>({
    memberships: listOf(nested<Membership>({ groupId: uint, sinceMs: uint })),
  }),
});

/** The groups of a person, in the order of joining. */
export function membershipsOf(tables: TableReader, userId: number): readonly Membership[] {
  return tables.get(membershipsTable, [userId])?.memberships ?? [];
}

/** Returns the ids in an ordered set whose keys end with an id. */
export function idsIn(tables: TableReader, set: OrderedSet): readonly number[] {
  return orderedIds(tables, set, { offset: 0, limit: Infinity });
}

/** The ids of all groups, by their names in lower case. */
export function groupIdsByName(tables: TableReader): ReadonlyMap<string, number> {
  return new Map(idsIn(tables, groupsSet).map((id) => [tables.get(groupTable, [id])?.name.toLowerCase() ?? "", id]));
}

/** Returns the id of the team folder with this name, ignoring case. */
export function teamIdNamed(tables: TableReader, name: string): number | undefined {
  const wanted = normaliseGranteeName(name).toLowerCase();
  return idsIn(tables, teamsSet).find((teamId) => teamOf(tables, teamId)?.name.toLowerCase() === wanted);
}

/** The members of a group, or the person with this id. */
export function peopleOf(tables: TableReader, granteeId: number): readonly number[] {
  return tables.get(groupTable, [granteeId]) === undefined ? [granteeId] : idsIn(tables, membersSet(granteeId));
}

/** What everybody with an account may know about a person, a group or a team folder. Undefined if it was removed. */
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
  return profile === undefined ? "somebody who was removed" : profile.email || profile.name;
}
