/** Describes users, groups and team folders in a common format. All three take their ids from the same sequence. */
import { phrase, type Phrase } from "@holdfast/base";
import { ProfileKind, type Profile } from "@holdfast/proto/model/v1/model";
import type { PlainOf } from "@holdfast/proto/plain";
import { orderedCount } from "../store/ordered-index.ts";
import type { TableReader } from "../store/tables.ts";
import { groupTable, membersSet } from "./groups.ts";
import { isGuest } from "./guests.ts";
import { usersTable } from "./users.ts";

/** Returns the details of a user, group or team folder that all users may see, or undefined if it has been deleted. */
export function profileOf(tables: TableReader, id: number): PlainOf<Profile> | undefined {
  const user = tables.get(usersTable, [id]);
  if (user !== undefined) {
    const { name, email, isDisabled } = user;
    const kind = user.isTeam === true ? ProfileKind.TEAM : ProfileKind.PERSON;
    return { id, kind, name, email, isDisabled, memberCount: 0, ...(isGuest(user) && { isGuest: true }) };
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

/** Returns the name by which a sentence refers to a person. Guests choose their own names, so they are labelled. */
export function shownName(profile: PlainOf<Profile>): Phrase {
  const name = profile.name || profile.email;
  return profile.isGuest === true ? phrase("{name} (Guest)", { name }) : phrase("{name}", { name });
}
