import { accessEpochField, type Credential } from "../../kernel/suspension.ts";
import { sha256Part } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable } from "../../store/tables.ts";
import { blob, later, record, text, uint } from "../../store/value-codec.ts";

/** A signed-in client. */
export interface SessionRecord extends Credential {
  readonly userId: number;
  /** The kind of program that signed in, which is "browser" or "cli". No session is started for any other value. */
  readonly channel: string;
  readonly startedAtMs: number;
  readonly expiresAtMs: number;
  /** The user agent at sign-in, shortened to `clientBytesMax` bytes. */
  readonly client: string;
  /** The client's IP address at sign-in. It is empty if the address is unknown. */
  readonly address: string;
  /** The leader time at which the password was last entered. It is 0 if the session is older than this field. */
  readonly confirmedAtMs: number;
  /**
   * The OpenID Connect provider that started the session, and the provider's session id. Both are empty without single
   * sign-on.
   */
  readonly issuer: string;
  readonly providerSessionId: string;
  /**
   * The time and address of the last recorded use. They are 0 and an empty string if no use has been recorded since the
   * sign-in.
   */
  readonly lastUsedAtMs: number;
  readonly lastAddress: string;
}

/** Sessions, by the SHA-256 of their token. */
export const sessionTable = defineTable({
  name: "session",
  tag: 0x0c,
  keyParts: [sha256Part],
  value: record<SessionRecord>({
    userId: uint,
    channel: text,
    startedAtMs: uint,
    expiresAtMs: uint,
    client: text,
    address: later(text),
    confirmedAtMs: later(uint),
    issuer: later(text),
    providerSessionId: later(text),
    lastUsedAtMs: later(uint),
    lastAddress: later(text),
    accessEpoch: accessEpochField,
  }),
});

/** The current setup link. The table's only row is deleted when the first account is created. */
export const setupTable = defineTable({
  name: "setup",
  tag: 0x0d,
  keyParts: [],
  value: record<{ readonly tokenSha256: Uint8Array; readonly expiresAtMs: number }>({
    tokenSha256: blob,
    expiresAtMs: uint,
  }),
});

/** Returns the set of an account's sessions, newest first. Each key is a start time and a token hash. */
export function sessionsSet(userId: number): OrderedSet {
  return { family: orderedFamily.sessionsOfUser, group: userId };
}

/** The set of all sessions, ordered by expiry time. Each key is that time and a token hash. */
export const sessionExpirySet: OrderedSet = { family: orderedFamily.sessionExpiry, group: 0 };
