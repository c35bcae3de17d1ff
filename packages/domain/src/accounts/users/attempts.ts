import { backOffMs, concatBytes, dayMs, hourMs, minuteMs, ok, type BackOff } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { decided, invalid } from "../../kernel/refusals.ts";
import { isSha256, sha256Part } from "../../store/key-codec.ts";
import {
  orderedCount,
  orderedFamily,
  orderedInsert,
  orderedPage,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idKey, oldestFirstKey, restOfTimeKey } from "../../store/time-key.ts";
import { record, uint } from "../../store/value-codec.ts";

/** The key under which attempts are counted, such as an account or an IP address. */
export type AttemptKey = CommandOf<"countAttempts">["keys"][number];

/** The attempts that were counted for one key. */
export interface AttemptsRecord {
  /** The number of consecutive failures. */
  readonly count: number;
  /**
   * For a `BackOffLimit`, the time at which the next attempt is allowed. For a `RateLimit`, the time at which the full
   * allowance is available again.
   */
  readonly untilMs: number;
  /** The row can be deleted from this time on. */
  readonly expiresAtMs: number;
}

/** The counted attempts. `rowKey` computes the key. */
export const attemptsTable = defineTable({
  name: "attempts",
  tag: 0x50,
  keyParts: [sha256Part],
  value: record<AttemptsRecord>({ count: uint, untilMs: uint, expiresAtMs: uint }),
});

/** The set of all rows in `attemptsTable`, ordered by expiry time. Each key is that time followed by the row's key. */
export const attemptExpirySet: OrderedSet = { family: orderedFamily.attemptExpiry, group: 0 };

/** Allows `freeCount` consecutive attempts without a delay. After that, the delay grows with each attempt. */
interface BackOffLimit {
  readonly freeCount: number;
  readonly waits: BackOff;
}

/** Allows `countMax` attempts in every period of `perMs`. */
interface RateLimit {
  readonly countMax: number;
  readonly perMs: number;
}

/** A limit on attempts. Its `code` is part of the stored keys, so the code must never change. */
type Limit = { readonly code: number } & (BackOffLimit | RateLimit);

/** The number of guest invitations that one user can send in a day. */
export const dailyInvitationsMax = 50;
const hashBytes = 32;

const accountLimit: Limit = { code: 1, freeCount: 3, waits: { minMs: 1000, maxMs: minuteMs } };

/**
 * The limit for each kind of key. No limit locks an account permanently. A browser that has signed in to an account
 * before has its own "device" key, so an attacker who guesses passwords elsewhere cannot lock out the owner. Source:
 * OWASP Authentication Cheat Sheet.
 */
const limits: Readonly<Record<string, Limit | undefined>> = {
  account: accountLimit,
  device: { ...accountLimit, code: 2 },
  address: { code: 3, countMax: 10, perMs: minuteMs },
  // Limits the sign-in codes and password reset links that are sent to a user.
  message: { code: 4, countMax: 5, perMs: hourMs },
  // This limit is strict because three of the million possible codes are valid at any time. A stranger cannot use it to
  // lock the user out, because a code can only be entered after the correct password.
  authenticator: { code: 5, freeCount: 5, waits: { minMs: 2000, maxMs: 4 * hourMs } },
  // Limits guesses at the password of a public link.
  link: { ...accountLimit, code: 6 },
  // Limits guesses at a guest's sign-in code. The code is the only proof, so this limit spans all the codes of a day.
  guestCode: { code: 7, countMax: 20, perMs: dayMs },
  // Limit the guest invitations that one user sends, and those that one guest receives.
  invitation: { code: 8, countMax: dailyInvitationsMax, perMs: dayMs },
  invitationTo: { code: 9, countMax: 5, perMs: dayMs },
};

/** Returns the key under which the masters themselves count something for an account. */
export function accountAttemptKey(kind: "invitation" | "invitationTo", userId: number): AttemptKey {
  const id = idKey(userId);
  return { kind, valueSha256: concatBytes([new Uint8Array(hashBytes - id.length), id]) };
}

/** A key's count of failed attempts is reset after this long without an attempt. */
const forgottenAfterMs = dayMs;
const keysMax = 4;
/**
 * If the table has more rows than this limit, the rows closest to expiry are deleted. The value must never change,
 * because `evolve` depends on it.
 */
export const attemptRowsMax = 100_000;
/**
 * The maximum number of rows deleted each time an attempt is counted for a key. Deleting more than one row lets an
 * oversized table shrink. The value must never change, because `evolve` depends on it.
 */
const prunedMax = 4;

/** Returns how long to wait until an attempt is allowed. `before` is undefined if there has been no attempt yet. */
export function attemptWaitMs(limit: Limit, before: AttemptsRecord | undefined, atMs: number): number {
  if (before === undefined) return 0;
  if ("waits" in limit) return Math.max(0, before.untilMs - atMs);
  return Math.max(0, before.untilMs + intervalMs(limit) - atMs - limit.perMs);
}

/** Returns the limit that applies to a key, or undefined if the key is malformed. */
function limitOf({ kind, valueSha256 }: AttemptKey): Limit | undefined {
  return isSha256(valueSha256) && Object.hasOwn(limits, kind) ? limits[kind] : undefined;
}

function intervalMs({ perMs, countMax }: RateLimit): number {
  return Math.ceil(perMs / countMax);
}

