/** Decides whether a line of activity offers Undo, and which changes that undoes. */
import { must, sumOf } from "@holdfast/base";
import type { OfferUndo } from "../../activity/log/list.ts";
import type { ItemGroup } from "../../activity/log/sentences.ts";
import { hasAddedFiles, hasOtherParty, isCounter, type ActivityItem } from "../../activity/log/state.ts";
import type { Slices } from "../../kernel/feature.ts";
import { mapInSlices } from "../../kernel/sequences.ts";
import type { TableReader } from "../../store/tables.ts";
import { entryTable } from "../../tree/entries/entries.ts";
import { findMoment } from "../../tree/past/past.ts";
import { locate } from "../../tree/places/locate.ts";
import { newestRewinds, rewindsOfAccountMax } from "../rewind/decide.ts";
import { canUndo } from "../rewind/queries.ts";
import { rewinder, visibleRewind } from "../rewind/rights.ts";
import { changedCountOf, ownedBySet, type Terms } from "../rewind/state.ts";
import { isUndoOf, outermostUndoableId } from "./undo-terms.ts";

/** Returns a function that computes the fields of `ActivityLine` that concern Undo. */
export const offerUndo: OfferUndo = (tables, { account, found, nowMs }) => {
  const mayRewind = rewinder(tables, account).ok;
  const rewinds = mayRewind ? newestRewinds(tables, ownedBySet(found.ownerId), rewindsOfAccountMax) : [];
  return function* (group) {
    const { kind, actorId, ownerId, items } = group;
    if (!mayRewind || ownerId !== found.ownerId) return {};
    if (kind.undo === "rewind") {
      const rewind = rewinds.find(
        ({ userId, startedAtMs }) => userId === actorId && startedAtMs === items[0]?.lastDatedAtMs,
      );
      if (rewind === undefined || !visibleRewind(tables, account, rewind).ok) return {};
      return canUndo(tables, rewind, { account, nowMs })
        ? { undoRewindId: rewind.rewindId }
        : { isUndone: rewind.isUndone };
    }
    const terms = yield* termsOfLine(tables, group, found.entryId);
    if (terms === undefined) return {};
    if (rewinds.some((rewind) => isUndoOf(rewind, terms) && changedCountOf(rewind) > 0)) return { isUndone: true };
    const entryId = outermostUndoableId(tables, account, found.entryId, terms);
    const isPossible = entryId !== undefined && findMoment(tables, terms.fromMs, nowMs).ok;
    return isPossible ? { undoTerms: { ...terms, entryId } } : {};
  };
};

/** Returns the terms that select exactly the actions of a line, or undefined if they can't be undone. */
function* termsOfLine(
  tables: TableReader,
  { kind, row, items }: ItemGroup,
  listedEntryId: number,
): Slices<Omit<Terms, "entryId"> | undefined> {
  const { changerId: userId, deviceId = 0, firstDatedAtMs = row.firstAtMs } = row;
  const undoable = yield* mapInSlices(items, (item) =>
    hasOtherParty(item) || isPurged(tables, item) ? undefined : item,
  );
  if (kind.undo === undefined || kind.undo === "rewind" || userId === undefined || undoable.length === 0)
    return undefined;
  const named = undoable.filter((item) => !isCounter(item) && !isRange(item));
  const isSingle = named.length === 1 && sumOf(items, ({ count }) => count) === must(named[0], "it is named").count;
  return {
    // An item that combines several actions does not store the date of the first one. It is the row's only item for
    // that entry or folder, so the start of the row selects the same actions.
    fromMs: Math.min(...undoable.map(({ count, lastDatedAtMs }) => (count === 1 ? lastDatedAtMs : firstDatedAtMs))),
    toMs: Math.max(...undoable.map(({ lastDatedAtMs }) => lastDatedAtMs)) + 1,
    changer: { userId, deviceId },
    keepsNew: false,
    filter: {
      kinds: [kind.undo],
      entryIds: [...new Set(named.map(({ entryId }) => entryId))],
      addedToIds: [...new Set(undoable.filter(isRange).map(({ folderId }) => folderId))],
      // A line with a counter has all the actions of its row that happened in the listed folder.
      withinId: undoable.some(isCounter) ? listedEntryId : 0,
      subjectId: isSingle ? must(named[0], "it is named").entryId : listedEntryId,
    },
  };
}

function isRange(item: ActivityItem): boolean {
  return !isCounter(item) && hasAddedFiles(item) && item.count > 1;
}

function isPurged(tables: TableReader, item: ActivityItem): boolean {
  if (isCounter(item) || isRange(item)) return false;
  return locate(tables, item.entryId) === undefined && tables.get(entryTable, [item.entryId])?.hiddenKey === undefined;
}
