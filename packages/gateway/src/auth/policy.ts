import { dayMs, hourMs, minuteMs, phrase, type Phrase } from "@holdfast/base";
import { isLimitedToFolder, readOnlyMessage } from "../fs/caller.ts";

/** The time limits of a session. */
export interface SessionLifetime {
  /** The time from sign-in until the session expires. The masters enforce it for all gateways. */
  readonly absoluteMs: number;
  /** The time without requests after which the browser's cookie expires. */
  readonly idleMs: number;
}

const lifetimes = {
  user: { absoluteMs: dayMs, idleMs: hourMs },
  keptUser: { absoluteMs: 30 * dayMs, idleMs: 14 * dayMs },
  admin: { absoluteMs: 8 * hourMs, idleMs: 15 * minuteMs },
  cli: { absoluteMs: 30 * dayMs, idleMs: 30 * dayMs },
} as const satisfies Record<string, SessionLifetime>;

/** Chooses the limits of a new session. */
export function sessionLifetime(session: {
  readonly isAdmin: boolean;
  readonly channel: SessionChannel;
  readonly keepSignedIn: boolean;
}): SessionLifetime {
  if (session.channel === "cli") return lifetimes.cli;
  if (session.isAdmin) return lifetimes.admin;
  return session.keepSignedIn ? lifetimes.keptUser : lifetimes.user;
}

/** Derives the idle limit of a stored session. A long absolute limit means that the user chose to stay signed in. */
export function sessionIdleMs(session: {
  readonly isAdmin: boolean;
  readonly channel: string;
  readonly absoluteMs: number;
}): number {
  const { isAdmin, absoluteMs } = session;
  const keepSignedIn = absoluteMs > lifetimes.user.absoluteMs;
  return sessionLifetime({ isAdmin, channel: sessionChannelOf(session.channel), keepSignedIn }).idleMs;
}

/** The kind of client that a session belongs to. */
export type SessionChannel = "browser" | "cli";

/** Converts the channel in a request or a stored session. Anything but "cli" means a browser. */
export function sessionChannelOf(text: string): SessionChannel {
  return text === "cli" ? "cli" : "browser";
}

const passwordCharactersMin = 8;
const passwordCharactersMax = 256;

/**
 * Returns the reason why a password is not allowed, or undefined if it is allowed. Only the password's length is
 * checked. Source: OWASP ASVS 6.2.1 to 6.2.12.
 */
export function checkPassword(password: string): Phrase | undefined {
  const characters = Array.from(password).length;
  if (characters < passwordCharactersMin)
    return phrase("The password must have at least {min} characters.", { min: passwordCharactersMin });
  if (characters > passwordCharactersMax)
    return phrase("The password can have at most {max} characters.", { max: passwordCharactersMax });
  return undefined;
}

const emailCharactersMax = 254;

/**
 * Returns the reason why a string is not a valid e-mail address, or undefined if it looks valid. Only obvious mistakes
 * are refused.
 */
export function checkEmail(email: string): Phrase | undefined {
  const trimmed = email.trim();
  if (trimmed.length > emailCharactersMax) return phrase("The e-mail address is too long.");
  if (!/^[^\s@]+@[^\s@]+$/.test(trimmed) || hasControlCharacter(trimmed))
    return phrase("This is not a valid e-mail address.");
  return undefined;
}

/** Returns an e-mail address in the form in which it is stored and compared. */
export function normalisedEmail(email: string): string {
  return email.trim().toLowerCase();
}

function hasControlCharacter(text: string): boolean {
  return Array.from(text).some((character) => character < " " || character === "\u007f");
}

/**
 * The permission that a request requires.
 * - `nobody`: The sender does not have to be signed in.
 * - `read`, `write`: The sender needs access to files, with a session or an app password.
 * - `purge`: The sender must be allowed to delete permanently. An app password needs a separate permission for this.
 * - `readAll`, `writeAll`, `purgeAll`: These also exclude app passwords that are limited to a folder.
 * - `person`, `administrator`: The sender needs a session. An app password is not enough.
 * - `confirmedPerson`, `confirmedAdministrator`: The user must also have entered their password recently.
 */
export type Permission =
  | "nobody"
  | "read"
  | "write"
  | "purge"
  | "readAll"
  | "writeAll"
  | "purgeAll"
  | "person"
  | "confirmedPerson"
  | "administrator"
  | "confirmedAdministrator";

/** The properties of a caller that determine which requests are allowed. */
export interface Permitted {
  readonly isAdmin: boolean;
  readonly access: {
    readonly isApp: boolean;
    readonly isReadOnly: boolean;
    readonly mayDeletePermanently: boolean;
    readonly folderId: bigint;
  };
  /** When the user last entered their password. */
  readonly confirmedAtMs: number;
}

const confirmedMsMax = 10 * minuteMs;

/** Returns the reason why a caller lacks a permission, or undefined if the caller has the permission. */
export function checkPermission(
  permission: Permission,
  caller: Permitted,
  nowMs: number,
): { readonly kind: "denied" | "passwordNeeded"; readonly message: Phrase | string } | undefined {
  const denied = (message: Phrase | string) => ({ kind: "denied", message }) as const;
  const { isApp, isReadOnly, mayDeletePermanently } = caller.access;
  const isPurge = permission === "purge" || permission === "purgeAll";
  const isWrite = permission === "write" || permission === "writeAll" || isPurge;
  if (permission === "nobody" || permission === "read") return undefined;
  if (isWrite && isReadOnly) return denied(readOnlyMessage);
  if (isPurge && !mayDeletePermanently) {
    return denied(
      "This app password is not allowed to delete items permanently, empty the trash, or delete or unpin versions. Nothing was changed. Sign in with your account password, or create an app password that has this permission.",
    );
  }
  if (permission === "write" || permission === "purge") return undefined;
  if (permission === "readAll" || permission === "writeAll" || permission === "purgeAll")
    return isLimitedToFolder(caller.access)
      ? denied("This app password is limited to one folder, so it cannot do this. Nothing was changed.")
      : undefined;
  if (isApp)
    return denied("App passwords can only access files. Nothing was changed. Sign in with your account password.");
  const isForAdmin = permission === "administrator" || permission === "confirmedAdministrator";
  if (isForAdmin && !caller.isAdmin) return denied(phrase("Only administrators can do this. Nothing was changed."));
  const needsConfirmation = permission === "confirmedPerson" || permission === "confirmedAdministrator";
  if (!needsConfirmation || nowMs - caller.confirmedAtMs <= confirmedMsMax) return undefined;
  return {
    kind: "passwordNeeded",
    message: phrase(
      "Enter your password again to continue. You last entered it more than {minutes} minutes ago. Nothing was changed.",
      { minutes: confirmedMsMax / minuteMs },
    ),
  };
}
