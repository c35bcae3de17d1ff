import { create } from "@bufbuild/protobuf";
import {
  KeepVersionSchema,
  ListVersionsRequestSchema,
  PurgeVersionSchema,
  RestoreVersionSchema,
} from "@holdfast/proto/master/v1/master";
import type { Entry, Version } from "@holdfast/proto/model/v1/model";
import { onBehalfOf, seenBy } from "./actor.ts";
import { entryAfter } from "./entry-after.ts";
import type { Caller, Masters, RequestScope } from "./ports.ts";
import type { SaveContent } from "./save-content.ts";

interface WhichVersion {
  readonly entryId: bigint;
  readonly versionId: bigint;
}

interface KeepRequest extends WhichVersion {
  readonly isKept: boolean;
  /** Undefined = unchanged. */
  readonly name?: string | undefined;
}

/** The versions of a file. `DriveService` in the proto lists the errors; `openFile` reads a version's content. */
export interface Versions {
  /** Newest first. */
  listVersions(caller: Caller, entryId: bigint, scope: RequestScope): Promise<Version[]>;
  /** Stores an older version's content as a new version. */
  restoreVersion(caller: Caller, which: WhichVersion, scope: RequestScope): Promise<Entry>;
  keepVersion(caller: Caller, keep: KeepRequest, scope: RequestScope): Promise<void>;
  /** Deletes permanently. */
  purgeVersion(caller: Caller, which: WhichVersion, scope: RequestScope): Promise<void>;
}

/** Implements `Versions`. */
export function createVersions(masters: Masters, saveContent: SaveContent): Versions {
  return {
    async listVersions(caller, entryId, scope) {
      const request = create(ListVersionsRequestSchema, { ...seenBy(caller), entryId });
      return (await masters.queries.listVersions(request, scope)).versions;
    },

    async restoreVersion(caller, which, scope) {
      const value = create(RestoreVersionSchema, { ...which, userId: caller.userId });
      const done = await saveContent(
        caller,
        (options) => masters.execute({ case: "restoreVersion", value }, options),
        scope,
      );
      return entryAfter(masters, { caller, entryId: which.entryId, done }, scope);
    },

    async keepVersion(caller, keep, scope) {
      const value = create(KeepVersionSchema, { ...keep, userId: caller.userId });
      await masters.execute({ case: "keepVersion", value }, onBehalfOf(caller, scope));
    },

    async purgeVersion(caller, which, scope) {
      const value = create(PurgeVersionSchema, { ...which, userId: caller.userId });
      await masters.execute({ case: "purgeVersion", value }, onBehalfOf(caller, scope));
    },
  };
}
