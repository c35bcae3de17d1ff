import { accessEpochField, type Credential } from "../../kernel/suspension.ts";
import { sha256Part } from "../../store/key-codec.ts";
import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { blob, later, nested, optionalListOf, record, text, uint } from "../../store/value-codec.ts";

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

/** A link for creating the first account. */
interface SetupLink {
  readonly tokenSha256: Uint8Array;
  readonly expiresAtMs: number;
  /** The gateway that published the link. It is empty below feature level 10. */
  readonly issuer: string;
}

/**
 * The newest setup link, and the newest link of each other gateway. The table's only row is deleted when the first
 * account is created.
 */
export const setupTable = defineTable({
  name: "setup",
  tag: 0x0d,
  keyParts: [],
  value: record<SetupLink & { readonly others: readonly SetupLink[] | undefined }>({
    tokenSha256: blob,
    expiresAtMs: uint,
    issuer: later(text),
    others: later(optionalListOf(nested<SetupLink>({ tokenSha256: blob, expiresAtMs: uint, issuer: text }))),
  }),
});

/** Returns the stored setup links, newest first. They may have expired. */
export function setupLinks(tables: TableReader): readonly SetupLink[] {
  const row = tables.get(setupTable, []);
  if (row === undefined) return [];
  const { others = [], ...newest } = row;
  return [newest, ...others];
}

/** Returns the set of an account's sessions, newest first. Each key is a start time and a token hash. */
export function sessionsSet(userId: number): OrderedSet {
  return { family: orderedFamily.sessionsOfUser, group: userId };
}

/** The set of all sessions, ordered by expiry time. Each key is that time and a token hash. */
export const sessionExpirySet: OrderedSet = { family: orderedFamily.sessionExpiry, group: 0 };
