import { formatBytes } from "@holdfast/base";
import { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { holdForUpload, releaseForUpload } from "../../changes/content/holders.ts";
import { decideIn, named } from "../../changes/entries/new-entries.ts";
import { accessToPut, accessToUpload } from "../../changes/objects/object-access.ts";
import { identifyContent, identifyObjectContent, identifyPlace } from "../../changes/objects/request-identity.ts";
import type { CommandOf } from "../../kernel/commands.ts";
import {
  batchCostMax,
  defineCommand,
  defineController,
  defineEvent,
  defineQuery,
  unannounced,
  type RequestIdentity,
} from "../../kernel/feature.ts";
import { optional, ownAccount, ownWriter } from "../../kernel/resources.ts";
import { earliestTimeMs } from "../../store/time-key.ts";
import { accessToStore, destination, ownView } from "../../tree/access/access.ts";
import { uploadExpirySet } from "../../tree/usage/upload-tables.ts";
import { fileToRead } from "../content/layout.ts";
import { accessToContinue, cancellableUpload, ownUpload, ownUploadsNamed, plannedDestination } from "./access.ts";
import {
  decideCommitNamedUpload,
  decideDeleteUploadPiece,
  decideStartNamedUpload,
  decideStoreUploadPiece,
  fileOf,
} from "./decide-named.ts";
import { decideCommitUpload, decideStartUpload, decideStoreUploadPart } from "./decide.ts";
import { decideAbortUpload, decideExpireUploads } from "./discard.ts";
import {
  evolveLargeUploadCommitted,
  evolveUploadEnded,
  evolveUploadGivenUp,
  evolveUploadPartDropped,
  evolveUploadPartStored,
  evolveUploadStarted,
} from "./evolve.ts";
import { getUpload, listUploads } from "./queries.ts";

/** Uploads in parts, which can be resumed after any interruption. */
export const uploadsFeature = [
  defineCommand("startUpload", {
    onFullDisk: "refuse",
    identify: (start) => [start.uploadId, start.sizeBytes, ...identifyPlace(start)],
    access: (start) => (start.object === undefined ? accessToStore(start) : accessToUpload(start.object)),
    decide: (tables, start, context) => {
      // Until an S3 upload is committed, it is attached to the bucket itself. KEEP_BOTH prevents the upload's name from
      // conflicting with an existing entry in the bucket.
      const file = start.object === undefined ? start : { ...start, conflict: ConflictPolicy.KEEP_BOTH };
      return decideIn(tables, context, (now, parent) =>
        decideStartUpload(now, named(file, context.target), parent, context),
      );
    },
  }),
  defineCommand("storeUploadPart", {
    onFullDisk: "refuse",
    identify: ({ uploadId, part }) => [uploadId, part],
    access: ({ uploadId, shared }) => ({
      ...accessToContinue(uploadId),
      source: optional(shared && fileToRead(shared.entryId, { versionId: BigInt(shared.versionId) })),
    }),
    decide: decideStoreUploadPart,
  }),
  // A commit is allowed on a full disk, because the parts are already stored and a refusal would save no space.
  defineCommand("commitUpload", {
    onFullDisk: "allow",
    identify: identifyCommit,
    access: ({ uploadId, wholeFile }) => {
      const access = accessToContinue(uploadId);
      return wholeFile?.object === undefined ? access : { ...access, target: accessToPut(wholeFile.object).target };
    },
    decide: decideCommitUpload,
  }),
  defineCommand("abortUpload", {
    onFullDisk: "allow",
    identify: ({ uploadId }) => [uploadId],
    access: ({ uploadId }) => ({ upload: cancellableUpload(uploadId) }),
    decide: decideAbortUpload,
  }),

  defineCommand("startNamedUpload", {
    onFullDisk: "refuse",
    identify: ({ uploadId, clientName }) => [uploadId, clientName],
    access: ({ clientName, plannedFile }) => ({
      writer: ownWriter,
      top: destination({ path: "/" }),
      target: plannedDestination(plannedFile),
      namesakes: ownUploadsNamed(clientName),
    }),
    decide: decideStartNamedUpload,
  }),
  defineCommand("storeUploadPiece", {
    onFullDisk: "refuse",
    identify: ({ uploadId, number, writeId, segment }) => [uploadId, number, writeId, segment],
    access: ({ uploadId }) => accessToContinue(uploadId),
    decide: decideStoreUploadPiece,
  }),
  defineCommand("deleteUploadPiece", {
    onFullDisk: "allow",
    identify: ({ uploadId, number }) => [uploadId, number],
    access: ({ uploadId }) => ({ upload: ownUpload(uploadId) }),
    decide: decideDeleteUploadPiece,
  }),
  defineCommand("commitNamedUpload", {
    onFullDisk: "allow",
    identify: (commit) => [commit.uploadId, ...identifyPlace(fileOf(commit))],
    access: (commit) => ({ ...accessToStore(fileOf(commit)), upload: ownUpload(commit.uploadId) }),
    decide: (tables, commit, context) =>
      decideIn(tables, context, (now, parent) => decideCommitNamedUpload(now, commit, parent, context)),
  }),

  defineEvent("uploadStarted", {
    ...unannounced,
    audit: "none",
    evolve: evolveUploadStarted,
    describe: (event) => `Upload of "${event.name || event.clientName}" started`,
  }),
  defineEvent("uploadPartStored", {
    ...unannounced,
    audit: "none",
    evolve: (tables, event, context) => {
      const replaced = evolveUploadPartStored(tables, event, context);
      holdForUpload(tables, event);
      releaseForUpload(tables, { ...event, chunkIds: replaced }, context);
    },
    describe: (event) => `Part ${event.part + 1} of an upload stored (${formatBytes(event.lengthBytes)})`,
  }),
  defineEvent("uploadPartDropped", {
    ...unannounced,
    audit: "none",
    evolve: (tables, event, context) =>
      releaseForUpload(tables, { ...event, chunkIds: evolveUploadPartDropped(tables, event) }, context),
    describe: (event) => `Part ${event.part + 1} of an upload dropped`,
  }),
  defineEvent("uploadGivenUp", {
    ...unannounced,
    audit: "none",
    evolve: evolveUploadGivenUp,
    describe: () => "Upload cancelled and queued for cleanup",
  }),
  defineEvent("largeUploadCommitted", {
    ...unannounced,
    audit: "none",
    evolve: evolveLargeUploadCommitted,
    describe: () => "Upload finished",
  }),
  defineEvent("uploadEnded", {
    ...unannounced,
    audit: "none",
    evolve: (tables, event, context) =>
      releaseForUpload(tables, { ...event, chunkIds: evolveUploadEnded(tables, event) }, context),
    describe: (event) => (event.isCommitted ? "Upload finished" : "Upload removed"),
  }),

  defineQuery("getUpload", {
    access: ({ uploadId, clientName }) => ({
      upload: ownUpload(uploadId),
      namesakes: optional(clientName === undefined ? undefined : ownUploadsNamed(clientName)),
      view: ownView,
    }),
    answer: getUpload,
    files: "none",
  }),
  defineQuery("listUploads", {
    access: () => ({ account: ownAccount, view: ownView }),
    answer: listUploads,
    files: "none",
  }),

  defineController("upload-expiry", {
    interval: "expiryIntervalMs",
    dueAtMs: (tables) => earliestTimeMs(tables, uploadExpirySet),
    decide: (tables, { atMs }) => decideExpireUploads(tables, { atMs, costMax: batchCostMax }),
  }),
];

/** Returns the identity that a `commitFile` command for the same file has, because a retry may use either command. */
function identifyCommit(commit: CommandOf<"commitUpload">): RequestIdentity {
  const { wholeFile, sizeBytes, sha256, partSha256s } = commit;
  return {
    aspects: [
      wholeFile === undefined ? undefined : identifyPlace(wholeFile),
      // The content is unknown when a gateway asks for the outcome of an earlier attempt before it has read the file.
      sizeBytes === 0 && sha256.length === 0 ? undefined : identifyContent(commit, wholeFile?.object),
      partSha256s.length === 0 ? identifyObjectContent(wholeFile?.object) : partSha256s,
    ],
  };
}
