import { concatBytes, encodeUtf8 } from "@holdfast/base";
import { idPart, textPart } from "../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../store/ordered-index.ts";
import { defineTable, type TableReader } from "../store/tables.ts";
import { idKey } from "../store/time-key.ts";
import { flag, later, listOf, optionalFlag, optionalUint, record, text, uint } from "../store/value-codec.ts";
import { accessEpochField, isSuspended, type Credential } from "./suspension.ts";

export interface UserRecord extends Credential {
  readonly email: string;
  /**
   * A PHC string, which is empty until an invited person has set a password. The masters send it only to gateways that
   * check a password.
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
  /** 0 if the person has never signed in. */
  readonly lastSignInAtMs: number;
  /** For both limits, 0 means the default (see `limitsOf`). */
  readonly entriesMax: number;
  readonly uploadsMax: number;
  /** Whether the row is a team folder. It then has no e-mail address, cannot sign in, and is not in `usersSet`. */
  readonly isTeam?: boolean | undefined;
  /** The last appointment for a team folder: the manager, the administrator who appointed them, and the leader time. */
  readonly appointedId?: number | undefined;
  readonly appointedById?: number | undefined;
  readonly appointedAtMs?: number | undefined;
}

/** Accounts and team folders, which are the owners of files; key: user id. `personOf` and `teamOf` tell them apart. */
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
  }),
});

/** The account with an id; undefined for a team folder. */
export function personOf(tables: TableReader, userId: number): UserRecord | undefined {
  const user = tables.get(usersTable, [userId]);
  return user?.isTeam === true ? undefined : user;
}

/** The team folder with an id; undefined for an account. */
export function teamOf(tables: TableReader, teamId: number): UserRecord | undefined {
  const team = tables.get(usersTable, [teamId]);
  return team?.isTeam === true ? team : undefined;
}

/** Names an account or a team folder in messages for administrators. */
export function userName(tables: TableReader, userId: number): string {
  const user = tables.get(usersTable, [userId]);
  return user?.isTeam === true ? `team folder "${user.name}"` : (user?.email ?? `user ${userId}`);
}

/** All team folders; keys by `idKey`. */
export const teamsSet: OrderedSet = { family: orderedFamily.teams, group: 0 };

/** User ids; key: e-mail address, lower case. */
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

/** Returns the account with a normalised e-mail address. */
export function accountByEmail(tables: TableReader, email: string): Account | undefined {
  const userId = tables.get(userByEmailTable, [email])?.userId;
  if (userId === undefined) return undefined;
  const user = tables.get(usersTable, [userId]);
  return user === undefined ? undefined : { userId, user };
}

/** All accounts ordered by e-mail address; keys: address, NUL, id. */
export const usersSet: OrderedSet = { family: orderedFamily.users, group: 0 };

/** An account's key in `usersSet`. */
export function userKey(email: string, userId: number): Uint8Array {
  return concatBytes([encodeUtf8(`${email}\0`), idKey(userId)]);
}

/** Whether an account exists and is not disabled. */
export function isEnabledPerson(tables: TableReader, userId: number): boolean {
  return personOf(tables, userId)?.isDisabled === false;
}

/** Whether a person must wait for an administrator after a restore. Administrators never wait, or nobody could confirm. */
export function isAccountSuspended(tables: TableReader, user: UserRecord): boolean {
  return !user.isAdmin && isSuspended(tables, user);
}
