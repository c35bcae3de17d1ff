import { create } from "@bufbuild/protobuf";
import { CollectDiagnosticsResponseSchema, SupportService } from "@holdfast/proto/support/v1/support";
import { serve, type ServedService } from "@holdfast/rpc";
import { requireLeader, type Leadership } from "../observed/leadership.ts";
import type { DiagnosticsRequests } from "./machines/diagnostics-requests.ts";

/** Creates the service through which administrators collect the diagnostics of all machines. */
export function createSupportService(leadership: Leadership, diagnostics: DiagnosticsRequests): ServedService {
  return serve(SupportService, {
    async collectDiagnostics({ request, receivedMachineIds }) {
      requireLeader(leadership);
      return create(CollectDiagnosticsResponseSchema, { machines: diagnostics.collect(request, receivedMachineIds) });
    },
  });
}
