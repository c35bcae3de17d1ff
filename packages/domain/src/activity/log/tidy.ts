/** In the daily maintenance, expired activity is deleted, and the names of permanently deleted entries are erased. */
import { dayMs, maintenanceStartMs, must } from "@holdfast/base";
import type { Decision } from "../../kernel/decision.ts";
import type { EventOf } from "../../kernel/events.ts";
import type { EvolveContext } from "../../kernel/evolve-context.ts";
import { batchCostMax } from "../../kernel/feature.ts";
import { ageWithoutGaps, recordedTime } from "../../kernel/time-record.ts";
import { usersTable } from "../../kernel/users.ts";
import { orderedInsert, orderedRemove } from "../../store/ordered-index.ts";
import type { TableReader, Tables } from "../../store/tables.ts";
import { oldestFirstKey } from "../../store/time-key.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { firstIds } from "../../tree/entries/ids.ts";
import { locate } from "../../tree/places/locate.ts";
import { withoutOldestRow } from "./record.ts";
import {
  activityRowsOf,
  activityTable,
  ownerActivityTable,
  tidyingSet,
  tidyIntervalMs,
  type ActivityItem,
} from "./state.ts";

/** How long activity is kept. */
export const activityLifetimeMs = 180 * dayMs;

/**
 * Decides the controller's next step, which cleans up the activity of the first owner whose cleanup is due. If that
 * owner has been deleted, all their rows expire immediately.
 */
export function decideTidyActivity(tables: TableReader, atMs: number): Decision {
  const [ownerId] = firstIds(tables, tidyingSet, 1);
  const tidyAtMs = ownerId === undefined ? undefined : tables.get(ownerActivityTable, [ownerId])?.tidyAtMs;
  if (ownerId === undefined || tidyAtMs === undefined || maintenanceStartMs(tidyAtMs) > atMs)
    return { events: [], outcome: {} };
  const isRemoved = tables.get(usersTable, [ownerId]) === undefined;
  const time = recordedTime(tables, "activity", { nowMs: atMs });
  const expired: { actorId: number; number: number }[] = [];
  const scrubbed: typeof expired = [];
  let isDone = true;
  for (const { actorId, number, row } of activityRowsOf(tables, ownerId)) {
    if (isRemoved || ageWithoutGaps(time, row.firstAtMs) >= activityLifetimeMs) expired.push({ actorId, number });
    else if (row.items.some((item) => namesDeletedEntry(tables, item))) scrubbed.push({ actorId, number });
    isDone = expired.length + scrubbed.length < batchCostMax;
    if (!isDone) break;
  }
  return { events: [{ kind: "activityTidied", ownerId, expired, scrubbed, isDone }], outcome: {} };
}

function namesDeletedEntry(tables: TableReader, { entryId, name }: ActivityItem): boolean {
  if (name === "") return false;
  const entry = tables.get(entryTable, [entryId]);
  // Keep the name of a file that is hidden by a delete marker, because the file can come back.
  if (entry?.hiddenKey !== undefined) return false;
  // The folders above the entry are not read. The contents of a deleted folder lose their own rows soon afterwards.
  return entry === undefined || (entry.parentId === 0 && locate(tables, entryId) === undefined);
}

/** Deletes the expired rows and erases names. The last step schedules the next cleanup if any rows remain. */
export function evolveActivityTidied(tables: Tables, event: EventOf<"activityTidied">, { atMs }: EvolveContext): void {
  const { ownerId } = event;
  const owner = tables.get(ownerActivityTable, [ownerId]);
  if (owner === undefined) return;
  let { actors } = owner;
  for (const { actorId } of event.expired) actors = withoutOldestRow(tables, ownerId, actors, actorId);
  for (const { actorId, number } of event.scrubbed) {
    const row = must(tables.get(activityTable, [ownerId, actorId, number]), "a scrubbed row exists");
    const items = row.items.map((item) =>
      namesDeletedEntry(tables, item) ? { ...item, name: "", formerName: "" } : item,
    );
    tables.set(activityTable, [ownerId, actorId, number], { ...row, items });
  }
  orderedRemove(tables, tidyingSet, oldestFirstKey(owner.tidyAtMs, ownerId));
  if (actors.length === 0) return tables.delete(ownerActivityTable, [ownerId]);
  const tidyAtMs = event.isDone ? atMs + tidyIntervalMs : owner.tidyAtMs;
  orderedInsert(tables, tidyingSet, oldestFirstKey(tidyAtMs, ownerId));
  tables.set(ownerActivityTable, [ownerId], { ...owner, tidyAtMs, actors });
}
