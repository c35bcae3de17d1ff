import { ok, refused } from "@holdfast/base";
import { trashCount } from "../../files/changes/purge.ts";
import { entryTable } from "../../files/tree/entries.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { notInitialised, invalid, notFound } from "../../kernel/refusals.ts";
import { clusterTable, nextIds } from "../../kernel/state.ts";
import { personOf, userByEmailTable, usersSet, usersTable, type UserRecord } from "../../kernel/users.ts";
import { orderedCount, orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { checkEmail, checkPersonName, normaliseEmail } from "./checks.ts";
import { endSessions } from "./decide-sessions.ts";
import { checkLink } from "./links.ts";

/** An account whose owner chooses the password by a link. */
export function decideInviteUser(
  tables: TableReader,
  command: CommandOf<"inviteUser">,
  context: DecideContext,
): DecideResult {
  if (tables.get(clusterTable, []) === undefined) return notInitialised();
  const email = normaliseEmail(command.email);
  const name = command.name.trim();
  const problem = checkEmail(email) ?? checkPersonName(name) ?? checkLink(command);
  if (problem !== undefined) return invalid(`The person can't be invited: ${problem}`);
  const present = tables.get(userByEmailTable, [email]);
  const user = present === undefined ? undefined : tables.get(usersTable, [present.userId]);
  if (present !== undefined && user !== undefined && isInUse(tables, present.userId, user)) {
    return refused({
      kind: "nameTaken",
      message: "There is already an account with this e-mail address. Nothing was changed.",
    });
  }
  const [newUserId = 0] = nextIds(tables, "user");
  const userId = present?.userId ?? newUserId;
  const { isAdmin, quotaBytes, tokenSha256, lifetimeMs } = command;
  const expiresAtMs = context.atMs + lifetimeMs;
  return ok({
    events: [
      ...(present === undefined ? [withoutPassword(tables, { userId, email, isAdmin })] : []),
      { kind: "userChanged", userId, name, isAdmin, isDisabled: false, quotaBytes },
      { kind: "accountLinkIssued", userId, linkKind: "invitation", tokenSha256, expiresAtMs },
    ],
    outcome: { userId },
  });
}

/**
 * Whether an account is more than an invitation. It may have no password all the same: it signs in with a provider, it
 * was restored without a backup, or it got the files of a removed account.
 */
export function isInUse(tables: TableReader, userId: number, user: UserRecord): boolean {
  return user.passwordHash !== "" || user.lastSignInAtMs > 0 || hasFiles(tables, userId, user);
}

/** Whether anything lies in an account's root folder or in its trash. */
export function hasFiles(tables: TableReader, userId: number, user: UserRecord): boolean {
  return tables.get(entryTable, [user.rootEntryId])?.childCount !== 0 || trashCount(tables, userId) > 0;
}

function withoutPassword(
  tables: TableReader,
  account: Pick<EventOf<"userCreated">, "userId" | "email" | "isAdmin">,
): DomainEvent {
  const [rootEntryId = 0] = nextIds(tables, "entry");
  return { kind: "userCreated", ...account, passwordHash: "", rootEntryId, phone: "", channels: [] };
}

/** Another name, role, state or quota, or other limits. */
export function decideChangeUser(tables: TableReader, command: CommandOf<"changeUser">): DecideResult {
  const { userId } = command;
  const user = personOf(tables, userId);
  if (user === undefined) return notFound("The account");
  const name = command.name?.trim() ?? user.name;
  const problem = checkPersonName(name);
  if (problem !== undefined) return invalid(`The account can't be changed: ${problem}`);
  const { isAdmin = user.isAdmin, isDisabled = user.isDisabled, quotaBytes = user.quotaBytes } = command;
  const lastOne = checkLastAdministrator(tables, userId, { isAdmin, isDisabled });
  if (lastOne !== undefined) return lastOne;
  const hasOtherRights = isAdmin !== user.isAdmin || isDisabled !== user.isDisabled;
  const events: DomainEvent[] = [];
  const { entriesMax = user.entriesMax, uploadsMax = user.uploadsMax } = command;
  if (entriesMax !== user.entriesMax || uploadsMax !== user.uploadsMax)
    events.push({ kind: "userLimitsChanged", userId, entriesMax, uploadsMax });
  if (hasOtherRights || name !== user.name || quotaBytes !== user.quotaBytes)
    events.push({ kind: "userChanged", userId, name, isAdmin, isDisabled, quotaBytes });
  if (hasOtherRights) events.push(...endSessions(tables, userId));
  return ok({ events, outcome: { userId } });
}

/** No more signing in; all sessions end. */
export function decideDisableUser(tables: TableReader, { userId }: CommandOf<"disableUser">): DecideResult {
  return decideChangeUser(tables, { kind: "changeUser", userId, isDisabled: true });
}

/** Signed out everywhere. */
export function decideEndUserSessions(tables: TableReader, { userId }: CommandOf<"endUserSessions">): DecideResult {
  if (personOf(tables, userId) === undefined) return notFound("The account");
  return ok({ events: endSessions(tables, userId), outcome: { userId } });
}

/** The refusal when nobody could administer the cluster after a change of this account; otherwise undefined. */
export function checkLastAdministrator(
  tables: TableReader,
  userId: number,
  change: Pick<UserRecord, "isAdmin" | "isDisabled">,
): { readonly ok: false; readonly error: Refusal } | undefined {
  const user = personOf(tables, userId);
  const isOne = user !== undefined && canAdminister(user);
  if (!isOne || canAdminister({ ...user, ...change }) || hasOtherAdministrator(tables, userId)) return undefined;
  return refused({
    kind: "precondition",
    reason: "LastAdministrator",
    message: "Nobody else is an administrator. Nothing was changed; make somebody else one first.",
  });
}

function canAdminister(user: UserRecord): boolean {
  return user.isAdmin && !user.isDisabled && user.passwordHash !== "";
}

const pageUsers = 100;

function hasOtherAdministrator(tables: TableReader, userId: number): boolean {
  const count = orderedCount(tables, usersSet);
  for (let offset = 0; offset < count; offset += pageUsers)
    for (const key of orderedPage(tables, usersSet, { offset, limit: pageUsers })) {
      const otherId = idAtEnd(key);
      const other = tables.get(usersTable, [otherId]);
      if (otherId !== userId && other !== undefined && canAdminister(other)) return true;
    }
  return false;
}
