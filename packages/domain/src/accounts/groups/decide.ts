import {
  groupNameLengthMax,
  membersAtOnceMax,
  membershipsMax,
  must,
  normaliseGranteeName,
  ok,
  type Phrase,
  type Result,
} from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult, Refusal } from "../../kernel/decision.ts";
import { isDirectoryAccount } from "../../kernel/directory.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import {
  groupIdsByName,
  groupsSet,
  groupTable,
  membershipsOf,
  membersSet,
  type GroupRecord,
} from "../../kernel/groups.ts";
import { decided, invalid, notFound, refuse, unchanged, type Refused } from "../../kernel/refusals.ts";
import { nextId, nextIds } from "../../kernel/state.ts";
import { personOf } from "../../kernel/users.ts";
import { orderedCount, orderedHas, orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { checkPersonName } from "../users/checks.ts";

/** The maximum number of groups. It is limited because looking up a group by name reads all groups. */
const groupsMax = 2000;
const membersMax = 5000;

const absentGroup = notFound("group");

/** Creates an empty group that administrators manage. The outcome's `userId` is the id of the group. */
export function decideCreateGroup(tables: TableReader, command: CommandOf<"createGroup">): DecideResult {
  const name = chooseGroupName(tables, command.name);
  if (!name.ok) return name;
  if (orderedCount(tables, groupsSet) >= groupsMax)
    return refuse("precondition", `A cluster can have at most ${groupsMax} groups. Delete a group first.`);
  const groupId = nextId(tables, "user");
  const created = { kind: "groupCreated", groupId, name: name.value, isFromProvider: false } as const;
  return ok({ events: [created], outcome: { userId: groupId } });
}

/** Renames a group. Its shares are not affected. */
export function decideRenameGroup(tables: TableReader, command: CommandOf<"renameGroup">): DecideResult {
  const { groupId } = command;
  const group = tables.get(groupTable, [groupId]);
  if (group === undefined) return absentGroup;
  if (group.isFromProvider === true) return managedByProvider(group);
  const name = chooseGroupName(tables, command.name, groupId);
  if (!name.ok) return name;
  return name.value === group.name ? unchanged : decided({ kind: "groupRenamed", groupId, name: name.value });
}

/**
 * Adds and removes members. If the single sign-on provider manages the group, members can still be removed here,
 * because a removal at the provider does not take effect until the next check or sign-in.
 */
export function decideChangeGroupMembers(tables: TableReader, command: CommandOf<"changeGroupMembers">): DecideResult {
  const { groupId, addedIds, removedIds } = command;
  const group = tables.get(groupTable, [groupId]);
  if (group === undefined) return absentGroup;
  const isMember = (userId: number) => orderedHas(tables, membersSet(groupId), idKey(userId));
  // The next synchronisation would add a directory account again.
  const isSynchronised = (userId: number) => group.subject !== undefined && isDirectoryAccount(tables, userId);
  if (group.isFromProvider === true && (!addedIds.every(isMember) || removedIds.some(isSynchronised)))
    return managedByProvider(group);
  return changeMembers(tables, command);
}

/** Adds and removes the members of an existing group, regardless of who manages it. */
export function changeMembers(
  tables: TableReader,
  command: Omit<CommandOf<"changeGroupMembers">, "kind">,
): DecideResult {
  const { groupId } = command;
  if (command.addedIds.length + command.removedIds.length > membersAtOnceMax)
    return invalid(`You can add and remove at most ${membersAtOnceMax} people at a time.`);
  if (command.addedIds.some((userId) => command.removedIds.includes(userId)))
    return invalid("A person can't be both added and removed in the same request.");
  const isMember = (userId: number) => orderedHas(tables, membersSet(groupId), idKey(userId));
  const addedIds = [...new Set(command.addedIds)].filter((userId) => !isMember(userId));
  const removedIds = [...new Set(command.removedIds)].filter(isMember);
  for (const userId of addedIds) {
    const person = personOf(tables, userId);
    if (person === undefined) return notFound("oneOfAccounts");
    if (membershipsOf(tables, userId).length >= membershipsMax)
      return refuse("precondition", `${person.email} is already in ${membershipsMax} groups, which is the maximum.`);
  }
  if (orderedCount(tables, membersSet(groupId)) + addedIds.length - removedIds.length > membersMax)
    return refuse("precondition", `A group can have at most ${membersMax} members.`);
  if (addedIds.length + removedIds.length === 0) return unchanged;
  return decided({ kind: "groupMembersChanged", groupId, addedIds, removedIds });
}

/**
 * Removes one batch of members, and deletes the group with the last batch. The caller repeats the command until
 * `purgedCount` is 0.
 */
export function decideRemoveGroup(tables: TableReader, { groupId }: CommandOf<"removeGroup">): DecideResult {
  const group = tables.get(groupTable, [groupId]);
  if (group === undefined) return absentGroup;
  const removedIds = orderedPage(tables, membersSet(groupId), { offset: 0, limit: membersAtOnceMax }).map(idAtEnd);
  const events: DomainEvent[] = [];
  if (removedIds.length > 0) events.push({ kind: "groupMembersChanged", groupId, addedIds: [], removedIds });
  const isLast = removedIds.length === orderedCount(tables, membersSet(groupId));
  if (isLast) events.push({ kind: "groupRemoved", groupId, name: group.name });
  return ok({ events, outcome: { purgedCount: isLast ? 0 : removedIds.length } });
}

/**
 * Sets a user's groups to the list that the single sign-on provider reports. A group is skipped if its name
 * is invalid or a limit would be exceeded, so that a problem with groups never prevents a sign-in.
 */
export function decideSetProviderGroups(
  tables: TableReader,
  { userId, names }: CommandOf<"setProviderGroups">,
): DecideResult {
  if (personOf(tables, userId) === undefined) return notFound("account");
  // Only the directory sets the groups of its accounts.
  if (isDirectoryAccount(tables, userId)) return unchanged;
  const wanted = new Map(
    names
      .map(normaliseGranteeName)
      .filter((name) => checkGroupName(name) === undefined)
      .map((name) => [name.toLowerCase(), name]),
  );
  const events: DomainEvent[] = [];
  let freeSlots = membershipsMax;
  for (const { groupId } of membershipsOf(tables, userId)) {
    const group = must(tables.get(groupTable, [groupId]), "a group that has a member exists");
    // Afterwards, `wanted` contains only the groups that the person still has to join.
    const isStillWanted = wanted.delete(group.name.toLowerCase());
    if (isStillWanted || group.isFromProvider !== true) freeSlots--;
    else events.push({ kind: "groupMembersChanged", groupId, addedIds: [], removedIds: [userId] });
  }
  const groupIds = wanted.size === 0 ? new Map<string, number>() : groupIdsByName(tables);
  const newIds = [...nextIds(tables, "user", Math.min(freeSlots, groupsMax - groupIds.size))];
  for (const [key, name] of wanted) {
    if (freeSlots === 0) break;
    const presentId = groupIds.get(key);
    const groupId = presentId ?? newIds.shift();
    if (groupId === undefined || (presentId !== undefined && !isOpenToProvider(tables, presentId))) continue;
    if (presentId === undefined) events.push({ kind: "groupCreated", groupId, name, isFromProvider: true });
    events.push({ kind: "groupMembersChanged", groupId, addedIds: [userId], removedIds: [] });
    freeSlots--;
  }
  return ok({ events, outcome: {} });
}

function isOpenToProvider(tables: TableReader, groupId: number): boolean {
  const isFull = orderedCount(tables, membersSet(groupId)) >= membersMax;
  return tables.get(groupTable, [groupId])?.isFromProvider === true && !isFull;
}

function managedByProvider({ name, subject }: GroupRecord): Refused {
  const manager = subject === undefined ? "the single sign-on provider" : "the directory";
  return refuse("precondition", `The group "${name}" is managed by ${manager}. Change it there.`);
}

/** Returns the normalised name, or a refusal if it is invalid or in use. `ownId` is the group that is being renamed. */
export function chooseGroupName(tables: TableReader, wanted: string, ownId?: number): Result<string, Refusal> {
  const name = normaliseGranteeName(wanted);
  const problem = checkGroupName(name);
  if (problem !== undefined) return invalid(problem);
  const namesakeId = groupIdsByName(tables).get(name.toLowerCase());
  const isFree = namesakeId === undefined || namesakeId === ownId;
  return isFree ? ok(name) : refuse("nameTaken", `There is already a group named "${name}".`);
}

/** Returns an error message if the name of a group or a team folder is invalid. */
export function checkGroupName(name: string): Phrase | string | undefined {
  if (/^[\s\p{Default_Ignorable_Code_Point}]*$/u.test(name)) return "The name can't be empty.";
  if (name.length > groupNameLengthMax) return `The name can't be longer than ${groupNameLengthMax} characters.`;
  // Normalising also catches characters that only look like "@".
  if (name.normalize("NFKC").includes("@"))
    return 'The name must not contain "@", because it could be mistaken for an e-mail address.';
  return checkPersonName(name);
}
