import { dayMs, must, ok, phrase } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { invalid, notFound, refuseVerbatim } from "../../kernel/refusals.ts";
import { accessEpochField, currentEpoch, endExemption, isSuspended, type Credential } from "../../kernel/suspension.ts";
import { isAccountSuspended, personOf, usersSet, usersTable } from "../../kernel/users.ts";
import { idPart, isSha256, sha256Part, textPart } from "../../store/key-codec.ts";
import { idsIn } from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { blob, record, text, uint } from "../../store/value-codec.ts";
import { suspendAppPasswords } from "../app-passwords/decide.ts";
import { endTwoFactor } from "../sign-in/factors.ts";
import { removePasskeys } from "../sign-in/passkeys.ts";
import { checkPasswordHash, checkPersonName, checkToken } from "./checks.ts";
import { endSessions } from "./decide-sessions.ts";
import { checkLocalPassword, leaveDirectory } from "./directory-rules.ts";

/** A single-use link for setting the password of an account. */
export interface AccountLinkRecord extends Credential {
  readonly userId: number;
  readonly linkKind: string;
  readonly expiresAtMs: number;
}

/** The links that have not been used yet, by the SHA-256 of their token. */
export const accountLinkTable = defineTable({
  name: "accountLink",
  tag: 0x56,
  keyParts: [sha256Part],
  value: record<AccountLinkRecord>({ userId: uint, linkKind: text, expiresAtMs: uint, accessEpoch: accessEpochField }),
});

/**
 * The links of each account, by user id and kind. An account has at most one link of each kind, so expired links need
 * no cleanup.
 */
export const linkOfUserTable = defineTable({
  name: "linkOfUser",
  tag: 0x57,
  keyParts: [idPart, textPart],
  value: record<{ readonly tokenSha256: Uint8Array }>({ tokenSha256: blob }),
});

/**
 * The kinds of password links. An "invitation" sets the first password of a new account. A "reset" link is e-mailed to
 * the user, whereas a "handed" link is passed on by an administrator. A "recovery" link also turns off two-factor
 * authentication, disconnects the account from the directory, and confirms it if a restore has suspended it.
 */
const linkKinds = ["invitation", "reset", "handed", "recovery"] as const;
type LinkKind = (typeof linkKinds)[number];
const lifetimeMsMax = 30 * dayMs;

/** Returns the account's link of the given kind, which may have expired. Undefined if there is none. */
export function linkOfUser(tables: TableReader, userId: number, linkKind: LinkKind): AccountLinkRecord | undefined {
  const known = tables.get(linkOfUserTable, [userId, linkKind]);
  return known === undefined ? undefined : tables.get(accountLinkTable, [known.tokenSha256]);
}

/** Returns the id of the account that a link belongs to, or undefined if the link is not valid. */
export function userOfLink(
  tables: TableReader,
  link: { readonly tokenSha256: Uint8Array; readonly atMs: number },
): number | undefined {
  if (!isSha256(link.tokenSha256)) return undefined;
  const found = tables.get(accountLinkTable, [link.tokenSha256]);
  if (found === undefined || found.expiresAtMs <= link.atMs || isSuspended(tables, found)) return undefined;
  const user = tables.get(usersTable, [found.userId]);
  if (user === undefined || user.isDisabled) return undefined;
  // An invitation stops working once the user has signed in with single sign-on. Otherwise the inviter, who has seen
  // the link, could take over the account.
  return found.linkKind === "invitation" && user.lastSignInAtMs > 0 ? undefined : found.userId;
}

/** Returns an error message if the lifetime or the token of a new link is invalid. */
export function checkLink(link: { readonly tokenSha256: Uint8Array; readonly lifetimeMs: number }): string | undefined {
  if (link.lifetimeMs < 1 || link.lifetimeMs > lifetimeMsMax)
    return "The lifetime of a link must be between 1 ms and 30 days.";
  return checkToken(link.tokenSha256);
}

/** Issues a link for setting a new password. Errors: `invalidArgument`, `notFound`, `denied`. */
export function decideIssuePasswordLink(
  tables: TableReader,
  command: CommandOf<"issuePasswordLink">,
  context: DecideContext,
): DecideResult {
  const { userId, tokenSha256, lifetimeMs } = command;
  const problem = checkLink(command);
  if (problem !== undefined) return invalid(problem);
  const user = personOf(tables, userId);
  if (user === undefined) return notFound("account");
  if (user.isDisabled)
    return refuseVerbatim("denied", "This account is disabled. Nothing was changed. Enable the account first.");
  const expiresAtMs = context.atMs + lifetimeMs;
  const linkKind = requestedKind(command);
  const refusal = linkKind === "recovery" ? undefined : checkLocalPassword(tables, userId);
  if (refusal !== undefined) return refusal;
  return ok({
    events: [{ kind: "accountLinkIssued", userId, linkKind, tokenSha256, expiresAtMs }],
    outcome: { userId },
  });
}

function requestedKind({ isRecovery, isHanded }: CommandOf<"issuePasswordLink">): LinkKind {
  if (isRecovery === true) return "recovery";
  return isHanded ? "handed" : "reset";
}

