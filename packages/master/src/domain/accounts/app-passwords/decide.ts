import { ok, refused, utf8Length } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import { checkFeatureLevel, featureLevels } from "../../kernel/feature-level.ts";
import { invalid, notFound } from "../../kernel/refusals.ts";
import { personOf } from "../../kernel/users.ts";
import { orderedPage } from "../../store/ordered-index.ts";
import type { TableReader } from "../../store/tables.ts";
import { restOfTimeKey } from "../../store/time-key.ts";
import { checkToken } from "../users/checks.ts";
import { appPasswordsSet, appPasswordTable } from "../../kernel/app-passwords.ts";

/** App passwords that one account may have, with expired ones. */
export const appPasswordsOfUserMax = 100;
const nameBytesMax = 100;
const lifetimeMsMax = 10 * 366 * 24 * 3_600_000;

/** A new password for a program. */
export function decideCreateAppPassword(
  tables: TableReader,
  command: CommandOf<"createAppPassword">,
  context: DecideContext,
): DecideResult {
  const { tokenSha256, userId, name, isReadOnly, lifetimeMs } = command;
  const problem = checkToken(tokenSha256) ?? checkName(name);
  if (problem !== undefined) return invalid(`The app password can't be made: ${problem}`);
  if (lifetimeMs > lifetimeMsMax) return invalid("An app password lasts at most 10 years, or without a limit");
  // Absent unless it is given, because masters below the feature level don't know the field.
  const permission = command.mayDeletePermanently === true ? { mayDeletePermanently: true } : undefined;
  if (permission !== undefined) {
    if (isReadOnly) return invalid("An app password that can only read can't delete permanently");
    const tooEarly = checkFeatureLevel(tables, featureLevels.integrity);
    if (tooEarly !== undefined) return tooEarly;
  }
  const user = personOf(tables, userId);
  if (user === undefined) return notFound("The account");
  if (user.isDisabled) return refused({ kind: "denied", message: "This account is disabled. Ask an administrator." });
  if (tables.get(appPasswordTable, [tokenSha256]) !== undefined)
    return refused({ kind: "precondition", message: "This app password exists already. Nothing was changed." });
  const present = appPasswordsOf(tables, userId);
  if (present.length >= appPasswordsOfUserMax) {
    return refused({
      kind: "precondition",
      message: `An account has at most ${appPasswordsOfUserMax} app passwords. Nothing was changed; end one first.`,
    });
  }
  if (present.some((hash) => tables.get(appPasswordTable, [hash])?.name === name)) {
    return refused({
      kind: "nameTaken",
      message: `There is already an app password "${name}". Nothing was changed; choose another name, or end that one.`,
    });
  }
  const folderId = command.folderId === user.rootEntryId ? 0 : command.folderId;
  const expiresAtMs = lifetimeMs === 0 ? 0 : context.atMs + lifetimeMs;
  return ok({
    events: [
      { kind: "appPasswordCreated", tokenSha256, userId, name, isReadOnly, folderId, expiresAtMs, ...permission },
    ],
    outcome: {},
  });
}

function checkName(name: string): string | undefined {
  if (name.trim() === "" || name !== name.trim()) return "it needs a name without blanks at its ends";
  if (!name.isWellFormed() || /\p{Cc}/u.test(name)) return "its name has characters that can't be shown";
  return utf8Length(name) > nameBytesMax ? `its name is longer than ${nameBytesMax} bytes` : undefined;
}

/** Hashes of an account's app passwords, newest first. */
export function appPasswordsOf(tables: TableReader, userId: number): readonly Uint8Array[] {
  return orderedPage(tables, appPasswordsSet(userId), { offset: 0, limit: appPasswordsOfUserMax }).map(restOfTimeKey);
}

/** No more access with it. */
export function decideEndAppPassword(tables: TableReader, command: CommandOf<"endAppPassword">): DecideResult {
  const { tokenSha256, userId } = command;
  const problem = checkToken(tokenSha256);
  if (problem !== undefined) return invalid(`The app password can't be ended: ${problem}`);
  const present = tables.get(appPasswordTable, [tokenSha256]);
  if (present?.userId !== userId) return notFound("The app password");
  return ok({ events: [{ kind: "appPasswordEnded", tokenSha256, userId, name: present.name }], outcome: {} });
}

/** The end of every app password of an account. */
export function endAppPasswords(tables: TableReader, userId: number): readonly EventOf<"appPasswordEnded">[] {
  return appPasswordsOf(tables, userId).flatMap((tokenSha256) => {
    const present = tables.get(appPasswordTable, [tokenSha256]);
    return present === undefined ? [] : [{ kind: "appPasswordEnded", tokenSha256, userId, name: present.name }];
  });
}
