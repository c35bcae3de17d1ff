import { blobPart } from "../../store/key-codec.ts";
import { blob, record, text, uint } from "../../store/value-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";

/** Somebody gave the right password, and has yet to prove who they are with a second factor. */
export interface SignInRecord {
  readonly userId: number;
  /** Of the session that follows: see `SessionRecord`. */
  readonly channel: string;
  readonly lifetimeMs: number;
  readonly client: string;
  readonly expiresAtMs: number;
  /** Wrong proofs that are still allowed. */
  readonly triesLeft: number;
  /** Where the newest code was sent: "email" or "sms"; empty = none was sent. */
  readonly codeWay: string;
  /** See `holdfast.master.v1.Code`; empty = none was sent. */
  readonly codeMac: Uint8Array;
  readonly codeExpiresAtMs: number;
  readonly codeCount: number;
  /** When the same factor may be used for another code. */
  readonly nextCodeAtMs: number;
}

/** Half-finished sign-ins; key: SHA-256 of the ticket. */
export const signInTable = defineTable({
  name: "signIn",
  tag: 0x51,
  keyParts: [blobPart(32)],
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

/** All half-finished sign-ins by expiry time; keys: time, hash of the ticket. */
export const signInExpirySet: OrderedSet = { family: orderedFamily.signInExpiry, group: 0 };
