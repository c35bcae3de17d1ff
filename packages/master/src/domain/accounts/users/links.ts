import { must, ok, refused } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { invalid, notFound } from "../../kernel/refusals.ts";
import { accessEpochField, currentEpoch, isSuspended, type Credential } from "../../kernel/suspension.ts";
import { personOf, usersTable } from "../../kernel/users.ts";
import { blobPart, idPart, textPart } from "../../store/key-codec.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { blob, record, text, uint } from "../../store/value-codec.ts";
import { endTwoFactor } from "../sign-in/factors.ts";
import { checkPasswordHash, checkPersonName, checkToken } from "./checks.ts";
import { endSessions } from "./decide-sessions.ts";

/** A link with which somebody can set the password of an account, once. */
export interface AccountLinkRecord extends Credential {
  readonly userId: number;
  readonly linkKind: string;
  readonly expiresAtMs: number;
}

/** Links that were not used; key: SHA-256 of the token. */
export const accountLinkTable = defineTable({
  name: "accountLink",
  tag: 0x56,
  keyParts: [blobPart(32)],
  value: record<AccountLinkRecord>({ userId: uint, linkKind: text, expiresAtMs: uint, accessEpoch: accessEpochField }),
});

/** An account's link of each kind; key: user id, kind. There is one at most, so expired ones need no cleaning up. */
export const linkOfUserTable = defineTable({
  name: "linkOfUser",
  tag: 0x57,
  keyParts: [idPart, textPart],
  value: record<{ readonly tokenSha256: Uint8Array }>({ tokenSha256: blob }),
});

const linkKinds = ["invitation", "reset", "handed", "recovery"] as const;
const lifetimeMsMax = 30 * 24 * 3_600_000;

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
  if (checkToken(link.tokenSha256) !== undefined) return undefined;
  const found = tables.get(accountLinkTable, [link.tokenSha256]);
  if (found === undefined || found.expiresAtMs <= link.atMs || isSuspended(tables, found)) return undefined;
  const user = tables.get(usersTable, [found.userId]);
  if (user === undefined || user.isDisabled) return undefined;
  // The person came in by a provider instead. Whoever invited them has seen the link.
  return found.linkKind === "invitation" && user.lastSignInAtMs > 0 ? undefined : found.userId;
}

/** Describes what is wrong with a new link. */
export function checkLink(link: { readonly tokenSha256: Uint8Array; readonly lifetimeMs: number }): string | undefined {
  if (link.lifetimeMs < 1 || link.lifetimeMs > lifetimeMsMax) return "the life of a link is 1 ms to 30 days";
  return checkToken(link.tokenSha256);
}

/** A link for a new password. */
export function decideIssuePasswordLink(
  tables: TableReader,
  command: CommandOf<"issuePasswordLink">,
  context: DecideContext,
): DecideResult {
  const { userId, tokenSha256, lifetimeMs } = command;
  const problem = checkLink(command);
  if (problem !== undefined) return invalid(`The link can't be made: ${problem}`);
  const user = personOf(tables, userId);
  if (user === undefined) return notFound("The account");
  if (user.isDisabled)
    return refused({ kind: "denied", message: "This account is disabled. Nothing was changed; enable it first." });
  const expiresAtMs = context.atMs + lifetimeMs;
  const linkKind = command.isRecovery === true ? "recovery" : command.isHanded ? "handed" : "reset";
  return ok({
    events: [{ kind: "accountLinkIssued", userId, linkKind, tokenSha256, expiresAtMs }],
    outcome: { userId },
  });
}

/** The password that the holder of a link chose, and perhaps a name. */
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
    return refused({
      kind: "denied",
      message: "This link is wrong, was used or has expired. Nothing was changed; ask for a new one.",
    });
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

/** The end of all links of an account: whoever holds one can't change its new password. */
export function endLinks(tables: TableReader, userId: number): readonly DomainEvent[] {
  const events: DomainEvent[] = [];
  for (const linkKind of linkKinds) {
    const link = tables.get(linkOfUserTable, [userId, linkKind]);
    if (link !== undefined) events.push({ kind: "accountLinkEnded", tokenSha256: link.tokenSha256 });
  }
  return events;
}

/** A link, in place of the account's earlier one of that kind. */
export function evolveAccountLinkIssued(tables: Tables, event: EventOf<"accountLinkIssued">): void {
  const { userId, linkKind, tokenSha256, expiresAtMs } = event;
  const former = tables.get(linkOfUserTable, [userId, linkKind]);
  if (former !== undefined) tables.delete(accountLinkTable, [former.tokenSha256]);
  tables.set(accountLinkTable, [tokenSha256], { userId, linkKind, expiresAtMs, accessEpoch: currentEpoch(tables) });
  tables.set(linkOfUserTable, [userId, linkKind], { tokenSha256 });
}

/** The end of a link. */
export function evolveAccountLinkEnded(tables: Tables, { tokenSha256 }: EventOf<"accountLinkEnded">): void {
  const link = tables.get(accountLinkTable, [tokenSha256]);
  if (link === undefined) return;
  tables.delete(accountLinkTable, [tokenSha256]);
  tables.delete(linkOfUserTable, [link.userId, link.linkKind]);
}
