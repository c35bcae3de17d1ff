export { isAuditOn } from "../kernel/audit.ts";
export { auditWaitingSinceMs, findAuditFolder } from "./delivery.ts";
export { readQueue as readAuditQueue } from "./queue.ts";
