import { defineController, defineEvent, defineReaction, unannounced } from "../../kernel/feature.ts";
import { restartPast } from "../../tree/places/moments.ts";
import {
  evolveOrphanedPlacesDeleted,
  evolvePastExpired,
  evolvePastTimeNoted,
  noteDueAtMs,
  upkeepEvents,
} from "./expiry.ts";

/** The upkeep of the past. The rows themselves are written by the folder tree, in `tree/places/moments.ts` and `tree/places/places.ts`. */
export const historyFeature = [
  defineEvent("pastTimeNoted", {
    ...unannounced,
    since: "first",
    evolve: evolvePastTimeNoted,
    describe: () => "The time was recorded, so that old history can expire",
  }),
  defineEvent("pastExpired", {
    ...unannounced,
    since: "first",
    evolve: evolvePastExpired,
    describe: () => "Expired history was deleted",
  }),
  defineEvent("orphanedPlacesDeleted", {
    ...unannounced,
    since: "first",
    evolve: evolveOrphanedPlacesDeleted,
    describe: () => "The history of a permanently deleted item was deleted",
  }),

  // The controller also runs on a full disk, because it frees up space.
  defineController("history-expiry", {
    interval: "purgeIntervalMs",
    dueAtMs: noteDueAtMs,
    decide: (tables, { atMs }) => ({ events: upkeepEvents(tables, atMs), outcome: {} }),
  }),

  defineReaction("history-restart", {
    events: ["clusterRecovered"],
    after: (tables, { keepsHistory }, context) => {
      if (keepsHistory !== true) restartPast(tables, context);
    },
  }),
];
