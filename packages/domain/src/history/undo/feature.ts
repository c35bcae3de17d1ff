import { GetLastActionResponseSchema } from "@holdfast/proto/master/v1/activity";
import { messageOf } from "@holdfast/proto/plain";
import type { ActivityKinds } from "../../kernel/activity.ts";
import { defineQuery } from "../../kernel/feature.ts";
import { rewinder } from "../rewind/rights.ts";
import { findLastAction } from "./last-action.ts";

/** Finds the rewind that undoes a user's last action. `kinds` are the kinds of activity that the features declare. */
export const undoFeature = (kinds: ActivityKinds) => [
  defineQuery("getLastAction", {
    access: () => ({ account: rewinder }),
    answer: (tables, { skipCount }, context) =>
      messageOf(GetLastActionResponseSchema, { action: findLastAction(tables, kinds, skipCount, context) }),
    files: "none",
  }),
];
