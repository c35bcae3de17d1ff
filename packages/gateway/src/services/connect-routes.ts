import type { ConnectRouter } from "@connectrpc/connect";
import { AdminService, DriveService, SecurityService, SessionService } from "@holdfast/proto/drive/v1/drive";
import { FleetQueryService } from "@holdfast/proto/fleet/v1/fleet";
import { FsckService } from "@holdfast/proto/fsck/v1/fsck";
import { OverviewService } from "@holdfast/proto/machines/v1/machines";
import type { Gateway } from "../build-gateway.ts";
import { createAdminService } from "./admin-service.ts";
import { createDriveService } from "./drive-service.ts";
import { createFleetQueryService } from "./fleet-query-service.ts";
import { createFsckService } from "./fsck-service.ts";
import { callerOf, scopeOf } from "./request-facts.ts";
import { createSecurityService } from "./security-service.ts";
import { createSessionService } from "./session-service.ts";

/** Registers all Connect services of a gateway. */
export function connectRoutes(gateway: Gateway): (router: ConnectRouter) => void {
  return (router) => {
    router.service(SessionService, createSessionService(gateway));
    router.service(SecurityService, createSecurityService(gateway));
    router.service(DriveService, createDriveService(gateway));
    router.service(AdminService, createAdminService(gateway));
    router.service(FleetQueryService, createFleetQueryService(gateway));
    router.service(FsckService, createFsckService(gateway));
    router.service(OverviewService, {
      getOverview: (_request, context) => gateway.admin.getOverview(callerOf(context), scopeOf(context)),
    });
  };
}
