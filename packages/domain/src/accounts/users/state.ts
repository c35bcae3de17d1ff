import { orderedFamily, type OrderedSet } from "../../store/ordered-index.ts";
import { defineTable, type TableReader } from "../../store/tables.ts";
import { blob, later, nested, optionalListOf, record, text, uint } from "../../store/value-codec.ts";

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
