/** Tracks the daily pass through a bucket. A long pass is saved in the log, so an election does not repeat it. */
import type { DomainEvent } from "../../kernel/events.ts";
import type { TableReader } from "../../store/tables.ts";
import { lifecycleTable } from "../../tree/buckets/lifecycles.ts";
import { firstCursor, type Cursor } from "./find-expired.ts";

/** This many steps examine up to 50,000 objects. Shorter passes add nothing to the log. */
const stepsPerSave = 100;

export interface Pass {
  /** The day on which the pass began, counted from 1970. */
  readonly day: number;
  /** The revision of the rules that the pass applies. */
  readonly revision: number;
  readonly cursor: Cursor;
  /** The number of steps that this leader has run. */
  readonly stepCount: number;
}

/**
 * Returns the pass that a bucket needs on a day: the running one, a saved one or a new one. Returns undefined if the
 * bucket has no rules, or if it is known that the pass of that day is complete.
 */
export function passToRun(tables: TableReader, folderId: number, day: number, running?: Pass): Pass | undefined {
  const { revision, pass: saved } = tables.get(lifecycleTable, [folderId]) ?? {};
  if (revision === undefined) return undefined;
  if (running?.revision === revision) return running;
  if (saved?.prefixIndex !== undefined)
    return { day: saved.day, revision, cursor: { prefixIndex: saved.prefixIndex, after: saved.after }, stepCount: 0 };
  return saved?.day === day ? undefined : { day, revision, cursor: firstCursor, stepCount: 0 };
}

/** Returns the event that saves a pass after a step, if one is due. `next` is undefined at the end of the bucket. */
export function savingPass(
  tables: TableReader,
  entryId: number,
  { day, revision, stepCount }: Pass,
  next: Cursor | undefined,
): readonly DomainEvent[] {
  const row = tables.get(lifecycleTable, [entryId]);
  const isDue = next === undefined ? row?.pass?.prefixIndex !== undefined : (stepCount + 1) % stepsPerSave === 0;
  if (!isDue || row?.revision !== revision) return [];
  return [{ kind: "lifecyclePassSaved", entryId, day, prefixIndex: next?.prefixIndex, after: next?.after ?? "" }];
}
