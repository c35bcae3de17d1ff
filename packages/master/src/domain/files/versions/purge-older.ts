import { must, ok, type AccountPrincipal } from "@holdfast/base";
import type { OlderVersions } from "@holdfast/proto/master/v1/usage";
import type { PlainOf } from "@holdfast/proto/plain";
import type { DecideResult } from "../../kernel/decision.ts";
import type { Slices } from "../../kernel/feature.ts";
import { refuse } from "../../kernel/refusals.ts";
import type { TableReader } from "../../store/tables.ts";
import { purgeBatchCostMax, purgesOfOneBatch } from "../changes/purge.ts";
import { findFor, type View } from "../tree/access.ts";
import { versionTable } from "../tree/entries.ts";
import { evictableSet, indexedVersionIds } from "../tree/eviction-index.ts";
import { ownersOf } from "../tree/new-owners.ts";
import { versionRank } from "../tree/version-retention.ts";
import { versionsOf, type Version } from "../tree/versions.ts";

const dayMs = 86_400_000;
const offeredAgesDays = [30, 7, 0];
/** Versions that one decision or one count looks at. */
const examinedMax = 2000;
/** Versions read before other work gets a turn. */
const sliceVersions = 100;

/** Deletes one batch of an account's older versions that are not pinned, and were replaced before a time. */
export function decidePurgeOlderVersions(
  tables: TableReader,
  account: AccountPrincipal,
  replacedBeforeMs: number,
): DecideResult {
  const chosen: Version[] = [];
  let examinedCount = 0;
  for (const version of replacedBefore(tables, account.userId, replacedBeforeMs)) {
    if (chosen.length === purgeBatchCostMax || ++examinedCount > examinedMax) break;
    if (findFor(tables, account, "purge", version.entryId)?.ownerId === account.userId) chosen.push(version);
  }
  // The versions of files that were deleted permanently stay in the index until these are freed.
  if (chosen.length === 0 && examinedCount > examinedMax)
    return refuse("tooBusy", "Files that you deleted permanently are still being freed. Try again in a moment.");
  const events = purgesOfOneBatch(chosen);
  return ok({ events, outcome: { purgedCount: events.length } });
}

/** What `decidePurgeOlderVersions` would delete outside the trash, for each age that the page offers. */
export function* countOlderVersions(
  tables: TableReader,
  { userId, view, nowMs }: { readonly userId: number; readonly view: View; readonly nowMs: number },
): Slices<PlainOf<OlderVersions>[]> {
  const counts: PlainOf<OlderVersions>[] = [];
  for (const ageDays of offeredAgesDays) {
    const replacedBeforeMs = Math.max(0, Math.floor(nowMs) + 1 - ageDays * dayMs);
    const count = { ageDays, replacedBeforeMs, versionCount: 0, bytes: 0, isPartial: false };
    const seenIds = new Set<number>();
    for (const { entryId, versionId, contentId, sizeBytes } of replacedBefore(tables, userId, replacedBeforeMs)) {
      count.isPartial = seenIds.size === examinedMax;
      if (count.isPartial) break;
      if (seenIds.add(versionId).size % sliceVersions === 0 || contentId !== undefined) yield;
      const found = view.find(entryId);
      if (found?.ownerId !== userId) continue;
      const { entry } = found;
      count.versionCount++;
      // Versions that were restored from each other free their bytes only together.
      const sharing = contentId === undefined ? [] : [...versionsOf(tables, entry)];
      if (sharing.every((one) => one.contentId !== contentId || seenIds.has(one.versionId))) count.bytes += sizeBytes;
    }
    counts.push(count);
  }
  return counts;
}

function* replacedBefore(
  tables: TableReader,
  userId: number,
  replacedBeforeMs: number,
): Generator<Version, void, undefined> {
  for (const ownerId of ownersOf(tables, userId))
    for (const rank of Object.values(versionRank))
      for (const versionId of indexedVersionIds(tables, evictableSet(ownerId), { rank, replacedBeforeMs }))
        yield { ...must(tables.get(versionTable, [versionId]), "an indexed version is there"), versionId };
}
