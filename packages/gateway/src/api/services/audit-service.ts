import { create } from "@bufbuild/protobuf";
import { GetAuditLogRequestSchema, type AuditService } from "@holdfast/proto/audit/v1/audit";
import { validPath } from "../../fs/refs.ts";
import type { Call, Handlers } from "../call.ts";

function readAuditLog({ gateway, scope }: Call) {
  return gateway.masters.queries.getAuditLog(create(GetAuditLogRequestSchema), scope);
}

/** Manages the audit log. A change needs the password, so that a stolen session cannot turn the log off. */
export const auditHandlers: Handlers<typeof AuditService> = {
  isAuditLogOn: { requires: "person", handle: async (_request, call) => ({ isOn: (await readAuditLog(call)).isOn }) },
  getAuditLog: { requires: "administrator", handle: (_request, call) => readAuditLog(call) },
  setAuditLog: {
    requires: "confirmedAdministrator",
    handle: ({ path, includesAppData }, { execute }) =>
      execute("setAuditLog", { path: path === "" ? "" : validPath(path), includesAppData }),
  },
  dismissAuditGaps: {
    requires: "administrator",
    handle: (request, { execute }) => execute("dismissAuditGaps", request),
  },
};
