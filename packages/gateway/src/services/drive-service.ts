import { create } from "@bufbuild/protobuf";
import type { ServiceImpl } from "@connectrpc/connect";
import {
  CommitUploadResponseSchema,
  CreateFolderResponseSchema,
  GetEntryResponseSchema,
  GetUploadResponseSchema,
  GetUsageResponseSchema,
  ListFolderResponseSchema,
  ListLargestResponseSchema,
  ListTrashResponseSchema,
  MoveEntryResponseSchema,
  RestoreEntryResponseSchema,
  SearchResponseSchema,
  StartUploadResponseSchema,
  type DriveService,
} from "@holdfast/proto/drive/v1/drive";
import type { Gateway } from "../build-gateway.ts";
import { putFiles } from "./put-files.ts";
import { callerOf, scopeOf } from "./request-facts.ts";
import { createVersionMethods } from "./version-methods.ts";

/** Handlers of `DriveService`. */
export function createDriveService(gateway: Gateway): ServiceImpl<typeof DriveService> {
  const { drive } = gateway;
  return {
    async getEntry({ entryId, path }, context) {
      const caller = callerOf(context);
      const { entry, ancestors, index } = await drive.getEntry(caller, { entryId, path }, scopeOf(context));
      return create(GetEntryResponseSchema, { entry, ancestors: [...ancestors], index });
    },

    async listFolder({ folderId, offset, limit, cursor }, context) {
      const caller = callerOf(context);
      const page = await drive.listFolder(caller, { folderId, offset, limit, cursor }, scopeOf(context));
      return create(ListFolderResponseSchema, { ...page, entries: [...page.entries], ancestors: [...page.ancestors] });
    },

    async createFolder({ requestId, parentId, name, keepExisting, modifiedAtMs }, context) {
      const caller = callerOf(context);
      const folder = { parentId, name, keepExisting, modifiedAtMs };
      const entry = await drive.createFolder(caller, folder, scopeOf(context, requestId));
      return create(CreateFolderResponseSchema, { entry });
    },

    async moveEntry({ requestId, entryId, targetParentId, targetName, ifRevision, conflict }, context) {
      const caller = callerOf(context);
      const move = { entryId, targetParentId, targetName, ifRevision, conflict };
      const entry = await drive.moveEntry(caller, move, scopeOf(context, requestId));
      return create(MoveEntryResponseSchema, { entry });
    },

    copyEntry({ requestId, entryId, targetParentId, targetName, conflict }, context) {
      const copy = { entryId, targetParentId, targetName, conflict };
      return drive.copyEntry(callerOf(context), copy, scopeOf(context, requestId));
    },

    getCopy: ({ entryId }, context) => drive.getCopy(callerOf(context), entryId, scopeOf(context)),

    async getFileHashes({ entryId, versionId }, context) {
      const file = await drive.openFile(callerOf(context), { entryId, versionId }, scopeOf(context));
      return { ranges: file.hashedRanges() };
    },

    async getUsage(_request, context) {
      const caller = callerOf(context);
      return create(GetUsageResponseSchema, await drive.getUsage(caller, scopeOf(context)));
    },

    async listLargest({ kind, limit }, context) {
      const caller = callerOf(context);
      const entries = await drive.listLargest(caller, { kind, limit }, scopeOf(context));
      return create(ListLargestResponseSchema, { entries: [...entries] });
    },

    async search({ text, limit, cursor }, context) {
      const {
        entries,
        isIncomplete,
        cursor: next,
      } = await drive.search(callerOf(context), { text, limit, cursor }, scopeOf(context));
      return create(SearchResponseSchema, { entries, isIncomplete, cursor: next });
    },

    async *watch({ fromIndex }, context) {
      const caller = callerOf(context);
      yield* drive.watch(caller, fromIndex, scopeOf(context));
    },

    putFiles: (request, context) => putFiles(drive, request, context),
    ...createVersionMethods(gateway),
    ...createTrashMethods(gateway),
    ...createUploadMethods(gateway),
  };
}

/** Methods for the trash. */
function createTrashMethods(
  gateway: Gateway,
): Pick<ServiceImpl<typeof DriveService>, "trashEntry" | "restoreEntry" | "purgeEntry" | "emptyTrash" | "listTrash"> {
  const { drive } = gateway;
  return {
    async trashEntry({ requestId, entryId, onlyIfEmpty, ifTag }, context) {
      const caller = callerOf(context);
      await drive.trashEntry(caller, { entryId, onlyIfEmpty, ifTag }, scopeOf(context, requestId));
      return {};
    },

    async restoreEntry({ requestId, entryId }, context) {
      const caller = callerOf(context);
      const entry = await drive.restoreEntry(caller, entryId, scopeOf(context, requestId));
      return create(RestoreEntryResponseSchema, { entry });
    },

    async purgeEntry({ requestId, entryId }, context) {
      const caller = callerOf(context);
      await drive.purgeEntry(caller, entryId, scopeOf(context, requestId));
      return {};
    },

    async emptyTrash({ requestId }, context) {
      const caller = callerOf(context);
      await drive.emptyTrash(caller, scopeOf(context, requestId));
      return {};
    },

    async listTrash({ limit, cursor }, context) {
      const caller = callerOf(context);
      const { entries, origins, cursor: next } = await drive.listTrash(caller, { limit, cursor }, scopeOf(context));
      return create(ListTrashResponseSchema, { entries: [...entries], origins: [...origins], cursor: next });
    },
  };
}

/** Methods for uploads in parts. */
function createUploadMethods(
  gateway: Gateway,
): Pick<
  ServiceImpl<typeof DriveService>,
  "startUpload" | "getUpload" | "listUploads" | "commitUpload" | "abortUpload"
> {
  const { uploads } = gateway.drive;
  return {
    async startUpload(
      { uploadId, parentId, name, sizeBytes, conflict, ifVersionId, bodyBytesMax, modifiedAtMs },
      context,
    ) {
      const caller = callerOf(context);
      const partSizeBytes = await uploads.start(
        caller,
        { uploadId, parentId, name, sizeBytes, conflict, ifVersionId, bodyBytesMax, modifiedAtMs },
        scopeOf(context),
      );
      return create(StartUploadResponseSchema, { partSizeBytes });
    },

    async getUpload({ uploadId }, context) {
      const caller = callerOf(context);
      return create(GetUploadResponseSchema, { upload: await uploads.get(caller, uploadId, scopeOf(context)) });
    },

    async listUploads({ limit, cursor }, context) {
      const page = await uploads.list(callerOf(context), { limit, cursor }, scopeOf(context));
      return { uploads: page.uploads, cursor: page.cursor };
    },

    async commitUpload({ uploadId, sizeBytes, sha256, partSha256s, clientChecksums }, context) {
      const caller = callerOf(context);
      const whole = { uploadId, sizeBytes, sha256, partSha256s, clientChecksums };
      const entry = await uploads.commit(caller, whole, scopeOf(context));
      return create(CommitUploadResponseSchema, { entry });
    },

    async abortUpload({ uploadId }, context) {
      const caller = callerOf(context);
      await uploads.abort(caller, uploadId, scopeOf(context));
      return {};
    },
  };
}
