/** How locks are stored (ADR 58). */
import { LockSchema, type Lock } from "@holdfast/proto/model/v1/model";
import { messageOf } from "@holdfast/proto/plain";
import { addToCounter, readCounter } from "../../kernel/state.ts";
import { usersTable } from "../../kernel/users.ts";
import { idPart } from "../../store/key-codec.ts";
import {
  orderedCount,
  orderedFamily,
  orderedInsert,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import { defineTable, type TableReader, type Tables } from "../../store/tables.ts";
import { idKey, oldestFirstKey } from "../../store/time-key.ts";
import { blob, flag, listOf, nested, record, text, uint } from "../../store/value-codec.ts";
import { entryTable } from "./entries.ts";
import { locate } from "./locate.ts";

/** A lapsed lock is kept for a working day and a night, during which a document may stay open. */
export const lapsedKeptMs = 24 * 3_600_000;

/** See `holdfast.model.v1.Lock`. */
export interface LockRecord {
  readonly token: string;
  readonly isShared: boolean;
  readonly isDeep: boolean;
  readonly ownerXml: string;
  readonly holderId: number;
  /** Empty for a session. */
  readonly appPasswordSha256: Uint8Array;
  readonly deviceName: string;
  readonly createdAtMs: number;
  readonly expiresAtMs: number;
  /** Set by a controller, a moment after `expiresAtMs`. Decisions go by the time. */
  readonly isLapsed: boolean;
}

/** A lock with the entry that has it. */
export interface PlacedLock extends LockRecord {
  readonly entryId: number;
}

interface LockRow {
  readonly locks: readonly LockRecord[];
  /** The folders in whose `lockedBelowSet` the entry is. */
  readonly folderIds: readonly number[];
}

/** Key: entry id. A row may outlive its entry by the time for which its locks are kept. */
const lockTable = defineTable({
  name: "lock",
  tag: 0x46,
  keyParts: [idPart],
  value: record<LockRow>({
    locks: listOf(
      nested<LockRecord>({
        token: text,
        isShared: flag,
        isDeep: flag,
        ownerXml: text,
        holderId: uint,
        appPasswordSha256: blob,
        deviceName: text,
        createdAtMs: uint,
        expiresAtMs: uint,
        isLapsed: flag,
      }),
    ),
    folderIds: listOf(uint),
  }),
});

interface LockCounts {
  readonly activeCount: number;
  readonly lapsedCount: number;
}

/** Key: the holder. */
const lockCountTable = defineTable({
  name: "lockCount",
  tag: 0x47,
  keyParts: [idPart],
  value: record<LockCounts>({ activeCount: uint, lapsedCount: uint }),
});

/** Rows of `lockTable`. */
const rowCounter = "locks";

/** The entries at any depth below a folder that have a lock which has not lapsed; 0 = all of them. Keys by `idKey`. */
export function lockedBelowSet(folderId: number): OrderedSet {
  return { family: orderedFamily.lockedBelow, group: folderId };
}

/** Entries by the time at which one of their locks lapses or is forgotten; keys by `oldestFirstKey`. */
export const lockExpirySet: OrderedSet = { family: orderedFamily.lockExpiry, group: 0 };

/** `LockReviewAdvanced.nextEntryId`. */
export const reviewCounter = "locks:review";

/** Whether the cluster has any lock. If not, a command need not look for locks. */
export function hasLocks(tables: TableReader): boolean {
  return readCounter(tables, rowCounter) > 0;
}

/** Whether an entry, or something below it, has a lock that has not lapsed. */
export function hasLocksWithin(tables: TableReader, entryId: number): boolean {
  return (
    orderedCount(tables, lockedBelowSet(entryId)) > 0 || ownLocks(tables, entryId).some(({ isLapsed }) => !isLapsed)
  );
}

/** An entry's own locks, oldest first. */
export function ownLocks(tables: TableReader, entryId: number): readonly PlacedLock[] {
  return (tables.get(lockTable, [entryId])?.locks ?? []).map((lock) => ({ ...lock, entryId }));
}

/** The deep locks of these folders. */
export function deepLocks(tables: TableReader, folderIds: readonly number[]): readonly PlacedLock[] {
  return folderIds.flatMap((folderId) => ownLocks(tables, folderId).filter(({ isDeep }) => isDeep));
}

/** How many locks an account holds. */
export function lockCountsOf(tables: TableReader, holderId: number): LockCounts {
  return tables.get(lockCountTable, [holderId]) ?? { activeCount: 0, lapsedCount: 0 };
}

/** When a lock lapses, or is forgotten if it has. */
export function dueAtMsOf({ expiresAtMs, isLapsed }: LockRecord): number {
  return isLapsed ? expiresAtMs + lapsedKeptMs : expiresAtMs;
}

/** Replaces the locks of an entry, with all that follows from them. */
export function writeLocks(tables: Tables, entryId: number, locks: readonly LockRecord[]): void {
  const before = tables.get(lockTable, [entryId]);
  if (before !== undefined) {
    for (const folderId of before.folderIds) orderedRemove(tables, lockedBelowSet(folderId), idKey(entryId));
    orderedRemove(tables, lockExpirySet, expiryKey(entryId, before.locks));
    for (const lock of before.locks) countLock(tables, lock, -1);
    tables.delete(lockTable, [entryId]);
  }
  const isLocked = locks.length > 0;
  if (isLocked) {
    const isActive = locks.some(({ isLapsed }) => !isLapsed);
    const folderIds = isActive ? [...(locate(tables, entryId)?.ancestorIds ?? []), 0] : [];
    for (const folderId of folderIds) orderedInsert(tables, lockedBelowSet(folderId), idKey(entryId));
    orderedInsert(tables, lockExpirySet, expiryKey(entryId, locks));
    for (const lock of locks) countLock(tables, lock, 1);
    tables.set(lockTable, [entryId], { locks, folderIds });
  }
  if (isLocked === (before !== undefined)) return;
  addToCounter(tables, rowCounter, isLocked ? 1 : -1);
  const entry = tables.get(entryTable, [entryId]);
  if (entry !== undefined) tables.set(entryTable, [entryId], { ...entry, hasLocks: isLocked || undefined });
}

function expiryKey(entryId: number, locks: readonly LockRecord[]): Uint8Array {
  return oldestFirstKey(Math.min(...locks.map(dueAtMsOf)), entryId);
}

function countLock(tables: Tables, { holderId, isLapsed }: LockRecord, change: number): void {
  let { activeCount, lapsedCount } = lockCountsOf(tables, holderId);
  if (isLapsed) lapsedCount += change;
  else activeCount += change;
  if (activeCount + lapsedCount === 0) tables.delete(lockCountTable, [holderId]);
  else tables.set(lockCountTable, [holderId], { activeCount, lapsedCount });
}

/** A lock as others are shown it. */
export function shownLock(tables: TableReader, { appPasswordSha256: _hidden, ...lock }: PlacedLock) {
  const holder = tables.get(usersTable, [lock.holderId]);
  const holderEmail = holder?.email ?? "";
  return { ...lock, holderEmail, holderName: holder?.name || holderEmail };
}

/** The messages of an entry's own locks. */
export function lockMessages(tables: TableReader, entryId: number): Lock[] {
  return ownLocks(tables, entryId).map((lock) => messageOf(LockSchema, shownLock(tables, lock)));
}

/** The deep locks of the folders above an entry as if they were its own, for somebody who does not see these folders. */
export function inheritedLockMessages(tables: TableReader, entryId: number, aboveIds: readonly number[]): Lock[] {
  if (aboveIds.length === 0 || !hasLocks(tables)) return [];
  return deepLocks(tables, aboveIds).map((lock) => messageOf(LockSchema, shownLock(tables, { ...lock, entryId })));
}
