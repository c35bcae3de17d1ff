import { LockKind } from "@holdfast/proto/model/v1/model";
import type { LockService } from "@holdfast/proto/sharing/v1/locks";
import type { Handlers } from "../call.ts";

/** Handles listing, taking, releasing and breaking locks. */
export const lockHandlers: Handlers<typeof LockService> = {
  listLocks: {
    requires: "read",
    async handle({ entryId }, { files: { locks } }) {
      const [own, below] = await Promise.all([locks.of({ id: entryId }), locks.below(entryId)]);
      return { locks: own, below: below.entries, belowCount: below.totalCount };
    },
  },
  lockFile: {
    requires: "write",
    handle: async ({ entryId, editorToken: token }, { files }) => ({
      entry: await files.locks.lockFile(entryId, token === "" ? undefined : { lockKind: LockKind.EDITOR, token }),
    }),
  },
  unlockFile: {
    requires: "write",
    handle: async ({ entryId, editorToken }, { files }) => ({
      entry: await files.locks.unlockFile(entryId, editorToken || undefined),
    }),
  },
  breakLocks: {
    requires: "write",
    handle: async ({ entryId }, { files }) => ({ entry: await files.locks.break(entryId) }),
  },
};
