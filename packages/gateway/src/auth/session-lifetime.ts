import { dayMs, hourMs, minuteMs } from "@holdfast/base";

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
