import { createClient } from "@connectrpc/connect";
import { AccessRequestService } from "@holdfast/proto/sharing/v1/access_requests";
import { translated, transport } from "../../lib/rpc.ts";

/** The client for access requests. */
export const accessRequests = translated(createClient(AccessRequestService, transport));
