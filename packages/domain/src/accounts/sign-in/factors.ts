import { must, ok } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { invalid, notFound, refuse } from "../../kernel/refusals.ts";
import { personOf, usersTable } from "../../kernel/users.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { checkContact } from "../users/checks.ts";
import { authenticatorTable } from "./state.ts";
import { checkFactorLeft } from "./two-factor-policy.ts";

/**
 * Sets the channels through which a user receives sign-in codes. The command can also remove another user's
 * authenticator app, for example after a phone is lost. Only administrators send this command. Errors: `notFound`,
 * `invalidArgument`, `precondition`, `denied`.
 */
export function decideSetFactors(tables: TableReader, command: CommandOf<"setCodeWays">): DecideResult {
  const { userId, phone, channels } = command;
  if (personOf(tables, userId) === undefined) return notFound("account");
  const problem = checkContact(phone, channels);
  if (problem !== undefined) return invalid(problem);
  if (channels.includes("sms") && phone === "")
    return refuse("invalidArgument", "Enter a phone number to send codes by SMS.");
  const events = changesTo(tables, command);
  const keepsApp = !command.isAuthenticatorRemoved && tables.get(authenticatorTable, [userId]) !== undefined;
  const isOwnChange = command.isOwnAccount === true && events.length > 0;
  const refusal = isOwnChange ? checkFactorLeft(tables, keepsApp || channels.length > 0) : undefined;
  if (refusal !== undefined) return refusal;
  if (isOwnChange && events.some(({ kind }) => kind === "authenticatorRemoved"))
    return refuse("denied", "To remove your own authenticator app, open the Security page and enter a code.");
  return ok({ events, outcome: { userId } });
}

/** Returns the events that turn off two-factor authentication for an account. */
export function endTwoFactor(tables: TableReader, userId: number): readonly DomainEvent[] {
  return changesTo(tables, { userId, phone: "", channels: [], isAuthenticatorRemoved: true });
}

function changesTo(tables: TableReader, wanted: Omit<CommandOf<"setCodeWays">, "kind">): readonly DomainEvent[] {
  const { userId, phone, channels, isAuthenticatorRemoved } = wanted;
  const user = must(personOf(tables, userId), "the account exists");
  const events: DomainEvent[] = [];
  if (phone !== user.phone || channels.join() !== user.channels.join())
    events.push({ kind: "codeWaysSet", userId, phone, channels });
  if (isAuthenticatorRemoved && tables.get(authenticatorTable, [userId]) !== undefined)
    events.push({ kind: "authenticatorRemoved", userId });
  return events;
}

/** Stores the account's phone number and the channels for its codes. */
export function evolveFactorsSet(tables: Tables, { userId, phone, channels }: EventOf<"codeWaysSet">): void {
  const user = personOf(tables, userId);
  if (user !== undefined) tables.set(usersTable, [userId], { ...user, phone, channels });
}
