/**
 * Until when Object Lock protects an entry. A file has its locked versions in a set, latest end first, and a folder its
 * protected children. The first of each set is the entry's `protectedUntilMs`, so one row answers for a whole tree.
 */
import { concatBytes, must } from "@holdfast/base";
import type { EventOf } from "../../kernel/events.ts";
import {
  orderedFamily,
  orderedInsert,
  orderedPage,
  orderedRemove,
  type OrderedSet,
} from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { idAtEnd, idKey } from "../../store/time-key.ts";
import { defaultDaysOf, type Versioning } from "./bucket-versioning.ts";
import { entryTable } from "./entries.ts";
import type { ObjectLock } from "./entry-record.ts";
import { readVersion } from "./versions.ts";

/** The end of a legal hold: later than any retention. */
export const legalHoldEndMs = 2 ** 52;
const dayMs = 86_400_000;

/** When a version's protection ends; undefined if it has none. */
export function protectionEndOf({ hasLegalHold, retainUntilMs }: ObjectLock): number | undefined {
  return hasLegalHold === true ? legalHoldEndMs : retainUntilMs;
}

/** The retention that a bucket gives to what comes into it now. */
export function defaultRetention(versioning: Versioning | undefined, atMs: number): ObjectLock {
  if (versioning?.defaultMode === undefined) return {};
  return { retentionMode: versioning.defaultMode, retainUntilMs: atMs + defaultDaysOf(versioning) * dayMs };
}

/** A version of a file, or a child of a folder, whose protection has another end. Undefined = none. */
interface Change {
  readonly id: number;
  readonly beforeMs?: number | undefined;
  readonly afterMs?: number | undefined;
}

/** Notes a change in an entry and in the folders above it. The caller has to read their rows again. */
export function noteProtection(tables: Tables, firstId: number, firstChange: Change): void {
  for (let entryId = firstId, change = firstChange; entryId !== 0 && change.beforeMs !== change.afterMs;) {
    const { id, beforeMs, afterMs } = change;
    const set: OrderedSet = { family: orderedFamily.protectedBelow, group: entryId };
    if (beforeMs !== undefined) orderedRemove(tables, set, keyOf(beforeMs, id));
    if (afterMs !== undefined) orderedInsert(tables, set, keyOf(afterMs, id));
    const [first] = orderedPage(tables, set, { offset: 0, limit: 1 });
    const protectedUntilMs = first && legalHoldEndMs - idAtEnd(first.subarray(0, 8));
    const entry = must(tables.get(entryTable, [entryId]), "what is protected is there");
    if (protectedUntilMs === entry.protectedUntilMs) return;
    tables.set(entryTable, [entryId], { ...entry, protectedUntilMs });
    change = { id: entryId, beforeMs: entry.protectedUntilMs, afterMs: protectedUntilMs };
    entryId = entry.parentId;
  }
}

/** Removes a version from the set of a file that is being deleted. */
export function forgetProtection(tables: Tables, entryId: number, version: ObjectLock, versionId: number): void {
  const endMs = protectionEndOf(version);
  if (endMs !== undefined)
    orderedRemove(tables, { family: orderedFamily.protectedBelow, group: entryId }, keyOf(endMs, versionId));
}

function keyOf(endMs: number, id: number): Uint8Array {
  return concatBytes([idKey(legalHoldEndMs - endMs), idKey(id)]);
}

/** Whether an event that is about to be applied locks a version on request, or makes its lock last longer. */
export function isLocking(tables: TableReader, event: EventOf<"versionCommitted" | "versionLockSet">): boolean {
  if (event.kind === "versionCommitted") return protectionEndOf(event) !== undefined;
  const { hasLegalHold, retainUntilMs = 0 } = readVersion(tables, event.versionId) ?? {};
  return (event.hasLegalHold === true && hasLegalHold !== true) || (event.retainUntilMs ?? 0) > retainUntilMs;
}
