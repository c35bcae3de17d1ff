const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** Limits of a session. */
export interface SessionLifetime {
  /** From sign-in. The masters enforce it for all gateways. */
  readonly absoluteMs: number;
  /** Without requests; the browser's cookie expires then. */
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

/** Derives the idle limit from a stored session: a long absolute limit means that the user chose to stay signed in. */
export function sessionIdleMs(session: {
  readonly isAdmin: boolean;
  readonly channel: string;
  readonly absoluteMs: number;
}): number {
  const channel = session.channel === "cli" ? "cli" : "browser";
  return sessionLifetime({
    isAdmin: session.isAdmin,
    channel,
    keepSignedIn: session.absoluteMs > lifetimes.user.absoluteMs,
  }).idleMs;
}

export type SessionChannel = "browser" | "cli";

const passwordCharactersMin = 8;
const passwordCharactersMax = 256;

/**
 * Why a password is not allowed; undefined if it is. There are no rules about characters. Source: OWASP ASVS 6.2.1 to
 * 6.2.12.
 */
export function checkPassword(password: string): string | undefined {
  const characters = Array.from(password).length;
  if (characters < passwordCharactersMin) return `A password has at least ${passwordCharactersMin} characters.`;
  if (characters > passwordCharactersMax) return `A password has at most ${passwordCharactersMax} characters.`;
  return undefined;
}

const emailCharactersMax = 254;

/** Why a text is no e-mail address; undefined if it can be one. Only obvious mistakes are refused. */
export function checkEmail(email: string): string | undefined {
  const trimmed = email.trim();
  if (trimmed.length > emailCharactersMax) return "The e-mail address is too long.";
  if (!/^[^\s@]+@[^\s@]+$/.test(trimmed) || hasControlCharacter(trimmed)) return "This is not an e-mail address.";
  return undefined;
}

/** The form in which addresses are stored and compared. */
export function normalisedEmail(email: string): string {
  return email.trim().toLowerCase();
}

function hasControlCharacter(text: string): boolean {
  return Array.from(text).some((character) => character < " " || character === "\u007f");
}

/**
 * What a request needs of whoever sends it. `read` and `write`: files, also for programs with an app password.
 * `purge`: destroying data, for programs only if they were given that permission. `readAll`, `writeAll` and `purgeAll`:
 * the same, but not for programs that are limited to a folder. `person`: no program.
 * `confirmedPerson`: a person who gave the password a short time ago, for changes that a thief would make first.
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

/** The caller's properties that decide what is allowed. */
export interface Permitted {
  readonly isAdmin: boolean;
  readonly access: {
    readonly isApp: boolean;
    readonly isReadOnly: boolean;
    readonly mayDeletePermanently: boolean;
    readonly folderId: bigint;
  };
  /** When the password was last given. */
  readonly confirmedAtMs: number;
}

const confirmedMsMax = 10 * minuteMs;

/** Why a caller may not do something that requires this permission; undefined if it is allowed. */
export function checkPermission(
  permission: Permission,
  caller: Permitted,
  nowMs: number,
): { readonly kind: "denied" | "passwordNeeded"; readonly message: string } | undefined {
  const denied = (message: string) => ({ kind: "denied", message: `${message} Nothing was changed.` }) as const;
  const { isApp, isReadOnly, mayDeletePermanently, folderId } = caller.access;
  const isPurge = permission === "purge" || permission === "purgeAll";
  const isWrite = permission === "write" || permission === "writeAll" || isPurge;
  if (permission === "nobody" || permission === "read") return undefined;
  if (isWrite && isReadOnly) return denied("This app password can only read.");
  if (isPurge && !mayDeletePermanently) {
    return denied(
      "This app password may not delete permanently, empty the trash, or delete or unpin versions. Sign in with your own password for this, or make an app password with that permission.",
    );
  }
  if (permission === "write" || permission === "purge") return undefined;
  if (permission === "readAll" || permission === "writeAll" || permission === "purgeAll")
    return folderId === 0n ? undefined : denied("This app password is limited to one folder and can't do this.");
  if (isApp) return denied("App passwords are only for files. Sign in with your own password for this.");
  const isForAdmin = permission === "administrator" || permission === "confirmedAdministrator";
  if (isForAdmin && !caller.isAdmin) return denied("Only administrators may do this.");
  if (permission === "person" || permission === "administrator" || nowMs - caller.confirmedAtMs <= confirmedMsMax)
    return undefined;
  return {
    kind: "passwordNeeded",
    message: "Give your password again for this: the last time was more than 10 minutes ago. Nothing was changed.",
  };
}
