import {
  concatBytes,
  decodeUtf8,
  emailKey,
  encodeUtf8,
  matchEmail,
  normaliseEmail,
  normaliseGranteeName,
} from "@holdfast/base";
import { idPart, textPart } from "../store/key-codec.ts";
import { idsIn, orderedFamily, orderedPage, orderedRank, type OrderedSet } from "../store/ordered-index.ts";
import { defineTable, type TableReader } from "../store/tables.ts";
import { idAtEnd, idKey } from "../store/time-key.ts";
import { flag, later, listOf, optionalFlag, optionalUint, record, text, uint } from "../store/value-codec.ts";
import { accessEpochField, isExemptFromSuspension, isSuspended, type Credential } from "./suspension.ts";

export interface UserRecord extends Credential {
  readonly email: string;
  /**
   * The password hash as a PHC string, or an empty string if an invited user has not set a password yet. The masters
   * send the hash to a gateway only when that gateway needs to check a password.
   */
  readonly passwordHash: string;
  readonly isAdmin: boolean;
  readonly rootEntryId: number;
  readonly phone: string;
  readonly channels: readonly string[];
  readonly isDisabled: boolean;
  readonly createdAtMs: number;
  /** The display name, which can be empty. */
  readonly name: string;
  /** The storage quota (see `quotaFault`); 0 means unlimited. */
  readonly quotaBytes: number;
  /** The time of the last sign-in, or 0 if the user has never signed in. */
  readonly lastSignInAtMs: number;
  /**
   * The account's limits on files and folders, and on unfinished uploads. For both limits, 0 means that the default
   * applies (see `limitsOf`).
   */
  readonly entriesMax: number;
  readonly uploadsMax: number;
  /** Whether the row is a team folder. It then has no e-mail address, cannot sign in, and is not in `usersSet`. */
  readonly isTeam?: boolean | undefined;
  /**
   * These fields are set if an administrator has appointed a manager for a team folder. They record the manager, the
   * administrator and the leader time of the appointment.
   */
  readonly appointedId?: number | undefined;
  readonly appointedById?: number | undefined;
  readonly appointedAtMs?: number | undefined;
  /** The user who invited this account. It is set if and only if the account is a guest (see `isGuest`). */
  readonly invitedById?: number | undefined;
  /** Whether the editors of a team folder were allowed to create public links. See `mayEditorsLink`. */
  readonly editorsMayLink?: boolean | undefined;
  /** The epoch in which that setting was last changed (see `currentEpoch`). */
  readonly editorLinksEpoch?: number | undefined;
}

/** The owners of files, by user id. Use `personOf` to read an account and `teamOf` to read a team folder. */
export const usersTable = defineTable({
  name: "user",
  tag: 0x0a,
  keyParts: [idPart],
  value: record<UserRecord>({
    email: text,
    passwordHash: text,
    isAdmin: flag,
    rootEntryId: uint,
    phone: text,
    channels: listOf(text),
    isDisabled: flag,
    createdAtMs: uint,
    name: later(text),
    quotaBytes: later(uint),
    lastSignInAtMs: later(uint),
    entriesMax: later(uint),
    uploadsMax: later(uint),
    isTeam: later(optionalFlag),
    appointedId: later(optionalUint),
    appointedById: later(optionalUint),
    appointedAtMs: later(optionalUint),
    accessEpoch: accessEpochField,
    invitedById: later(optionalUint),
    editorsMayLink: later(optionalFlag),
    editorLinksEpoch: accessEpochField,
  }),
});

/** Returns the account with this id. Undefined if there is none, or if the id belongs to a team folder. */
export function personOf(tables: TableReader, userId: number): UserRecord | undefined {
  const user = tables.get(usersTable, [userId]);
  return user?.isTeam === true ? undefined : user;
}

/** Returns the team folder with this id. Undefined if there is none, or if the id belongs to an account. */
export function teamOf(tables: TableReader, teamId: number): UserRecord | undefined {
  const team = tables.get(usersTable, [teamId]);
  return team?.isTeam === true ? team : undefined;
}

/** Names an account or a team folder in messages for administrators. */
export function userName(tables: TableReader, userId: number): string {
  const user = tables.get(usersTable, [userId]);
  return user?.isTeam === true ? `team folder "${user.name}"` : (user?.email ?? `user ${userId}`);
}

