import { dayMs, must, ok } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { invalid, notFound, refuseVerbatim } from "../../kernel/refusals.ts";
import { accessEpochField, currentEpoch, isSuspended, type Credential } from "../../kernel/suspension.ts";
import { personOf, usersTable } from "../../kernel/users.ts";
import { idPart, isSha256, sha256Part, textPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { blob, record, text, uint } from "../../store/value-codec.ts";
import { endTwoFactor } from "../sign-in/factors.ts";
import { checkPasswordHash, checkPersonName, checkToken } from "./checks.ts";
import { endSessions } from "./decide-sessions.ts";

/** A single-use link for setting the password of an account. */
export interface AccountLinkRecord extends Credential {
  readonly userId: number;
  readonly linkKind: string;
  readonly expiresAtMs: number;
}

/** Links that have not been used; key: SHA-256 of the token. */
export const accountLinkTable = defineTable({
  name: "accountLink",
  tag: 0x56,
  keyParts: [sha256Part],
  value: record<AccountLinkRecord>({ userId: uint, linkKind: text, expiresAtMs: uint, accessEpoch: accessEpochField }),
});

/** An account's link of each kind; key: user id, kind. There is at most one, so expired links need no cleanup. */
export const linkOfUserTable = defineTable({
  name: "linkOfUser",
  tag: 0x57,
  keyParts: [idPart, textPart],
  value: record<{ readonly tokenSha256: Uint8Array }>({ tokenSha256: blob }),
});

/**
 * A "reset" link is sent to the account's owner, and a "handed" link is passed on by an administrator. A "recovery"
 * link also turns off two-factor authentication.
 */
const linkKinds = ["invitation", "reset", "handed", "recovery"] as const;
const lifetimeMsMax = 30 * dayMs;

/** The account's link of a kind, if there is one; it may have expired. */
export function linkOfUser(
  tables: TableReader,
  userId: number,
  linkKind: (typeof linkKinds)[number],
): AccountLinkRecord | undefined {
  const known = tables.get(linkOfUserTable, [userId, linkKind]);
  return known === undefined ? undefined : tables.get(accountLinkTable, [known.tokenSha256]);
}

/** The account whose password the holder of a link may set now; undefined if the link is not valid. */
export function userOfLink(
  tables: TableReader,
  link: { readonly tokenSha256: Uint8Array; readonly atMs: number },
): number | undefined {
  if (!isSha256(link.tokenSha256)) return undefined;
  const found = tables.get(accountLinkTable, [link.tokenSha256]);
  if (found === undefined || found.expiresAtMs <= link.atMs || isSuspended(tables, found)) return undefined;
  const user = tables.get(usersTable, [found.userId]);
  if (user === undefined || user.isDisabled) return undefined;
  // An invitation is void once the person has signed in through a provider, because the inviter has seen the link.
  return found.linkKind === "invitation" && user.lastSignInAtMs > 0 ? undefined : found.userId;
}

/** Describes what is wrong with a new link. */
export function checkLink(link: { readonly tokenSha256: Uint8Array; readonly lifetimeMs: number }): string | undefined {
  if (link.lifetimeMs < 1 || link.lifetimeMs > lifetimeMsMax) return "the life of a link is 1 ms to 30 days";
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
  if (problem !== undefined) return invalid(`The link can't be made: ${problem}`);
  const user = personOf(tables, userId);
  if (user === undefined) return notFound("account");
  if (user.isDisabled)
    return refuseVerbatim("denied", "This account is disabled. Nothing was changed; enable it first.");
  const expiresAtMs = context.atMs + lifetimeMs;
  const linkKind = command.isRecovery === true ? "recovery" : command.isHanded ? "handed" : "reset";
  return ok({
    events: [{ kind: "accountLinkIssued", userId, linkKind, tokenSha256, expiresAtMs }],
    outcome: { userId },
  });
}

/**
 * Sets the password, and optionally the name, through a link. It signs the account out everywhere. Errors:
 * `invalidArgument`, `denied`.
 */
export function decideSetPasswordByLink(
  tables: TableReader,
  command: CommandOf<"setPasswordByLink">,
  context: DecideContext,
): DecideResult {
  const { tokenSha256, passwordHash } = command;
  const problem = checkPasswordHash(passwordHash) ?? checkPersonName(command.name?.trim() ?? "");
  if (problem !== undefined) return invalid(`The password can't be set: ${problem}`);
  const userId = userOfLink(tables, { tokenSha256, atMs: context.atMs });
  if (userId === undefined) {
    return refuseVerbatim(
      "denied",
      "This link is wrong, was used or has expired. Nothing was changed; ask for a new one.",
    );
  }
  const isRecovery = tables.get(accountLinkTable, [tokenSha256])?.linkKind === "recovery";
  const user = must(personOf(tables, userId), "a valid link has an account");
  const { isAdmin, isDisabled, quotaBytes } = user;
  const name = command.name?.trim() ?? user.name;
  return ok({
    events: [
      { kind: "userPasswordChanged", userId, passwordHash },
      ...(name === user.name ? [] : [{ kind: "userChanged", userId, name, isAdmin, isDisabled, quotaBytes } as const]),
      ...endLinks(tables, userId),
      ...endSessions(tables, userId),
      ...(isRecovery ? endTwoFactor(tables, userId) : []),
    ],
    outcome: { userId },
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
}

/** Deletes a link. */
export function evolveAccountLinkEnded(tables: Tables, { tokenSha256 }: EventOf<"accountLinkEnded">): void {
  const link = tables.get(accountLinkTable, [tokenSha256]);
  if (link === undefined) return;
  tables.delete(accountLinkTable, [tokenSha256]);
  tables.delete(linkOfUserTable, [link.userId, link.linkKind]);
}
