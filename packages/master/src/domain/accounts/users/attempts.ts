import { backOffMs, ok } from "@holdfast/base";
import type { CommandOf } from "../../kernel/commands.ts";
import type { DecideContext, DecideResult } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { invalid } from "../../kernel/refusals.ts";
import { blobPart } from "../../store/key-codec.ts";
import {
  orderedCount,
  orderedFamily,
  orderedInsert,
  orderedPage,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { oldestFirstKey, restOfTimeKey } from "../../store/time-key.ts";
import { record, uint } from "../../store/value-codec.ts";

/** Under what attempts are counted together. */
export type AttemptKey = CommandOf<"countAttempts">["keys"][number];

/** Attempts under one key. */
export interface AttemptsRecord {
  /** In a row without success. */
  readonly count: number;
  /** With growing waits: when the next attempt is allowed. With a steady rate: when all that was used up is free again. */
  readonly untilMs: number;
  /** The row is deleted then. */
  readonly expiresAtMs: number;
}

/** Attempts; key: see `rowKey`. */
export const attemptsTable = defineTable({
  name: "attempts",
  tag: 0x50,
  keyParts: [blobPart(32)],
  value: record<AttemptsRecord>({ count: uint, untilMs: uint, expiresAtMs: uint }),
});

/** All attempts by expiry; keys: time, key of the row. */
export const attemptExpirySet: OrderedSet = { family: orderedFamily.attemptExpiry, group: 0 };

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

/** `code` is part of the keys of rows: never change it. */
type Limit = { readonly code: number } &
  /** The wait gets longer with every attempt in a row after the free ones. */
  (
    | { readonly freeCount: number; readonly waits: { readonly minMs: number; readonly maxMs: number } }
    /** A steady number of attempts in a time. */
    | { readonly countMax: number; readonly perMs: number }
  );

const accountLimit: Limit = { code: 1, freeCount: 3, waits: { minMs: 1000, maxMs: minuteMs } };

/**
 * What may be tried how often; nothing is ever locked permanently. A browser that signed in to an account before has its own
 * "device" key, so that guessers elsewhere can't keep the owner out. Source: OWASP Authentication Cheat Sheet.
 */
const limits: Readonly<Record<string, Limit | undefined>> = {
  account: accountLimit,
  device: { code: 2, freeCount: 3, waits: { minMs: 1000, maxMs: minuteMs } },
  address: { code: 3, countMax: 10, perMs: minuteMs },
  // Codes and links that are sent to somebody.
  message: { code: 4, countMax: 5, perMs: hourMs },
  // Only somebody who has the password gets this far, and three of a million codes are right at any time.
  authenticator: { code: 5, freeCount: 5, waits: { minMs: 2000, maxMs: 4 * hourMs } },
  // The password of a link.
  link: { ...accountLimit, code: 6 },
};

/** A day without attempts, and the count starts again. */
const forgottenAfterMs = 24 * hourMs;
const keysMax = 4;
/** Maximum number of rows. Beyond it those that expire first are deleted. Part of `evolve`: never change it. */
export const attemptRowsMax = 100_000;
/** Rows deleted per counted key. More than one, so that the table shrinks when it is too large. Never change it either. */
const prunedMax = 4;

/** Ms until an attempt is allowed; `before` undefined = there was none yet. */
export function attemptWaitMs(limit: Limit, before: AttemptsRecord | undefined, atMs: number): number {
  if (before === undefined) return 0;
  if ("waits" in limit) return Math.max(0, before.untilMs - atMs);
  return Math.max(0, before.untilMs + intervalMs(limit) - atMs - limit.perMs);
}

function intervalMs({ perMs, countMax }: Extract<Limit, { readonly countMax: number }>): number {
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

const nothing: AttemptsRecord = { count: 0, untilMs: 0, expiresAtMs: 0 };

function afterSuccess(limit: Limit, before: AttemptsRecord, atMs: number): AttemptsRecord {
  if ("waits" in limit) return nothing;
  const untilMs = before.untilMs - intervalMs(limit);
  return untilMs <= atMs ? nothing : { count: Math.max(1, before.count - 1), untilMs, expiresAtMs: untilMs };
}

/** Counts an attempt before its check, or says how long to wait. */
export function decideCountAttempts(
  tables: TableReader,
  { keys }: CommandOf<"countAttempts">,
  { atMs }: DecideContext,
): DecideResult {
  if (keys.length === 0 || keys.length > keysMax) return invalid(`An attempt is counted under 1 to ${keysMax} keys`);
  const counts: EventOf<"attemptsCounted">["counts"][number][] = [];
  let waitMs = 0;
  for (const key of keys) {
    const limit = limits[key.kind];
    if (limit === undefined || key.valueSha256.length !== 32) return invalid("The attempt's key is not valid");
    const row = rowKey(limit, key);
    const before = tables.get(attemptsTable, [row]);
    waitMs = Math.max(waitMs, attemptWaitMs(limit, before, atMs));
    counts.push({ key: row, ...withOneMore(limit, before, atMs) });
  }
  if (waitMs > 0) return ok({ events: [], outcome: { waitMs } });
  return ok({ events: [{ kind: "attemptsCounted", counts }], outcome: {} });
}

/** How many attempts failed in a row before one that succeeded. */
export function countFailed(tables: TableReader, keys: readonly AttemptKey[]): number {
  const counts = keys.map((key) => {
    const limit = limits[key.kind];
    // From one address many people may sign in.
    if (limit === undefined || !("waits" in limit) || key.valueSha256.length !== 32) return 0;
    return (tables.get(attemptsTable, [rowKey(limit, key)])?.count ?? 0) - 1;
  });
  return Math.max(0, ...counts);
}

/** Attempts at an account in a row without success, and when the last one was; undefined if there are none. */
export function outstandingAttempts(
  tables: TableReader,
  emailSha256: Uint8Array,
  nowMs: number,
): { readonly count: number; readonly atMs: number } | undefined {
  const row = tables.get(attemptsTable, [rowKey(accountLimit, { kind: "account", valueSha256: emailSha256 })]);
  if (row === undefined || row.expiresAtMs <= nowMs) return undefined;
  return { count: row.count, atMs: Math.min(nowMs, row.expiresAtMs - forgottenAfterMs) };
}

/** The event after which attempts that succeeded are not counted any more; none if there is nothing to forget. */
export function forgetAttempts(
  tables: TableReader,
  keys: readonly AttemptKey[],
  { atMs }: Pick<DecideContext, "atMs">,
): readonly EventOf<"attemptsCounted">[] {
  const counts = keys.flatMap((key) => {
    const limit = limits[key.kind];
    if (limit === undefined || key.valueSha256.length !== 32) return [];
    const row = rowKey(limit, key);
    const before = tables.get(attemptsTable, [row]);
    return before === undefined ? [] : [{ key: row, ...afterSuccess(limit, before, atMs) }];
  });
  return counts.length === 0 ? [] : [{ kind: "attemptsCounted", counts }];
}

/** Stores counts, and deletes rows that have expired or are too many. */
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
    store(tables, row, nothing);
  }
}

/** The hash with its first byte replaced by the kind's code, so that equal values of two kinds are counted apart. */
function rowKey({ code }: Limit, { valueSha256 }: AttemptKey): Uint8Array {
  const row = valueSha256.slice();
  row[0] = code;
  return row;
}
