import { normaliseEmail, ok, type Result } from "@holdfast/base";
import { trashCount } from "../../changes/deletion/purge.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import { isDirectoryAccount } from "../../kernel/directory.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { isGuest } from "../../kernel/guests.ts";
import { providerAccountTable } from "../../kernel/provider.ts";
import { invalid, notFound, notInitialised, refuse, refuseVerbatim, type Refused } from "../../kernel/refusals.ts";
import { clusterTable, nextId } from "../../kernel/state.ts";
import { accountsByEmail, personOf, usersSet, usersTable, type Account, type UserRecord } from "../../kernel/users.ts";
import { orderedIds } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryOf } from "../../tree/evolve-entries.ts";
import { holdsAnything } from "../../tree/places/children.ts";
import { checkMailbox, checkPersonName } from "./checks.ts";
import { endSessions } from "./decide-sessions.ts";
import { judgeManualChange } from "./directory-rules.ts";
import { checkLink, endLinks } from "./links.ts";

/**
 * Creates an account without a password, and an invitation link that lets the user set a password. If the account
 * already has an unused invitation, that invitation is renewed, and keeps the name, role and quota that
 * the command leaves empty. Errors: `invalidArgument`, `nameTaken`, `unavailable`.
 */
export function decideInviteUser(
  tables: TableReader,
  command: CommandOf<"inviteUser">,
  context: DecideContext,
): DecideResult {
  if (tables.get(clusterTable, []) === undefined) return notInitialised();
  const email = normaliseEmail(command.email);
  const name = command.name.trim();
  const problem = checkMailbox(email) ?? checkPersonName(name) ?? checkLink(command);
  if (problem !== undefined) return invalid(problem);
  const [present, another] = accountsByEmail(tables, email);
  const conversion = another === undefined ? convertGuest(tables, present, command) : undefined;
  if (conversion?.ok === false) return conversion;
  const isTaken = present !== undefined && (another !== undefined || isInUse(tables, present.userId, present.user));
  if (isTaken && conversion === undefined)
    return refuse("nameTaken", "There is already an account with this e-mail address.");
  const userId = present?.userId ?? nextId(tables, "user");
  const { tokenSha256, lifetimeMs } = command;
  const settings = invitedSettings({ ...command, name }, present?.user);
  const { isAdmin } = settings;
  const expiresAtMs = context.atMs + lifetimeMs;
  return ok({
    events: [
      ...(present === undefined ? [withoutPassword(tables, { userId, email, isAdmin })] : []),
      ...(conversion?.value ?? []),
      { kind: "userChanged", userId, ...settings, isDisabled: false },
      { kind: "accountLinkIssued", userId, linkKind: "invitation", tokenSha256, expiresAtMs },
    ],
    outcome: { userId },
  });
}

function invitedSettings({ name, isAdmin, quotaBytes }: CommandOf<"inviteUser">, present: UserRecord | undefined) {
  if (present === undefined) return { name, isAdmin, quotaBytes };
  return {
    name: name || present.name,
    isAdmin: isAdmin || present.isAdmin,
    quotaBytes: quotaBytes || present.quotaBytes,
  };
}

/**
 * Returns the events that turn a guest into a full account, or undefined if the account is not a guest. The guest's
 * sessions end, because a code alone must not give access to a full account. Errors: `nameTaken`, unless the command
 * asks for the conversion.
 */
export function convertGuest(
  tables: TableReader,
  account: Account | undefined,
  { convertsGuest }: Pick<CommandOf<"inviteUser">, "convertsGuest">,
): Result<readonly DomainEvent[], Refusal> | undefined {
  if (account === undefined || !isGuest(account.user)) return undefined;
  const { userId, user } = account;
  if (convertsGuest === true) return ok([{ kind: "guestConverted", userId }, ...endSessions(tables, userId)]);
  return refuse(
    "nameTaken",
    `${user.email} is a guest. To give them a full account that keeps their shares, convert the guest under Admin > People > Guests or with \`holdfast guest convert\`.`,
  );
}

/**
 * Whether an account is in use, as opposed to being an invitation that was never accepted. An account can be in use
 * without having a password. For example, the user may use single sign-on, or an earlier build may have restored the
 * account without a backup.
 */
export function isInUse(tables: TableReader, userId: number, user: UserRecord): boolean {
  const canSignIn = user.passwordHash !== "" || isDirectoryAccount(tables, userId);
  return canSignIn || user.lastSignInAtMs > 0 || hasFiles(tables, userId, user);
}

/** Whether an account has anything in its root folder or its trash, including files that delete markers hide. */
export function hasFiles(tables: TableReader, userId: number, user: UserRecord): boolean {
  return holdsAnything(entryOf(tables, user.rootEntryId)) || trashCount(tables, userId) > 0;
}

/** Returns the event that creates an account without a password. */
export function withoutPassword(
  tables: TableReader,
  account: Pick<EventOf<"userCreated">, "userId" | "email" | "isAdmin">,
): DomainEvent {
  const rootEntryId = nextId(tables, "entry");
  return { kind: "userCreated", ...account, passwordHash: "", rootEntryId, phone: "", channels: [] };
}

/** Changes an account's address, name, role, state, quota or limits. A change of role or state signs it out. */
export function decideChangeUser(tables: TableReader, command: CommandOf<"changeUser">): DecideResult {
  const user = personOf(tables, command.userId);
  if (user === undefined) return notFound("account");
  const noted = judgeManualChange(tables, user, command);
  if (!noted.ok) return noted;
  const changed = changeAccount(tables, user, command);
  if (!changed.ok) return changed;
  return ok({
    ...changed.value,
    events: [...noted.value, ...overruleProvider(tables, command), ...changed.value.events],
  });
}

