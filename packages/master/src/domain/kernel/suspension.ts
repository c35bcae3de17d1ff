/**
 * A restore that may have lost revocations suspends all credentials with one row (ADR 80). Each credential stores the
 * epoch in which it was created or last confirmed, and works only if that epoch is recent enough.
 */
import type { SuspensionReason } from "@holdfast/base";
import { defineTable, type TableReader } from "../store/tables.ts";
import { later, optionalText, optionalUint, record, uint, type Field } from "../store/value-codec.ts";

export interface Suspension {
  /** The number of suspensions so far. */
  readonly epoch: number;
  /** Credentials from earlier epochs are suspended. */
  readonly validFromEpoch: number;
  /** The value of `validFromEpoch` before the last suspension. */
  readonly formerValidFromEpoch: number;
  /** The reason for the last suspension; undefined if it was lifted. */
  readonly reason: SuspensionReason | undefined;
  /** The date of the last suspension, since 1970. */
  readonly sinceMs: number;
  /** The number of the notification that every account gets about it. */
  readonly notificationNumber: number;
  /** Accounts with a higher id were created after it. */
  readonly throughUserId: number;
}

/** One row; absent before the first suspension. */
export const suspensionTable = defineTable({
  name: "suspension",
  tag: 0x94,
  keyParts: [],
  value: record<Suspension>({
    epoch: uint,
    validFromEpoch: uint,
    formerValidFromEpoch: uint,
    reason: optionalText as Field<SuspensionReason | undefined>,
    sinceMs: uint,
    notificationNumber: uint,
    throughUserId: uint,
  }),
});

/** The row of a session, an app password, a link, a password link, a share or an account. */
export interface Credential {
  /** See `currentEpoch`. */
  readonly accessEpoch?: number | undefined;
}

/** How `Credential.accessEpoch` is stored. */
export const accessEpochField = later(optionalUint);

/** The `accessEpoch` of a credential that is created or confirmed now. Undefined before the first suspension. */
export function currentEpoch(tables: TableReader): number | undefined {
  return tables.get(suspensionTable, [])?.epoch;
}

/** Whether a credential must not work until it is confirmed. */
export function isSuspended(tables: TableReader, { accessEpoch = 0 }: Credential): boolean {
  return accessEpoch < (tables.get(suspensionTable, [])?.validFromEpoch ?? 0);
}

/** Whether anything can be suspended. This is false in a cluster that has never had a lasting suspension. */
export function hasSuspension(tables: TableReader): boolean {
  return isSuspended(tables, {});
}
