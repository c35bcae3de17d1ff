import { defineCommand, defineQuery } from "../kernel/feature.ts";
import { queryError, refuse } from "../kernel/refusals.ts";
import { aliveEntry } from "../tree/access/access.ts";

const removed = refuse(
  "precondition",
  "This setting no longer exists. Every folder keeps the files that S3 clients overwrite or delete, unless it is marked as application data.",
);

/** The protocols never lose a method, so the requests for this former setting are refused. */
export const retiredKeepReplaced = [
  defineCommand("setKeepReplaced", {
    onFullDisk: "allow",
    identify: ({ entryId, isOn }) => [entryId, isOn],
    access: ({ entryId }) => ({ folder: aliveEntry("read", entryId) }),
    decide: () => removed,
  }),
  defineQuery("getKeepReplaced", {
    access: ({ entryId }) => ({ folder: aliveEntry("read", Number(entryId)) }),
    answer() {
      throw queryError(removed.error);
    },
    files: "none",
  }),
];