/**
 * Returns the events that keep the single sign-on provider from undoing an administrator's decision about an account
 * that it has refused. An account that is enabled loses its refused token, and is unchecked until its next sign-in.
 */
function overruleProvider(
  tables: TableReader,
  { userId, isDisabled }: CommandOf<"changeUser">,
): readonly DomainEvent[] {
  const account = tables.get(providerAccountTable, [userId])?.account;
  if (account?.isActive !== false || isDisabled === undefined) return [];
  const set = {
    kind: "providerAccountSet",
    userId,
    ...account,
    isActive: !isDisabled,
    isDisabledByProvider: false,
  } as const;
  return isDisabled ? [set] : [set, { kind: "providerTokenSet", userId, token: undefined }];
}

/** Like `decideChangeUser`, but it can also change the fields that the directory or the provider manages. */
export function changeAccount(tables: TableReader, user: UserRecord, command: CommandOf<"changeUser">): DecideResult {
  const { userId } = command;
  const name = command.name?.trim() ?? user.name;
  const problem = checkPersonName(name);
  if (problem !== undefined) return invalid(problem);
  const { isAdmin = user.isAdmin, isDisabled = user.isDisabled, quotaBytes = user.quotaBytes } = command;
  const lastAdminRefusal = checkLastAdministrator(tables, userId, { isAdmin, isDisabled });
  if (lastAdminRefusal !== undefined) return lastAdminRefusal;
  const changesRights = isAdmin !== user.isAdmin || isDisabled !== user.isDisabled;
  const readdressed = changeEmail(tables, { userId, user }, command.email);
  if (!readdressed.ok) return readdressed;
  const events = [...readdressed.value];
  const { entriesMax = user.entriesMax, uploadsMax = user.uploadsMax } = command;
  if (entriesMax !== user.entriesMax || uploadsMax !== user.uploadsMax)
    events.push({ kind: "userLimitsChanged", userId, entriesMax, uploadsMax });
  if (changesRights || name !== user.name || quotaBytes !== user.quotaBytes)
    events.push({ kind: "userChanged", userId, name, isAdmin, isDisabled, quotaBytes });
  if (changesRights) events.push(...endSessions(tables, userId));
  return ok({ events, outcome: { userId } });
}

function changeEmail(tables: TableReader, { userId, user }: Account, wanted?: string): Result<DomainEvent[], Refusal> {
  const email = wanted === undefined ? user.email : normaliseEmail(wanted);
  if (email === user.email) return ok([]);
  // Password links were sent to the former address, which may now belong to someone else.
  const events: DomainEvent[] = [{ kind: "userEmailChanged", userId, email }, ...endLinks(tables, userId)];
  return checkNewEmail(tables, userId, email) ?? ok(events);
}

/** Refuses a normalised address that is invalid or belongs to another account. Returns undefined otherwise. */
export function checkNewEmail(tables: TableReader, userId: number, email: string): Refused | undefined {
  const problem = checkMailbox(email);
  if (problem !== undefined) return invalid(problem);
  const isTaken = accountsByEmail(tables, email).some((account) => account.userId !== userId);
  return isTaken ? refuse("nameTaken", "There is already an account with this e-mail address.") : undefined;
}

/** Disables an account and ends its sessions. */
export function decideDisableUser(tables: TableReader, { userId }: CommandOf<"disableUser">): DecideResult {
  return decideChangeUser(tables, { kind: "changeUser", userId, isDisabled: true });
}

/** Signs an account out everywhere. */
export function decideEndUserSessions(tables: TableReader, { userId }: CommandOf<"endUserSessions">): DecideResult {
  if (personOf(tables, userId) === undefined) return notFound("account");
  return ok({ events: endSessions(tables, userId), outcome: { userId } });
}

/** Refuses a change that would leave the cluster without an administrator. Returns undefined otherwise. */
export function checkLastAdministrator(
  tables: TableReader,
  userId: number,
  change: Pick<UserRecord, "isAdmin" | "isDisabled">,
): Refused | undefined {
  const user = personOf(tables, userId);
  if (user === undefined || !canAdminister(user) || canAdminister(change)) return undefined;
  // Single sign-on may fail or be turned off, so only an administrator with a password can replace another who has one.
  const canReplace = (other: UserRecord) =>
    canAdminister(other) && (other.passwordHash !== "" || user.passwordHash === "");
  if (hasOtherUser(tables, userId, canReplace)) return undefined;
  return refuseVerbatim(
    "precondition",
    user.passwordHash === ""
      ? "This is the only administrator. Nothing was changed. First make another user an administrator."
      : "This is the only administrator who can sign in with a password. Nothing was changed. First make another user who has a password an administrator.",
    "LastAdministrator",
  );
}

function canAdminister({ isAdmin, isDisabled }: Pick<UserRecord, "isAdmin" | "isDisabled">): boolean {
  return isAdmin && !isDisabled;
}

function hasOtherUser(tables: TableReader, userId: number, matches: (user: UserRecord) => boolean): boolean {
  return orderedIds(tables, usersSet, { offset: 0, limit: Infinity }).some((otherId) => {
    const other = tables.get(usersTable, [otherId]);
    return otherId !== userId && other !== undefined && matches(other);
  });
}
