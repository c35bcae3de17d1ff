import { create, type DescService, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import { HoldfastError } from "@holdfast/base";
import { AuditService } from "@holdfast/proto/audit/v1/audit";
import { DirectoryService } from "@holdfast/proto/directory/v1/directory";
import { SecurityService, AdminService, DriveService } from "@holdfast/proto/drive/v1/drive";
import { LifecycleService } from "@holdfast/proto/drive/v1/lifecycle";
import { PhotoService } from "@holdfast/proto/drive/v1/photos";
import { TransferService } from "@holdfast/proto/drive/v1/transfers";
import type { ConflictPolicy } from "@holdfast/proto/events/v1/files";
import { ExtractionService } from "@holdfast/proto/extraction/v1/extraction";
import { JobAdminService } from "@holdfast/proto/jobs/v1/jobs";
import { OverviewService } from "@holdfast/proto/machines/v1/machines";
import { FolderRestoreService } from "@holdfast/proto/offsite/v1/folder_restore";
import { OffsiteService } from "@holdfast/proto/offsite/v1/offsite";
import { RewindService } from "@holdfast/proto/rewind/v1/rewind";
import { ActivityService } from "@holdfast/proto/sharing/v1/activity";
import { ShareService } from "@holdfast/proto/sharing/v1/sharing";
import { TeamAdminService, TeamService } from "@holdfast/proto/sharing/v1/teams";
import { WebhookService } from "@holdfast/proto/webhooks/v1/webhooks";
import { Call } from "../api/call.ts";
import { servedMethods } from "../api/connect-routes.ts";
import { checkPermission } from "../auth/policy.ts";
import type { Caller } from "../fs/caller.ts";
import type { FileSystem } from "../fs/file-system.ts";
import type { RequestScope } from "../fs/ports.ts";
import type { FileBody, StoredFile } from "../fs/write/file-commit.ts";
import type { Gateway } from "../gateway.ts";

type ClientOf<S extends DescService> = {
  readonly [Name in keyof S["method"]]: (
    request: MessageInitShape<S["method"][Name]["input"]>,
  ) => Promise<MessageShape<S["method"][Name]["output"]>>;
};

export type Api = Omit<
  ClientOf<typeof DriveService> &
    ClientOf<typeof PhotoService> &
    ClientOf<typeof ShareService> &
    ClientOf<typeof LifecycleService> &
    ClientOf<typeof SecurityService> &
    ClientOf<typeof AdminService> &
    ClientOf<typeof ActivityService> &
    ClientOf<typeof OverviewService> &
    ClientOf<typeof OffsiteService> &
    ClientOf<typeof FolderRestoreService> &
    ClientOf<typeof RewindService> &
    ClientOf<typeof TeamAdminService> &
    ClientOf<typeof TeamService> &
    ClientOf<typeof ExtractionService> &
    ClientOf<typeof DirectoryService> &
    ClientOf<typeof JobAdminService> &
    ClientOf<typeof AuditService> &
    ClientOf<typeof TransferService> &
    ClientOf<typeof WebhookService>,
  "watch" | "watchStatus"
>;

const methods = servedMethods.filter(({ method }) =>
  [
    DriveService,
    LifecycleService,
    PhotoService,
    ShareService,
    SecurityService,
    AdminService,
    ActivityService,
    OverviewService,
    OffsiteService,
    FolderRestoreService,
    RewindService,
    TeamAdminService,
    TeamService,
    ExtractionService,
    DirectoryService,
    JobAdminService,
    AuditService,
    TransferService,
    WebhookService,
  ].some((one) => one === method.parent),
);

/** Calls the file and administration handlers without HTTP, as a caller who has just entered their password. */
export function apiOf(gateway: Gateway, caller: Caller, scope: RequestScope): Api {
  const entries = methods.map(({ method, requires, handle }) => {
    const call = async (fields: Record<string, unknown>) => {
      const request = create(method.input, fields);
      const permission = typeof requires === "function" ? requires(request) : requires;
      const refusal = checkPermission(permission, caller, caller.confirmedAtMs);
      if (refusal !== undefined) throw new HoldfastError(refusal.kind, refusal.message);
      const answer = await handle(request, new Call(gateway, caller, scope));
      return create(method.output, answer as Record<string, unknown> | undefined);
    };
    return [method.localName, call];
  });
  return Object.fromEntries(entries) as Api;
}

/** The arguments of `FileSystem.write` as one object, which tests vary field by field. */
export interface TestFile extends FileBody {
  /** The id 0 stands for the caller's top folder. */
  readonly parentId: bigint;
  readonly name: string;
  readonly conflict: ConflictPolicy;
  readonly ifVersionId?: bigint | undefined;
}

/** Calls `FileSystem.write`. */
export function storeFile(files: FileSystem, file: TestFile): Promise<StoredFile> {
  const { parentId, name, conflict, ifVersionId } = file;
  return files.write({ parent: { id: parentId }, name }, file, { onConflict: conflict, ifVersionId });
}
