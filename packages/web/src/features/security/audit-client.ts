import { createClient } from "@connectrpc/connect";
import { AuditService } from "@holdfast/proto/audit/v1/audit";
import { translated, transport } from "../../lib/rpc.ts";

/** The client for the audit service. It is separate from `rpc.ts`, because the first view does not need it. */
export const audit = translated(createClient(AuditService, transport));
