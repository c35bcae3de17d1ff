import { must } from "@holdfast/base";
import type { ChangeService } from "@holdfast/proto/rewind/v1/changes";
import type { Handlers } from "../call.ts";

/** Summarises the history of a folder. The answers name the caller's devices, so app passwords are refused. */
export const changeHandlers: Handlers<typeof ChangeService> = {
  countChanges: {
    requires: "person",
    handle: async (request, { query }) =>
      must((await query("countChanges", { request })).response, "the masters always answer with counts"),
  },
};
