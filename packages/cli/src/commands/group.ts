import { listWords } from "@holdfast/base";
import type { Group } from "@holdfast/proto/master/v1/teams";
import { defineCommand, type Command } from "../command.ts";
import { formatTable } from "../output.ts";
import { openSession, type Session } from "../session.ts";
import { confirm } from "../terminal.ts";
import { sendChange, withRetries } from "../transfer/retry.ts";
import { anyText, yesOption } from "../values.ts";
import { findNamed, profileDocument } from "./share-words.ts";
import { userWith } from "./user.ts";

const groupArgument = { value: anyText("GROUP", "group"), help: "the name of a group" } as const;
const membersArgument = { value: anyText("EMAIL", "user"), isRepeated: true, help: "addresses of accounts" } as const;
/** The server accepts at most this many members in one change. */
const changedAtOnceMax = 250;

export const groupLs = defineCommand({
  name: "group ls",
  summary: "list groups",
  options: { user: { value: anyText("EMAIL", "user"), help: "only the groups of this account" } },
  examples: ["holdfast group ls", "holdfast group ls --user ada@example.org"],
  async run({ user }, { output }) {
    const session = await openSession();
    // The user id 0 lists all groups.
    const [userId = 0n] = user === undefined ? [] : await userIdsOf(session, [user]);
    const { groups } = await withRetries(() => session.teamAdmin.listGroups({ userId }));
    output.document({ groups: groups.map(groupDocument) });
    const rows = groups.map(({ name, memberCount, shareCount, isFromProvider }) => [
      name,
      memberCount,
      shareCount,
      isFromProvider ? "sign-in provider" : "administrators",
    ]);
    output.line(groups.length === 0 ? "No groups." : formatTable(["NAME", "MEMBERS", "SHARES", "KEPT BY"], rows));
  },
});

export const groupShow = defineCommand({
  name: "group show",
  summary: "list the members of a group",
  arguments: { group: groupArgument },
  examples: ["holdfast group show Board"],
  async run(given, { output }) {
    const session = await openSession();
    const group = await findGroup(session, given.group);
    const { members } = await withRetries(() => session.teamAdmin.listGroupMembers({ groupId: group.groupId }));
    output.document({ ...groupDocument(group), members: members.map(profileDocument) });
    const rows = members.map(({ email, name, isDisabled }) => [email, name, isDisabled ? "disabled" : ""]);
    output.line(members.length === 0 ? `${group.name} has no members.` : formatTable(["E-MAIL", "NAME", ""], rows));
  },
});

export const groupCreate = defineCommand({
  name: "group create",
  summary: "make a group that people can share with",
  arguments: {
    name: { value: anyText("NAME"), help: 'without "@"' },
    email: { ...membersArgument, isOptional: true, help: "addresses of its first members" },
  },
  examples: ["holdfast group create Board ada@example.org bo@example.org"],
  async run({ name, email: emails }, { output }) {
    const session = await openSession();
    const userIds = await userIdsOf(session, emails);
    const { groupId } = await sendChange(session.teamAdmin.createGroup, { name });
    await changeMembers(session, groupId, "addedIds", userIds);
    output.document(groupDocument(await findGroup(session, name)));
    output.line(`The group ${name} was made.`);
  },
});

export const groupRename = defineCommand({
  name: "group rename",
  summary: "rename a group; its shares stay",
  arguments: { group: groupArgument, name: { value: anyText("NAME"), help: "its new name" } },
  examples: ["holdfast group rename Board Directors"],
  async run({ group: formerName, name }, { output }) {
    const session = await openSession();
    const { groupId } = await findGroup(session, formerName);
    await withRetries(() => session.teamAdmin.renameGroup({ groupId, name }));
    output.document(groupDocument(await findGroup(session, name)));
    output.line(`The group ${formerName} is named ${name} now.`);
  },
});

function memberCommand(verb: string, summary: string, list: "addedIds" | "removedIds"): Command {
  return defineCommand({
    name: `group ${verb}`,
    summary,
    arguments: { group: groupArgument, email: membersArgument },
    examples: [`holdfast group ${verb} Board jonna@example.org`],
    async run({ group: word, email: emails }, { output }) {
      const session = await openSession();
      const { groupId, name } = await findGroup(session, word);
      await changeMembers(session, groupId, list, await userIdsOf(session, emails));
      output.document(groupDocument(await findGroup(session, name)));
      const state = `${emails.length === 1 ? "is" : "are"} ${list === "addedIds" ? "in" : "not in"}`;
      output.line(`${listWords(emails)} ${state} ${name} now.`);
    },
  });
}

/** Adds people to a group. It is not an error if one of them is already a member. */
export const groupAddMember = memberCommand("add-member", "put people into a group", "addedIds");

/** Removes people from a group. It is not an error if one of them is not a member. */
export const groupRemoveMember = memberCommand("remove-member", "take people out of a group", "removedIds");

export const groupRemove = defineCommand({
  name: "group remove",
  summary: "remove a group, and end its shares",
  arguments: { group: groupArgument },
  options: { yes: yesOption },
  examples: ["holdfast group remove Board"],
  async run(given, { output, terminal }) {
    const session = await openSession();
    const group = await findGroup(session, given.group);
    const { groupId, name, shareCount } = group;
    const loss = `${shareCount} ${shareCount === 1 ? "share ends" : "shares end"} with it.`;
    if (terminal.isInteractive && !given.yes) await confirm(terminal, `Really remove ${name}? ${loss}`);
    await session.teamAdmin.removeGroup({ groupId });
    output.document(groupDocument(group));
    output.line(`The group ${name} was removed.`);
  },
});

function groupDocument({ groupId, name, memberCount, shareCount, isFromProvider }: Group) {
  return { groupId, name, memberCount, shareCount, isFromProvider };
}

async function changeMembers(
  session: Session,
  groupId: bigint,
  list: "addedIds" | "removedIds",
  userIds: readonly bigint[],
): Promise<void> {
  for (let start = 0; start < userIds.length; start += changedAtOnceMax) {
    const request = { groupId, [list]: userIds.slice(start, start + changedAtOnceMax) };
    await withRetries(() => session.teamAdmin.changeGroupMembers(request));
  }
}

async function findGroup(session: Session, word: string): Promise<Group> {
  const { groups } = await withRetries(() => session.teamAdmin.listGroups({}));
  return findNamed(groups, word, "There is no group");
}

/** Looks up all accounts at once, so that an unknown address changes nothing. Errors: `notFound`. */
async function userIdsOf(session: Session, emails: readonly string[]): Promise<readonly bigint[]> {
  const { users } = await withRetries(() => session.admin.listUsers({}));
  return emails.map((email) => userWith(users, email).userId);
}
