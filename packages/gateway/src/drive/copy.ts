import { create } from "@bufbuild/protobuf";
import { CopyEntrySchema, GetCopyRequestSchema } from "@holdfast/proto/master/v1/master";
import type { Entry } from "@holdfast/proto/model/v1/model";
import { seenBy } from "./actor.ts";
import type { MoveRequest } from "./change.ts";
import { entryAfter } from "./entry-after.ts";
import { requireName } from "./name.ts";
import type { Caller, Masters, RequestScope } from "./ports.ts";
import type { SaveContent } from "./save-content.ts";

/** Copies of files and folders, which share the bytes of their originals. `DriveService` in the proto lists the errors. */
export interface Copy {
  /** With `isCopying`, the leader goes on filling the new folder. */
  copyEntry(
    caller: Caller,
    copy: Omit<MoveRequest, "ifRevision">,
    scope: RequestScope,
  ): Promise<{ readonly entry: Entry; readonly isCopying: boolean }>;
  /** How far a new folder is filled. */
  getCopy(
    caller: Caller,
    entryId: bigint,
    scope: RequestScope,
  ): Promise<{ readonly fileCount: bigint; readonly isCopying: boolean }>;
}

/** Implements `Copy`. */
export function createCopy(masters: Masters, saveContent: SaveContent): Copy {
  return {
    async copyEntry(caller, copy, scope) {
      if (copy.targetName !== "") requireName(copy.targetName);
      const value = create(CopyEntrySchema, { ...copy, userId: caller.userId });
      const done = await saveContent(
        caller,
        (options) => masters.execute({ case: "copyEntry", value }, options),
        scope,
      );
      const entry = await entryAfter(masters, { caller, entryId: done.outcome?.entryId ?? 0n, done }, scope);
      return { entry, isCopying: done.outcome?.isCopying === true };
    },

    async getCopy(caller, entryId, scope) {
      const request = create(GetCopyRequestSchema, { ...seenBy(caller), entryId });
      const { fileCount, isCopying } = await masters.queries.getCopy(request, scope);
      return { fileCount, isCopying };
    },
  };
}
