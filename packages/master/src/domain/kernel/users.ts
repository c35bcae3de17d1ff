import { idPart } from "../store/key-codec.ts";
import { defineTable, type TableReader } from "../store/tables.ts";
import { flag, later, listOf, record, text, uint } from "../store/value-codec.ts";

export interface UserRecord {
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
}

/** Accounts; key: user id. */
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
  }),
});

/** An account in words for administrators. */
export function userName(tables: TableReader, userId: number): string {
  return tables.get(usersTable, [userId])?.email ?? `user ${userId}`;
}