function withOneMore(limit: Limit, before: AttemptsRecord | undefined, atMs: number): AttemptsRecord {
  const known = before !== undefined && before.expiresAtMs > atMs ? before : { count: 0, untilMs: 0 };
  const count = known.count + 1;
  if ("countMax" in limit) {
    const untilMs = Math.max(known.untilMs, atMs) + intervalMs(limit);
    return { count, untilMs, expiresAtMs: untilMs };
  }
  const untilMs = atMs + (count < limit.freeCount ? 0 : backOffMs(limit.waits, count - limit.freeCount));
  return { count, untilMs, expiresAtMs: untilMs + forgottenAfterMs };
}

const noAttempts: AttemptsRecord = { count: 0, untilMs: 0, expiresAtMs: 0 };

function afterSuccess(limit: Limit, before: AttemptsRecord, atMs: number): AttemptsRecord {
  if ("waits" in limit) return noAttempts;
  const untilMs = before.untilMs - intervalMs(limit);
  return untilMs <= atMs ? noAttempts : { count: Math.max(1, before.count - 1), untilMs, expiresAtMs: untilMs };
}

/**
 * Counts an attempt before the password or code is checked. An attempt that comes too early is not counted, and the
 * outcome's `waitMs` says how long to wait. Errors: `invalidArgument`.
 */
export function decideCountAttempts(
  tables: TableReader,
  { keys }: CommandOf<"countAttempts">,
  { atMs }: DecideContext,
): DecideResult {
  if (keys.length === 0 || keys.length > keysMax) return invalid(`An attempt must have 1 to ${keysMax} keys.`);
  const counts: EventOf<"attemptsCounted">["counts"][number][] = [];
  let waitMs = 0;
  for (const key of keys) {
    const limit = limitOf(key);
    if (limit === undefined) return invalid("The attempt's key is not valid");
    const row = rowKey(limit, key);
    const before = tables.get(attemptsTable, [row]);
    waitMs = Math.max(waitMs, attemptWaitMs(limit, before, atMs));
    counts.push({ key: row, ...withOneMore(limit, before, atMs) });
  }
  if (waitMs > 0) return ok({ events: [], outcome: { waitMs } });
  return decided({ kind: "attemptsCounted", counts });
}

/**
 * Returns the number of consecutive wrong passwords before a successful attempt. The stored counts include the
 * successful attempt, so 1 is subtracted.
 */
export function countFailed(tables: TableReader, keys: readonly AttemptKey[]): number {
  const counts = keys.map((key) => {
    const limit = limitOf(key);
    // Many people may sign in from one address, and wrong codes are reported separately.
    if (limit === undefined || !("waits" in limit) || key.kind === "authenticator") return 0;
    return (tables.get(attemptsTable, [rowKey(limit, key)])?.count ?? 0) - 1;
  });
  return Math.max(0, ...counts);
}

/** Returns the number of consecutive failed sign-ins to an account and the time of the last one, if there are any. */
export function outstandingAttempts(
  tables: TableReader,
  emailSha256: Uint8Array,
  nowMs: number,
): { readonly count: number; readonly atMs: number } | undefined {
  const row = tables.get(attemptsTable, [rowKey(accountLimit, { kind: "account", valueSha256: emailSha256 })]);
  if (row === undefined || row.expiresAtMs <= nowMs) return undefined;
  return { count: row.count, atMs: Math.min(nowMs, row.expiresAtMs - forgottenAfterMs) };
}

/** Returns the event that removes a successful attempt from the counts, or no event if nothing was counted. */
export function forgetAttempts(
  tables: TableReader,
  keys: readonly AttemptKey[],
  { atMs }: Pick<DecideContext, "atMs">,
): readonly EventOf<"attemptsCounted">[] {
  const counts = keys.flatMap((key) => {
    const limit = limitOf(key);
    if (limit === undefined) return [];
    const row = rowKey(limit, key);
    const before = tables.get(attemptsTable, [row]);
    return before === undefined ? [] : [{ key: row, ...afterSuccess(limit, before, atMs) }];
  });
  return counts.length === 0 ? [] : [{ kind: "attemptsCounted", counts }];
}

/** Stores the new counts. It also deletes expired rows, and the oldest rows if the table is too large. */
export function evolveAttemptsCounted(tables: Tables, event: EventOf<"attemptsCounted">, context: EvolveContext): void {
  for (const { key, ...record } of event.counts) {
    store(tables, key, record);
    prune(tables, context.atMs);
  }
}

function store(tables: Tables, row: Uint8Array, record: AttemptsRecord): void {
  const before = tables.get(attemptsTable, [row]);
  if (before !== undefined) orderedRemove(tables, attemptExpirySet, oldestFirstKey(before.expiresAtMs, row));
  if (record.count === 0) {
    tables.delete(attemptsTable, [row]);
    return;
  }
  tables.set(attemptsTable, [row], record);
  orderedInsert(tables, attemptExpirySet, oldestFirstKey(record.expiresAtMs, row));
}

function prune(tables: Tables, atMs: number): void {
  for (const key of orderedPage(tables, attemptExpirySet, { offset: 0, limit: prunedMax })) {
    const row = restOfTimeKey(key);
    const record = tables.get(attemptsTable, [row]);
    const isExpired = record === undefined || record.expiresAtMs <= atMs;
    if (!isExpired && orderedCount(tables, attemptExpirySet) <= attemptRowsMax) return;
    store(tables, row, noAttempts);
  }
}

/**
 * Returns the hash with its first byte replaced by the limit's code, so that the same value is counted separately for
 * each kind of key.
 */
function rowKey({ code }: Limit, { valueSha256 }: AttemptKey): Uint8Array {
  const row = new Uint8Array(valueSha256);
  row[0] = code;
  return row;
}
