import { blobPart } from "../store/key-codec.ts";
import { blob, flag, later, optionalFlag, optionalUint, record, text, uint } from "../store/value-codec.ts";
import { orderedFamily, type OrderedSet } from "../store/ordered-index.ts";
import { defineTable, type TableReader } from "../store/tables.ts";
import { accessEpochField, type Credential } from "./suspension.ts";

/** A password for a program. See `holdfast.master.v1.AppPassword`. */
export interface AppPasswordRecord extends Credential {
  readonly userId: number;
  readonly name: string;
  readonly isReadOnly: boolean;
  readonly folderId: number;
  readonly createdAtMs: number;
  /** 0 = never. */
  readonly expiresAtMs: number;
  readonly lastUsedAtMs: number;
  readonly lastAddress: string;
  readonly mayDeletePermanently: boolean;
  readonly bypassesTrash?: boolean | undefined;
  readonly mayLockObjects: boolean;
  /** The id floor of the epoch in which it was created. Undefined before the first recovery at feature level 10. */
  readonly idFloor?: number | undefined;
  /** A `holdfast.events.v1.FirstSyncState`. Undefined until a gateway has seen a desktop sync client use it. */
  readonly firstSync?: number | undefined;
}

/** App passwords, also expired ones; key: SHA-256 of the password, or see `s3KeyTable`. */
export const appPasswordTable = defineTable({
  name: "appPassword",
  tag: 0x59,
  keyParts: [blobPart(32)],
  value: record<AppPasswordRecord>({
    userId: uint,
    name: text,
    isReadOnly: flag,
    folderId: uint,
    createdAtMs: uint,
    expiresAtMs: uint,
    lastUsedAtMs: uint,
    lastAddress: text,
    mayDeletePermanently: later(flag),
    bypassesTrash: later(optionalFlag),
    mayLockObjects: later(flag),
    accessEpoch: accessEpochField,
    idFloor: later(optionalUint),
    firstSync: later(optionalUint),
  }),
});

/** Whether an app password has neither been revoked nor expired. */
export function isAppPasswordValid(tables: TableReader, tokenSha256: Uint8Array, nowMs: number): boolean {
  const password = tables.get(appPasswordTable, [tokenSha256]);
  return password !== undefined && (password.expiresAtMs === 0 || password.expiresAtMs > nowMs);
}

/** An account's app passwords, newest first; keys: time, password hash. */
export function appPasswordsSet(userId: number): OrderedSet {
  return { family: orderedFamily.appPasswords, group: userId };
}

/** What an app password that is an S3 key has besides; key: that of its row in `appPasswordTable`. */
export const s3KeyTable = defineTable({
  name: "s3Key",
  tag: 0x4f,
  keyParts: [blobPart(32)],
  value: record<{ readonly accessKeyId: string; readonly sealedSecret: Uint8Array }>({
    accessKeyId: text,
    sealedSecret: blob,
  }),
});

/** The keys of `s3KeyTable`. */
export const s3KeysSet: OrderedSet = { family: orderedFamily.s3Keys, group: 0 };
