import { create } from "@bufbuild/protobuf";
import type { AuditService } from "@holdfast/proto/audit/v1/audit";
import { GetAuditLogRequestSchema } from "@holdfast/proto/master/v1/audit";
import { validPath } from "../../fs/refs.ts";
import type { Call, Handlers } from "../call.ts";

function readAuditLog({ gateway, scope }: Call) {
  return gateway.masters.queries.getAuditLog(create(GetAuditLogRequestSchema), scope);
}

/** Manages the audit log. A change needs the password, so that a stolen session cannot turn the log off. */
export const auditHandlers: Handlers<typeof AuditService> = {
  isAuditLogOn: { requires: "person", handle: async (_request, call) => ({ isOn: (await readAuditLog(call)).isOn }) },
  getAuditLog: {
    requires: "administrator",
    async handle(_request, call) {
      const { $typeName: _name, ...state } = await readAuditLog(call);
      return state;
    },
  },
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
