import { phrase } from "@holdfast/base";
import { ChangeKind } from "@holdfast/proto/rewind/v1/model";
import { actionOn, unlessTransient } from "../../activity/log/actions.ts";
import type { ActivityRule } from "../../kernel/activity.ts";
import type { EventOf } from "../../kernel/events.ts";
import { entryTable } from "../../tree/entries/entries.ts";

/** The activity for saving a new version. A file's first version is skipped, because the file was just added. */
export const saveActivity: ActivityRule<EventOf<"versionCommitted">> = {
  kind: {
    name: "saved",
    grouping: "repeats",
    undo: ChangeKind.EDITED,
    sentence({ items, single, folder }) {
      if (single !== undefined)
        return phrase("saved {count, plural, one {a new version} other {# new versions}} of {items}", {
          items,
          count: single.count,
        });
      return folder === undefined
        ? phrase("saved new versions of {items}", { items })
        : phrase("saved new versions of {items} in {folder}", { items, folder });
    },
  },
  action({ entryId, restoredFromMs }, tables) {
    if (restoredFromMs !== undefined) return undefined;
    const isFirst = tables.get(entryTable, [entryId])?.versionCount === 0;
    return isFirst ? undefined : unlessTransient(tables, actionOn(tables, entryId));
  },
};

/** The activity for restoring an older version. The sentence has no date, because the reader's time zone is not known. */
export const versionRestoreActivity: ActivityRule<EventOf<"versionCommitted">> = {
  kind: {
    name: "versionRestored",
    grouping: "separate",
    undo: ChangeKind.EDITED,
    sentence: ({ items }) => phrase("restored an earlier version of {items}", { items }),
  },
  action({ entryId, restoredFromMs: versionAtMs }, tables) {
    if (versionAtMs === undefined) return undefined;
    const action = actionOn(tables, entryId);
    return action && { ...action, versionAtMs };
  },
};
