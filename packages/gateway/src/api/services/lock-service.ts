import type { LockService } from "@holdfast/proto/sharing/v1/locks";
import type { Handlers } from "../call.ts";

/** Handles listing and breaking locks. Locks are acquired only through WebDAV. */
export const lockHandlers: Handlers<typeof LockService> = {
  listLocks: {
    requires: "read",
    async handle({ entryId }, { files: { locks } }) {
      const [own, below] = await Promise.all([locks.of({ id: entryId }), locks.below(entryId)]);
      return { locks: own, below: below.entries, belowCount: below.totalCount };
    },
  },
  breakLocks: {
    requires: "write",
    handle: async ({ entryId }, { files }) => ({ entry: await files.locks.break(entryId) }),
  },
};
