import { HoldfastError } from "@holdfast/base";
import { featureLevels, hasLevel } from "../../kernel/feature-level.ts";
import { defineController, defineEvent, defineQuery, unannounced } from "../../kernel/feature.ts";
import { profileName } from "../../kernel/groups.ts";
import { pageLimit } from "../../kernel/request.ts";
import { ownAccount } from "../../kernel/resources.ts";
import { earliestTimeMs } from "../../store/time-key.ts";
import { aliveEntry, idOrPath, ownView } from "../entries/access.ts";
import { listActivity } from "./list.ts";
import { tidyingSet } from "./state.ts";
import { decideTidyActivity, evolveActivityTidied } from "./tidy.ts";

/** Who did what to files and folders (ADR 49). `recordActivity` writes it for the events of other features. */
export const activityFeature = [
  defineEvent("activityTidied", {
    ...unannounced,
    since: "sharing",
    evolve: evolveActivityTidied,
    describe: ({ ownerId }, tables) => `The activity of ${profileName(tables, ownerId)} was tidied`,
  }),

  defineQuery("listActivity", {
    access: ({ entryId }) => ({ account: ownAccount, view: ownView, found: aliveEntry("read", idOrPath(entryId)) }),
    answer(tables, { offset, limit }, context) {
      if (!hasLevel(tables, featureLevels.sharing))
        throw new HoldfastError("precondition", "Activity is unknown until every machine has been upgraded.");
      return listActivity(tables, { offset, limit: pageLimit(limit, { whenZero: 50, max: 1000 }) }, context);
    },
    files: "none",
  }),

  defineController("activity-tidying", {
    interval: "expiryIntervalMs",
    dueAtMs: (tables) => earliestTimeMs(tables, tidyingSet),
    decide: (tables, { atMs }) => decideTidyActivity(tables, atMs),
  }),
];
