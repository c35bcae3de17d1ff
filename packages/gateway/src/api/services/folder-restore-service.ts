import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { GetOffsiteJobRequestSchema } from "@holdfast/proto/master/v1/offsite";
import {
  BrowseSnapshotRequestSchema,
  FolderRestoreReportSchema,
  RestoreFolderRequestSchema,
  type FolderRestoreService,
} from "@holdfast/proto/offsite/v1/folder_restore";
import { JobKind } from "@holdfast/proto/offsite/v1/model";
import { validName, validPath } from "../../fs/refs.ts";
import type { Handlers } from "../call.ts";

/**
 * Starts the jobs that look into a snapshot and restore a folder from it. Both concern other people's files, so they
 * require a recently entered password.
 */
export const folderRestoreHandlers: Handlers<typeof FolderRestoreService> = {
  browseSnapshot: {
    requires: "confirmedAdministrator",
    async handle(request, call) {
      const { targetName } = request;
      const input = toBinary(BrowseSnapshotRequestSchema, { ...request, path: validPath(request.path || "/") });
      return { jobId: await call.gateway.offsite.startJob(call, { targetName, jobKind: JobKind.BROWSE, input }) };
    },
  },
  restoreFolder: {
    requires: "confirmedAdministrator",
    async handle(request, call) {
      const { targetName, owner, path, folderName } = request;
      if (owner === "")
        throw new HoldfastError("invalidArgument", "Choose the account or team folder whose files are to be restored.");
      const checked = { ...request, path: validPath(path || "/"), folderName: folderName && validName(folderName) };
      const input = toBinary(RestoreFolderRequestSchema, checked);
      return { jobId: await call.gateway.offsite.startJob(call, { targetName, jobKind: JobKind.RESTORE, input }) };
    },
  },
  getFolderRestore: {
    requires: "administrator",
    async handle({ jobId }, { gateway, scope }) {
      const request = create(GetOffsiteJobRequestSchema, { jobId });
      const { job, input } = await gateway.masters.offsite.getOffsiteJob(request, scope);
      if (job?.kind !== JobKind.RESTORE) throw new HoldfastError("notFound", "This job does not restore a folder.");
      const output = job.result?.output ?? new Uint8Array(0);
      const report = output.length === 0 ? undefined : fromBinary(FolderRestoreReportSchema, output);
      return { job, request: fromBinary(RestoreFolderRequestSchema, input), report };
    },
  },
};
