import { sha256Part } from "../../store/key-codec.ts";
import { blob, record, text, uint } from "../../store/value-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";

/** A pending sign-in: the password was correct, and the second factor is still missing. */
export interface SignInRecord {
  readonly userId: number;
  /** `channel`, `lifetimeMs` and `client` describe the session that a successful sign-in starts. */
  readonly channel: string;
  readonly lifetimeMs: number;
  readonly client: string;
  readonly expiresAtMs: number;
  /** The number of wrong attempts that are still allowed. */
  readonly triesLeft: number;
  /** How the latest code was sent: "email" or "sms". Empty if no code has been sent. */
  readonly codeWay: string;
  /** The MAC of the latest code (see `holdfast.master.v1.Code`). Empty if no code has been sent. */
  readonly codeMac: Uint8Array;
  readonly codeExpiresAtMs: number;
  readonly codeCount: number;
  /** The earliest leader time at which another code may be sent through the same channel. */
  readonly nextCodeAtMs: number;
}

/** Pending sign-ins, by the SHA-256 of their ticket. */
export const signInTable = defineTable({
  name: "signIn",
  tag: 0x51,
  keyParts: [sha256Part],
  value: record<SignInRecord>({
    userId: uint,
    channel: text,
    lifetimeMs: uint,
    client: text,
    expiresAtMs: uint,
    triesLeft: uint,
    codeWay: text,
    codeMac: blob,
    codeExpiresAtMs: uint,
    codeCount: uint,
    nextCodeAtMs: uint,
  }),
});

/** The set of all pending sign-ins, ordered by expiry time. Each key is that time and the hash of a ticket. */
export const signInExpirySet: OrderedSet = { family: orderedFamily.signInExpiry, group: 0 };
