/** The leader's work on locks: they lapse at their time, and end when their holders have lost access. */
import type { Decision } from "../../kernel/decision.ts";
import type { DomainEvent, EventOf } from "../../kernel/events.ts";
import { counterTable } from "../../kernel/state.ts";
import { orderedPage } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idAtEnd } from "../../store/time-key.ts";
import { dueAtMsOf, lockCountsOf, lockExpirySet, ownLocks, reviewCounter, type PlacedLock } from "../tree/locks.ts";
import { endEvents, reviewStep } from "./judge.ts";

/** Entries of one step. Each changes its rows, and the index of every folder above it. */
const stepEntriesMax = 100;
/** Further locks of an account end when they expire. */
export const lapsedOfAccountMax = 1000;

/** The next step of expiry. No events: nothing is due. */
export function decideExpireLocks(tables: TableReader, atMs: number): Decision {
  const events: DomainEvent[] = [];
  const lapsedCounts = new Map<number, number>();
  const isKept = (lock: PlacedLock): boolean => {
    const count = lapsedCounts.get(lock.holderId) ?? lockCountsOf(tables, lock.holderId).lapsedCount;
    if (lock.isLapsed || count >= lapsedOfAccountMax) return false;
    lapsedCounts.set(lock.holderId, count + 1);
    return true;
  };
  for (const entryId of orderedPage(tables, lockExpirySet, { offset: 0, limit: stepEntriesMax }).map(idAtEnd)) {
    const due = ownLocks(tables, entryId).filter((lock) => dueAtMsOf(lock) <= atMs);
    if (due.length === 0) break;
    const kept = due.filter(isKept);
    if (kept.length > 0) events.push({ kind: "locksLapsed", entryId, tokens: kept.map(({ token }) => token) });
    events.push(...endEvents(due.filter((lock) => !kept.includes(lock))));
  }
  return { events, outcome: {} };
}

/** The next step of looking through all locks after a change of access. No events: there was none. */
export function decideReviewLocks(tables: TableReader, atMs: number): Decision {
  const step = reviewStep(tables, atMs);
  if (step === undefined) return { events: [], outcome: {} };
  return {
    events: [...endEvents(step.lost), { kind: "lockReviewAdvanced", nextEntryId: step.nextEntryId }],
    outcome: {},
  };
}

/** Stores how far the review is. */
export function evolveLockReviewAdvanced(tables: Tables, { nextEntryId }: EventOf<"lockReviewAdvanced">): void {
  tables.set(counterTable, [reviewCounter], { value: nextEntryId });
}
