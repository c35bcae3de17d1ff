import type { ServiceImpl } from "@connectrpc/connect";
import type { DriveService } from "@holdfast/proto/drive/v1/drive";
import type { Gateway } from "../build-gateway.ts";
import type { Versions } from "../drive/versions.ts";
import { callerOf, scopeOf } from "./request-facts.ts";

/** Methods of `DriveService` for the versions of a file. */
export function createVersionMethods({ drive }: Gateway): Pick<ServiceImpl<typeof DriveService>, keyof Versions> {
  return {
    async listVersions({ entryId }, context) {
      return { versions: await drive.listVersions(callerOf(context), entryId, scopeOf(context)) };
    },

    async restoreVersion({ requestId, entryId, versionId }, context) {
      const entry = await drive.restoreVersion(callerOf(context), { entryId, versionId }, scopeOf(context, requestId));
      return { entry };
    },

    async keepVersion({ requestId, entryId, versionId, isKept, name }, context) {
      await drive.keepVersion(callerOf(context), { entryId, versionId, isKept, name }, scopeOf(context, requestId));
      return {};
    },

    async purgeVersion({ requestId, entryId, versionId }, context) {
      await drive.purgeVersion(callerOf(context), { entryId, versionId }, scopeOf(context, requestId));
      return {};
    },
  };
}
