import { encodeUtf8 } from "@holdfast/base";
import { idPart, textPart } from "../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../store/ordered-index.ts";
import { defineTable, type TableReader } from "../store/tables.ts";
import { flag, later, listOf, optionalFlag, optionalUint, record, text, uint } from "../store/value-codec.ts";
import { accessEpochField, isSuspended, type Credential } from "./suspension.ts";

export interface UserRecord extends Credential {
  readonly email: string;
  /**
   * PHC string. The masters send it only to gateways that check a password. Empty until an invited person has chosen
   * one.
   */
  readonly passwordHash: string;
  readonly isAdmin: boolean;
  readonly rootEntryId: number;
  readonly phone: string;
  readonly channels: readonly string[];
  readonly isDisabled: boolean;
  readonly createdAtMs: number;
  /** Of the person; can be empty. */
  readonly name: string;
  /** See `quotaFault`; 0 = none. */
  readonly quotaBytes: number;
  /** 0 = never. */
  readonly lastSignInAtMs: number;
  /** See `limitsOf`; 0 = the default. */
  readonly entriesMax: number;
  readonly uploadsMax: number;
  /** It owns a team folder, which is its root folder. It has no address, can't sign in, and is not in `usersSet`. */
  readonly isTeam?: boolean | undefined;
  /** Of a team folder: the manager whom an administrator appointed last, that administrator, and the leader time. */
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

/** An account or a team folder in words for administrators. */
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

/** All accounts ordered by e-mail address; keys: address, NUL, id. */
export const usersSet: OrderedSet = { family: orderedFamily.users, group: 0 };

/** An account's key in `usersSet`. */
export function userKey(email: string, userId: number): Uint8Array {
  const name = encodeUtf8(email);
  const key = new Uint8Array(name.length + 9);
  key.set(name);
  let rest = userId;
  for (let at = key.length - 1; rest > 0; at--) {
    key[at] = rest % 0x100;
    rest = Math.floor(rest / 0x100);
  }
  return key;
}

/** Whether an account exists and is not disabled. */
export function isEnabledPerson(tables: TableReader, userId: number): boolean {
  return personOf(tables, userId)?.isDisabled === false;
}

/** Whether a person must wait for an administrator after a restore. Administrators never wait, or nobody could confirm. */
export function isAccountSuspended(tables: TableReader, user: UserRecord): boolean {
  return !user.isAdmin && isSuspended(tables, user);
}
