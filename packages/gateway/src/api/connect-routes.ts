import type { DescMethod, DescService, Message } from "@bufbuild/protobuf";
import { must } from "@holdfast/base";
import { AuditService } from "@holdfast/proto/audit/v1/audit";
import { DeviceService } from "@holdfast/proto/devices/v1/devices";
import { DirectoryService } from "@holdfast/proto/directory/v1/directory";
import { AdminService, DriveService, SecurityService, SessionService } from "@holdfast/proto/drive/v1/drive";
import { LifecycleService } from "@holdfast/proto/drive/v1/lifecycle";
import { PhotoService } from "@holdfast/proto/drive/v1/photos";
import { TransferService } from "@holdfast/proto/drive/v1/transfers";
import { EncryptionService } from "@holdfast/proto/encryption/v1/encryption";
import { ExtractionService } from "@holdfast/proto/extraction/v1/extraction";
import { FleetControlService, FleetQueryService } from "@holdfast/proto/fleet/v1/fleet";
import { FsckService } from "@holdfast/proto/fsck/v1/fsck";
import { ObjectImportService } from "@holdfast/proto/imports/v1/objects";
import { JobAdminService } from "@holdfast/proto/jobs/v1/jobs";
import { OverviewService } from "@holdfast/proto/machines/v1/machines";
import { OfficeService } from "@holdfast/proto/office/v1/office";
import { FolderRestoreService } from "@holdfast/proto/offsite/v1/folder_restore";
import { OffsiteService } from "@holdfast/proto/offsite/v1/offsite";
import { ChangeService } from "@holdfast/proto/rewind/v1/changes";
import { RewindService } from "@holdfast/proto/rewind/v1/rewind";
import { WarningService } from "@holdfast/proto/rewind/v1/warnings";
import { AccessRequestService } from "@holdfast/proto/sharing/v1/access_requests";
import { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import { CollectionService } from "@holdfast/proto/sharing/v1/collections";
import { CommentService } from "@holdfast/proto/sharing/v1/comments";
import { GuestAdminService, GuestService } from "@holdfast/proto/sharing/v1/guests";
import { LinkAdminService, LinkService } from "@holdfast/proto/sharing/v1/links";
import { LockService } from "@holdfast/proto/sharing/v1/locks";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { TeamAdminService, TeamService } from "@holdfast/proto/sharing/v1/teams";
import { SupportService } from "@holdfast/proto/support/v1/support";
import { WebhookService } from "@holdfast/proto/webhooks/v1/webhooks";
import type { Permission } from "../auth/policy.ts";
import type { Call, Handlers } from "./call.ts";
import { fieldsWithFileTimes, withEarlyTimes } from "./early-times.ts";
import { accessRequestHandlers } from "./services/access-request-service.ts";
import { activityHandlers } from "./services/activity-service.ts";
import { adminHandlers } from "./services/admin-service.ts";
import { auditHandlers } from "./services/audit-service.ts";
import { changeHandlers } from "./services/change-service.ts";
import {
  encryptionHandlers,
  fleetControlHandlers,
  fleetQueryHandlers,
  fsckHandlers,
  overviewHandlers,
  supportHandlers,
} from "./services/cluster-services.ts";
import { collectionHandlers } from "./services/collection-service.ts";
import { commentHandlers } from "./services/comment-service.ts";
import { deviceHandlers } from "./services/device-service.ts";
import { directoryHandlers } from "./services/directory-service.ts";
import { driveHandlers } from "./services/drive-service.ts";
import { extractionHandlers } from "./services/extraction-service.ts";
import { folderRestoreHandlers } from "./services/folder-restore-service.ts";
import { guestAdminHandlers, guestHandlers } from "./services/guest-service.ts";
import { jobAdminHandlers } from "./services/job-admin-service.ts";
import { lifecycleHandlers } from "./services/lifecycle-service.ts";
import { linkAdminHandlers, linkHandlers } from "./services/link-service.ts";
import { lockHandlers } from "./services/lock-service.ts";
import { objectImportHandlers } from "./services/object-import-service.ts";
import { officeHandlers } from "./services/office-service.ts";
import { offsiteHandlers } from "./services/offsite-service.ts";
import { photoHandlers } from "./services/photo-service.ts";
import { rewindHandlers } from "./services/rewind-service.ts";
import { securityHandlers } from "./services/security-service.ts";
import { sessionHandlers } from "./services/session-service.ts";
import { shareHandlers } from "./services/share-service.ts";
import { teamAdminHandlers, teamHandlers } from "./services/team-service.ts";
import { transferHandlers } from "./services/transfer-service.ts";
import { warningHandlers } from "./services/warning-service.ts";
import { webhookHandlers } from "./services/webhook-service.ts";

interface AnyHandler {
  readonly requires: Permission | ((request: Message) => Permission);
  readonly handle: (request: Message, call: Call) => unknown;
}

/** A method with its handler. */
export interface ServedMethod extends AnyHandler {
  readonly method: DescMethod;
  /** The URL path, such as "/holdfast.drive.v1.DriveService/GetEntry". */
  readonly path: string;
}

function methodsOf<S extends DescService>(service: S, handlers: Handlers<S>): readonly ServedMethod[] {
  // The cast is safe because each handler receives only requests for its own method.
  const byName = handlers as unknown as Readonly<Record<string, AnyHandler>>;
  return service.methods.map((method) => ({
    method,
    path: `/${service.typeName}/${method.name}`,
    ...convertingTimes(method, must(byName[method.localName], "a method has a handler")),
  }));
}

function convertingTimes({ output, methodKind }: DescMethod, handler: AnyHandler): AnyHandler {
  if (fieldsWithFileTimes(output).length === 0) return handler;
  if (methodKind !== "server_streaming")
    return { ...handler, handle: async (request, call) => withEarlyTimes(output, await handler.handle(request, call)) };
  return {
    ...handler,
    async *handle(request, call) {
      for await (const response of handler.handle(request, call) as AsyncIterable<unknown>)
        yield withEarlyTimes(output, response);
    },
  };
}

/** All methods of all Connect services. */
export const servedMethods: readonly ServedMethod[] = [
  ...methodsOf(SessionService, sessionHandlers),
  ...methodsOf(SecurityService, securityHandlers),
  ...methodsOf(DeviceService, deviceHandlers),
  ...methodsOf(DriveService, driveHandlers),
  ...methodsOf(PhotoService, photoHandlers),
  ...methodsOf(TransferService, transferHandlers),
  ...methodsOf(ShareService, shareHandlers),
  ...methodsOf(GuestService, guestHandlers),
  ...methodsOf(GuestAdminService, guestAdminHandlers),
  ...methodsOf(AccessRequestService, accessRequestHandlers),
  ...methodsOf(LinkService, linkHandlers),
  ...methodsOf(LinkAdminService, linkAdminHandlers),
  ...methodsOf(CollectionService, collectionHandlers),
  ...methodsOf(ActivityService, activityHandlers),
  ...methodsOf(ChangeService, changeHandlers),
  ...methodsOf(WarningService, warningHandlers),
  ...methodsOf(LockService, lockHandlers),
  ...methodsOf(OfficeService, officeHandlers),
  ...methodsOf(LifecycleService, lifecycleHandlers),
  ...methodsOf(CommentService, commentHandlers),
  ...methodsOf(RewindService, rewindHandlers),
  ...methodsOf(ExtractionService, extractionHandlers),
  ...methodsOf(ObjectImportService, objectImportHandlers),
  ...methodsOf(AdminService, adminHandlers),
  ...methodsOf(TeamService, teamHandlers),
  ...methodsOf(TeamAdminService, teamAdminHandlers),
  ...methodsOf(FleetQueryService, fleetQueryHandlers),
  ...methodsOf(FleetControlService, fleetControlHandlers),
  ...methodsOf(FsckService, fsckHandlers),
  ...methodsOf(OverviewService, overviewHandlers),
  ...methodsOf(EncryptionService, encryptionHandlers),
  ...methodsOf(OffsiteService, offsiteHandlers),
  ...methodsOf(JobAdminService, jobAdminHandlers),
  ...methodsOf(DirectoryService, directoryHandlers),
  ...methodsOf(WebhookService, webhookHandlers),
  ...methodsOf(AuditService, auditHandlers),
  ...methodsOf(FolderRestoreService, folderRestoreHandlers),
  ...methodsOf(SupportService, supportHandlers),
];

/** The served methods by their URL paths. */
export const methodByPath: ReadonlyMap<string, ServedMethod> = new Map(servedMethods.map((one) => [one.path, one]));

/** The URL prefixes of all served methods, such as "/holdfast.drive.v1.". */
export const connectPrefixes = [...new Set(servedMethods.map(({ path }) => path.slice(0, path.lastIndexOf(".") + 1)))];

/**
 * Returns the permission that a method requires, or undefined if clients cannot call the method. For a streaming
 * method, `request` is undefined.
 */
export function permissionOfMethod(path: string, request: Message | undefined): Permission | undefined {
  const requires = methodByPath.get(path)?.requires;
  if (typeof requires !== "function") return requires;
  return request === undefined ? undefined : requires(request);
}
