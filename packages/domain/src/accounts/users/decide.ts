import { dayMs, equalBytes, normaliseEmail, ok, phrase, taskActors } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent } from "../../kernel/events.ts";
import { decided, invalid, notFound, notInitialised, refuse, refuseVerbatim } from "../../kernel/refusals.ts";
import { clusterTable, nextId } from "../../kernel/state.ts";
import { accountsByEmail, personOf, type Account } from "../../kernel/users.ts";
import type { TableReader } from "../../store/tables.ts";
import { checkContact, checkEmail, checkPasswordHash, checkPersonName, checkToken } from "./checks.ts";
import { convertGuest } from "./decide-people.ts";
import { endSessions } from "./decide-sessions.ts";
import { checkLocalPassword } from "./directory-rules.ts";
import { changePassword, endLinks, lockOutThief } from "./links.ts";
import { setupLinks } from "./state.ts";
import { findUnclaimedAccount, isSetUp } from "./unclaimed.ts";

/**
 * Creates an account. The request comes from an administrator, from the setup link, or from a gateway at startup.
 * Errors: `invalidArgument`, `denied`, `nameTaken`, `precondition`, `unavailable`.
 */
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
    checkFirstPassword(command.passwordHash, context) ??
    checkContact(command.phone, command.channels);
  if (problem !== undefined) return invalid(problem);
  const isSetup = command.setupTokenSha256.length > 0;
  if (isSetup && !isValidSetupToken(tables, command.setupTokenSha256, context))
    return refuseVerbatim(
      "denied",
      phrase(
        "This setup link is invalid, has expired or has already been used. Use the last link that Holdfast printed, or restart Holdfast to get a new one.",
      ),
    );
  const [present, another] = accountsByEmail(tables, email);
  // If the address is ambiguous, overwriting could hit the wrong account.
  const isForced = command.isForced && another === undefined;
  if (present !== undefined) return decidePresentUser(tables, { ...command, isForced }, present);
  const { passwordHash, phone, channels } = command;
  const isAdmin = command.isAdmin || isSetup;
  const unclaimed = isAdmin ? findUnclaimedAccount(tables) : undefined;
  const userId = unclaimed?.userId ?? nextId(tables, "user");
  const rootEntryId = unclaimed?.user.rootEntryId ?? nextId(tables, "entry");
  const fields = { userId, passwordHash, isAdmin, phone, channels };
  const events: DomainEvent[] =
    unclaimed === undefined
      ? [{ kind: "userCreated", ...fields, email, rootEntryId }]
      : [{ kind: "userEmailChanged", userId, email }, { kind: "userReplaced", ...fields }, ...endLinks(tables, userId)];
  if (name !== "") events.push({ kind: "userChanged", userId, name, isAdmin, isDisabled: false, quotaBytes: 0 });
  return ok({ events, outcome: { userId, entryId: rootEntryId } });
}

/** Like `checkPasswordHash`, but lets single sign-on create an account without a password. */
function checkFirstPassword(passwordHash: string, { actor }: DecideContext): string | undefined {
  return passwordHash === "" && actor === taskActors.signIn ? undefined : checkPasswordHash(passwordHash);
}

/**
 * Decides a request to create an account whose e-mail address is already in use. Depending on the command's options,
 * the existing account is kept, gets a new password or is converted from a guest, or the command is refused.
 */
function decidePresentUser(
  tables: TableReader,
  command: CommandOf<"createUser">,
  { userId, user }: Account,
): DecideResult {
  const outcome = { userId, entryId: user.rootEntryId };
  if (command.keepExisting) return ok({ events: [], outcome });
  const isAdmin = command.isAdmin || user.isAdmin;
  const phone = command.phone || user.phone;
  const channels = command.channels.length > 0 ? command.channels : user.channels;
  const { passwordHash } = command;
  const replaced = { kind: "userReplaced", userId, passwordHash, isAdmin, phone, channels } as const;
  const conversion = convertGuest(tables, { userId, user }, command);
  if (conversion !== undefined)
    return conversion.ok ? ok({ events: [...conversion.value, replaced], outcome }) : conversion;
  if (!command.isForced) return refuse("nameTaken", "There is already an account with this e-mail address.");
  const ended = [...endLinks(tables, userId), ...endSessions(tables, userId), ...lockOutThief(tables, userId)];
  return checkLocalPassword(tables, userId) ?? ok({ events: [replaced, ...ended], outcome });
}

function isValidSetupToken(tables: TableReader, tokenSha256: Uint8Array, { atMs }: DecideContext): boolean {
  if (isSetUp(tables)) return false;
  return setupLinks(tables).some((link) => link.expiresAtMs > atMs && equalBytes(link.tokenSha256, tokenSha256));
}

/** Changes a password, revokes the account's password links, and ends all its sessions except the caller's. */
export function decideChangePassword(tables: TableReader, command: CommandOf<"changePassword">): DecideResult {
  const { userId, passwordHash, keepTokenSha256 } = command;
  const problem = checkPasswordHash(passwordHash);
  if (problem !== undefined) return invalid(problem);
  if (personOf(tables, userId) === undefined) return notFound("account");
  const refusal = checkLocalPassword(tables, userId);
  if (refusal !== undefined) return refusal;
  const events = changePassword(tables, userId, passwordHash).filter(
    (event) => event.kind !== "sessionEnded" || !equalBytes(event.tokenSha256, keepTokenSha256),
  );
  return ok({ events, outcome: { userId } });
}

const setupLifetimeMsMax = 30 * dayMs;

/**
 * Issues a setup link, which is used to create the first account. The links of other gateways stay valid, because
 * machines that start together each print their own link.
 */
export function decideIssueSetupToken(
  tables: TableReader,
  command: CommandOf<"issueSetupToken">,
  context: DecideContext,
): DecideResult {
  if (tables.get(clusterTable, []) === undefined) return notInitialised();
  const { tokenSha256, lifetimeMs } = command;
  const problem = checkToken(tokenSha256);
  if (problem !== undefined) return invalid(problem);
  if (lifetimeMs < 1 || lifetimeMs > setupLifetimeMsMax)
    return invalid("The lifetime of a setup link must be between 1 ms and 30 days.");
  if (isSetUp(tables)) {
    return refuseVerbatim(
      "precondition",
      "Holdfast has already been set up. Nothing was changed. Sign in instead.",
      "AlreadySetUp",
    );
  }
  return decided({
    kind: "setupTokenIssued",
    tokenSha256,
    expiresAtMs: context.atMs + lifetimeMs,
    issuer: context.actor,
  });
}
