import { counted } from "@holdfast/base";
import type { ActivityRule } from "../../kernel/activity.ts";
import type { EventOf } from "../../kernel/events.ts";
import { actionOn, unlessTransient } from "../activity/actions.ts";
import { entryTable } from "../tree/entries.ts";

/** A new version was saved. A file's first version is not recorded, because the file was just recorded as added. */
export const saveActivity: ActivityRule<EventOf<"versionCommitted">> = {
  kind: {
    name: "saved",
    grouping: "repeats",
    sentence: ({ what, single, folder }) =>
      single === undefined
        ? `saved new versions of ${what}${folder("in")}`
        : `saved ${single.count === 1 ? "a new version" : counted(single.count, "new version")} of ${what}`,
  },
  action({ entryId }, tables) {
    const isFirst = tables.get(entryTable, [entryId])?.versionCount === 0;
    return isFirst ? undefined : unlessTransient(tables, actionOn(tables, entryId));
  },
};
