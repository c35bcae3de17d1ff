import { equalBytes, ok, refused, type Result } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult, Refusal } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { notInitialised, invalid, notFound } from "../../kernel/refusals.ts";
import { clusterTable, nextIds } from "../../kernel/state.ts";
import { personOf, userByEmailTable, usersSet, usersTable, type UserRecord } from "../../kernel/users.ts";
import { orderedCount } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkContact, checkEmail, checkPasswordHash, checkPersonName, checkToken, normaliseEmail } from "./checks.ts";
import { checkLastAdministrator } from "./decide-people.ts";
import { endSessions } from "./decide-sessions.ts";
import { endLinks } from "./links.ts";
import { setupTable } from "./state.ts";

/** An account; by an administrator, by the set-up link, or at the cluster's start. */
export function decideCreateUser(
  tables: TableReader,
  command: CommandOf<"createUser">,
  context: DecideContext,
): DecideResult {
  if (tables.get(clusterTable, []) === undefined) return notInitialised();
  const email = normaliseEmail(command.email);
  const name = command.name?.trim() ?? "";
  const problem =
    checkEmail(email) ??
    checkPersonName(name) ??
    checkPasswordHash(command.passwordHash) ??
    checkContact(command.phone, command.channels);
  if (problem !== undefined) return invalid(`The account can't be made: ${problem}`);
  const isSetup = command.setupTokenSha256.length > 0;
  const allowed = isSetup ? checkSetupToken(tables, command.setupTokenSha256, context) : ok(undefined);
  if (!allowed.ok) return allowed;
  const present = tables.get(userByEmailTable, [email]);
  const user = present === undefined ? undefined : tables.get(usersTable, [present.userId]);
  if (present !== undefined && user !== undefined)
    return decidePresentUser(tables, command, { userId: present.userId, user });
  const [userId = 0] = nextIds(tables, "user");
  const [rootEntryId = 0] = nextIds(tables, "entry");
  const { passwordHash, phone, channels } = command;
  const isAdmin = command.isAdmin || isSetup;
  const events: DomainEvent[] = [
    { kind: "userCreated", userId, email, passwordHash, isAdmin, rootEntryId, phone, channels },
  ];
  if (name !== "") events.push({ kind: "userChanged", userId, name, isAdmin, isDisabled: false, quotaBytes: 0 });
  return ok({ events, outcome: { userId, entryId: rootEntryId } });
}

function decidePresentUser(
  tables: TableReader,
  command: CommandOf<"createUser">,
  present: { readonly userId: number; readonly user: UserRecord },
): DecideResult {
  const { userId, user } = present;
  const outcome = { userId, entryId: user.rootEntryId };
  if (command.keepExisting) return ok({ events: [], outcome });
  if (!command.isForced) {
    return refused({
      kind: "nameTaken",
      message: "There is already an account with this e-mail address. Nothing was changed.",
    });
  }
  const { passwordHash, isAdmin, phone, channels } = command;
  const lastOne = checkLastAdministrator(tables, userId, { isAdmin, isDisabled: false });
  if (lastOne !== undefined) return lastOne;
  const replaced = { kind: "userReplaced", userId, passwordHash, isAdmin, phone, channels } as const;
  return ok({ events: [replaced, ...endLinks(tables, userId), ...endSessions(tables, userId)], outcome });
}

function checkSetupToken(
  tables: TableReader,
  tokenSha256: Uint8Array,
  context: DecideContext,
): Result<undefined, Refusal> {
  const setup = tables.get(setupTable, []);
  const isValid =
    setup !== undefined &&
    orderedCount(tables, usersSet) === 0 &&
    setup.expiresAtMs > context.atMs &&
    equalBytes(setup.tokenSha256, tokenSha256);
  if (isValid) return ok(undefined);
  return refused({
    kind: "denied",
    message:
      "The set-up link is wrong, was used or has expired. Nothing was changed; restart the gateway for a new one.",
  });
}

/** Another password; other sessions of the account end. */
export function decideChangePassword(tables: TableReader, command: CommandOf<"changePassword">): DecideResult {
  const { userId, passwordHash, keepTokenSha256 } = command;
  const problem = checkPasswordHash(passwordHash);
  if (problem !== undefined) return invalid(`The password can't be changed: ${problem}`);
  if (personOf(tables, userId) === undefined) return notFound("The account");
  const events: DomainEvent[] = [{ kind: "userPasswordChanged", userId, passwordHash }, ...endLinks(tables, userId)];
  for (const event of endSessions(tables, userId)) {
    if (event.kind === "signInEnded" || !equalBytes(event.tokenSha256, keepTokenSha256)) events.push(event);
  }
  return ok({ events, outcome: { userId } });
}

/** Life of a set-up link, at most. */
const setupLifetimeMsMax = 30 * 24 * 3_600_000;

/** The link with which the first account is made; replaces the one that is out. */
export function decideIssueSetupToken(
  tables: TableReader,
  command: CommandOf<"issueSetupToken">,
  context: DecideContext,
): DecideResult {
  if (tables.get(clusterTable, []) === undefined) return notInitialised();
  const { tokenSha256, lifetimeMs } = command;
  const problem = checkToken(tokenSha256);
  if (problem !== undefined) return invalid(`The set-up link can't be made: ${problem}`);
  if (lifetimeMs < 1 || lifetimeMs > setupLifetimeMsMax) return invalid("The life of a set-up link is 1 ms to 30 days");
  if (orderedCount(tables, usersSet) > 0) {
    return refused({
      kind: "precondition",
      reason: "AlreadySetUp",
      message: "There is already an account. Nothing was changed; sign in instead.",
    });
  }
  return ok({
    events: [{ kind: "setupTokenIssued", tokenSha256, expiresAtMs: context.atMs + lifetimeMs }],
    outcome: {},
  });
}
