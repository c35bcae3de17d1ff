import { defineController, defineEvent, defineReaction, unannounced } from "../../kernel/feature.ts";
import { recordLoss } from "../../tree/past/losses.ts";
import { noteLostPeriod } from "../../tree/places/moments.ts";
import { evolveOrphanedPlacesDeleted, evolvePastExpired, expirePast, upkeepEvents } from "./expiry.ts";

/** The upkeep of the past. The rows themselves are written by the folder tree, in `tree/places/moments.ts` and `tree/places/places.ts`. */
export const historyFeature = [
  defineEvent("pastExpired", {
    ...unannounced,
    audit: "none",
    evolve: evolvePastExpired,
    describe: () => "Expired history was deleted",
  }),
  defineEvent("orphanedPlacesDeleted", {
    ...unannounced,
    audit: "none",
    evolve: evolveOrphanedPlacesDeleted,
    describe: () => "The history of a permanently deleted item was deleted",
  }),

  // The controller also runs on a full disk, because it frees up space.
  defineController("history-expiry", {
    interval: "purgeIntervalMs",
    dueAtMs: "never",
    decide: (tables) => ({ events: upkeepEvents(tables), outcome: {} }),
  }),

  defineReaction("losses", { events: ["entryPurged"], before: recordLoss }),
  defineReaction("history-window", {
    events: ["timeNoted"],
    after: (tables, _event, context) => expirePast(tables, context),
  }),
  defineReaction("lost-history", {
    events: ["clusterRecovered"],
    after: (tables, { lostSinceMs }, context) => {
      if (lostSinceMs !== undefined) noteLostPeriod(tables, lostSinceMs, context);
    },
  }),
];