/** The set of all team folders. Its keys are created with `idKey`. */
export const teamsSet: OrderedSet = { family: orderedFamily.teams, group: 0 };

/** Returns the id of the team folder with this name, ignoring case. */
export function teamIdNamed(tables: TableReader, name: string): number | undefined {
  const wanted = normaliseGranteeName(name).toLowerCase();
  return idsIn(tables, teamsSet).find((teamId) => teamOf(tables, teamId)?.name.toLowerCase() === wanted);
}

/** User ids, by e-mail address in lower case. */
export const userByEmailTable = defineTable({
  name: "userByEmail",
  tag: 0x0b,
  keyParts: [textPart],
  value: record<{ readonly userId: number }>({ userId: uint }),
});

/** The languages of an account. See `holdfast.master.v1.User`. */
interface Languages {
  readonly chosenLanguage: string;
  readonly browserLanguage: string;
}

/** The languages of accounts, by user id. */
export const languageTable = defineTable({
  name: "language",
  tag: 0xb9,
  keyParts: [idPart],
  value: record<Languages>({ chosenLanguage: text, browserLanguage: text }),
});

/** Returns the languages of an account. Both are empty until one of them has been set. */
export function languagesOf(tables: TableReader, userId: number): Languages {
  return tables.get(languageTable, [userId]) ?? { chosenLanguage: "", browserLanguage: "" };
}

/** An account with its id. */
export interface Account {
  readonly userId: number;
  readonly user: UserRecord;
}

/** Returns the account with any spelling of an e-mail address, or undefined if there is none or it is ambiguous. */
export function accountByEmail(tables: TableReader, email: string): Account | undefined {
  const accounts = accountsByEmail(tables, email);
  return accounts.length === 1 ? accounts[0] : undefined;
}

/** Returns the accounts that an untrusted e-mail address refers to. See `matchEmail` for when there are several. */
export function accountsByEmail(tables: TableReader, email: string): readonly Account[] {
  // A table key cannot contain these characters, so no account has such an address.
  if (email.includes("\0") || !email.isWellFormed()) return [];
  const exactId = tables.get(userByEmailTable, [normaliseEmail(email)])?.userId;
  const userIds =
    exactId === undefined ? matchEmail(possibleSpellings(tables, email), email).map(({ userId }) => userId) : [exactId];
  return userIds.flatMap((userId) => {
    const user = tables.get(usersTable, [userId]);
    return user === undefined ? [] : [{ userId, user }];
  });
}

/**
 * Returns the stored addresses that could be other spellings of `email`. All spellings begin with the same ASCII
 * characters, so they are close together in `usersSet`.
 */
function possibleSpellings(tables: TableReader, email: string): readonly { email: string; userId: number }[] {
  const prefix = encodeUtf8(/^[!-?A-~]*@?/.exec(emailKey(email))?.[0] ?? "");
  const offset = orderedRank(tables, usersSet, prefix);
  // No UTF-8 text contains the byte 0xff, so this key sorts after every address with the prefix.
  const end = orderedRank(tables, usersSet, concatBytes([prefix, Uint8Array.of(0xff)]));
  if (end === offset) return [];
  return orderedPage(tables, usersSet, { offset, limit: end - offset }).map((stored) => ({
    email: decodeUtf8(stored.subarray(0, stored.indexOf(0))),
    userId: idAtEnd(stored),
  }));
}

/** The set of all accounts, ordered by e-mail address. Its keys are created with `userKey`. */
export const usersSet: OrderedSet = { family: orderedFamily.users, group: 0 };

/** Returns an account's key in `usersSet`. */
export function userKey(email: string, userId: number): Uint8Array {
  return concatBytes([encodeUtf8(`${email}\0`), idKey(userId)]);
}

/** Whether an account exists and is not disabled. */
export function isEnabledPerson(tables: TableReader, userId: number): boolean {
  return personOf(tables, userId)?.isDisabled === false;
}

/** Whether an account is suspended after a restore, which means that it cannot sign in until it is confirmed. */
export function isAccountSuspended(tables: TableReader, userId: number): boolean {
  const user = personOf(tables, userId);
  return user !== undefined && isSuspended(tables, user) && !isExemptFromSuspension(tables, userId);
}