/**
 * Sets the password, and optionally the name, through a link. It signs the account out everywhere, and applies
 * `lockOutThief`. Errors: `invalidArgument`, `denied`.
 */
export function decideSetPasswordByLink(
  tables: TableReader,
  command: CommandOf<"setPasswordByLink">,
  context: DecideContext,
): DecideResult {
  const { tokenSha256, passwordHash } = command;
  const problem = checkPasswordHash(passwordHash) ?? checkPersonName(command.name?.trim() ?? "");
  if (problem !== undefined) return invalid(problem);
  const userId = userOfLink(tables, { tokenSha256, atMs: context.atMs });
  if (userId === undefined) {
    return refuseVerbatim(
      "denied",
      phrase("This link is invalid, has expired or has already been used. Ask for a new link."),
    );
  }
  const isRecovery = tables.get(accountLinkTable, [tokenSha256])?.linkKind === "recovery";
  const user = must(personOf(tables, userId), "a valid link has an account");
  const { isAdmin, isDisabled, quotaBytes } = user;
  const name = command.name?.trim() ?? user.name;
  return ok({
    events: [
      ...changePassword(tables, userId, passwordHash),
      ...lockOutThief(tables, userId),
      ...(name === user.name ? [] : [{ kind: "userChanged", userId, name, isAdmin, isDisabled, quotaBytes } as const]),
      ...(isRecovery ? recoverAccount(tables, userId) : []),
    ],
    outcome: { userId },
  });
}

/**
 * Returns the events that every password reset adds, because the password may have been stolen. With a passkey, the
 * thief could sign in again and confirm their app passwords.
 */
export function lockOutThief(tables: TableReader, userId: number): readonly DomainEvent[] {
  return [...suspendAppPasswords(tables, userId), ...removePasskeys(tables, userId)];
}

/** Returns the events that remove what else could keep the user of a recovery link from signing in. */
function recoverAccount(tables: TableReader, userId: number): readonly DomainEvent[] {
  const confirmed = { userId, accountIds: [userId], tokenHashes: [], linkIds: [], shares: [], lifecycleFolderIds: [] };
  return [
    ...endTwoFactor(tables, userId),
    ...leaveDirectory(tables, userId),
    ...(isAccountSuspended(tables, userId) ? [{ kind: "credentialsConfirmed", ...confirmed } as const] : []),
  ];
}

/** Returns the events that keep the links of `--recover-account` working after a new suspension, until they expire. */
export function renewRecoveryLinks(tables: TableReader): readonly DomainEvent[] {
  return idsIn(tables, usersSet).flatMap((userId): readonly DomainEvent[] => {
    const tokenSha256 = tables.get(linkOfUserTable, [userId, "recovery"])?.tokenSha256;
    const link = linkOfUser(tables, userId, "recovery");
    if (tokenSha256 === undefined || link === undefined || isSuspended(tables, link)) return [];
    return [{ kind: "accountLinkIssued", userId, linkKind: "recovery", tokenSha256, expiresAtMs: link.expiresAtMs }];
  });
}

/** Returns the events that revoke all password links of an account. */
export function endLinks(tables: TableReader, userId: number): readonly DomainEvent[] {
  const events: DomainEvent[] = [];
  for (const linkKind of linkKinds) {
    const link = tables.get(linkOfUserTable, [userId, linkKind]);
    if (link !== undefined) events.push({ kind: "accountLinkEnded", tokenSha256: link.tokenSha256 });
  }
  return events;
}

/** Stores a link, replacing the account's previous link of that kind. */
export function evolveAccountLinkIssued(tables: Tables, event: EventOf<"accountLinkIssued">): void {
  const { userId, linkKind, tokenSha256, expiresAtMs } = event;
  const former = tables.get(linkOfUserTable, [userId, linkKind]);
  if (former !== undefined) tables.delete(accountLinkTable, [former.tokenSha256]);
  tables.set(accountLinkTable, [tokenSha256], { userId, linkKind, expiresAtMs, accessEpoch: currentEpoch(tables) });
  tables.set(linkOfUserTable, [userId, linkKind], { tokenSha256 });
  // The person who runs the server has chosen an administrator, so the one that a restore chose is no longer needed.
  if (linkKind === "recovery" && personOf(tables, userId)?.isAdmin === true) endExemption(tables);
}

/** Deletes a link. */
export function evolveAccountLinkEnded(tables: Tables, { tokenSha256 }: EventOf<"accountLinkEnded">): void {
  const link = tables.get(accountLinkTable, [tokenSha256]);
  if (link === undefined) return;
  tables.delete(accountLinkTable, [tokenSha256]);
  tables.delete(linkOfUserTable, [link.userId, link.linkKind]);
}

/**
 * Returns the events of a new password, which revoke the account's password links, and end its sessions and pending
 * sign-ins. The hash is empty for a password that is stored in the directory.
 */
export function changePassword(tables: TableReader, userId: number, passwordHash: string): readonly DomainEvent[] {
  return [
    { kind: "userPasswordChanged", userId, passwordHash },
    ...endLinks(tables, userId),
    ...endSessions(tables, userId),
  ];
}
